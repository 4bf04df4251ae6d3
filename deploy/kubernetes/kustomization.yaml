apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [nexad.yaml]
images:
  - {name: nexapod, newName: nexapod, newTag: 0.1.0}  # where you have pushed deploy/Containerfile
