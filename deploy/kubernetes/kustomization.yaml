apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [nexad.yaml]
images:
  - {name: nexapod, newName: nexapod, newTag: 0.5.0-dev}  # where you pushed deploy/Containerfile
