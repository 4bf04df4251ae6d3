#!/usr/bin/env python3
"""Jobs in container images: an OCI layout that the test makes, provided by podman."""

import gzip
import hashlib
import io
import json
import os
import shutil
import subprocess
import tarfile
import unittest
from pathlib import Path

import common
import daemon_lab

BUSYBOX = Path("/bin/busybox")
ORDINARY = 61003  # a user that no account and no range of subordinate ids belongs to


def podman_problem():
    """Why podman cannot be used here, if it cannot."""
    if shutil.which("podman") is None:
        return "podman is not installed"
    if not BUSYBOX.exists():
        return "busybox-static is not installed"
    done = subprocess.run(["podman", "info"], capture_output=True, text=True, check=False)
    return done.stderr.strip().split("\n")[-1] if done.returncode else None


def add_file(archive, name, content, mode=0o644, group=0):
    entry = tarfile.TarInfo(name)
    entry.size, entry.mode, entry.gid = len(content), mode, group
    archive.addfile(entry, io.BytesIO(content))


def add_link(archive, name, target):
    entry = tarfile.TarInfo(name)
    entry.type, entry.linkname = tarfile.SYMTYPE, target
    archive.addfile(entry)


def layer():
    """A root with busybox, and with links where a job gets something of its own."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        add_file(archive, "bin/busybox", BUSYBOX.read_bytes(), 0o755)
        for name in ("sh", "cat", "id", "ls", "env", "grep"):
            add_link(archive, f"bin/{name}", "busybox")
        add_file(archive, "etc/motd", b"of the image\n")
        add_file(archive, "etc/shadow", b"root:secret\n", 0o640, group=42)
        for name in ("opt/envs/dev/tool", "opt/dev/dev/tool", "dev/tool"):
            add_file(archive, name, name.encode() + b"\n")
        add_link(archive, "etc/passwd", "/etc/shadow")
        add_link(archive, "work", "/etc")
        add_link(archive, "script", "/bin/busybox")
    return packed.getvalue()


def make_layout(folder, program=None):
    """An image of one layer. The digest of its manifest."""
    blobs = folder / "blobs" / "sha256"
    blobs.mkdir(parents=True)

    def blob(content):
        digest = hashlib.sha256(content).hexdigest()
        (blobs / digest).write_bytes(content)
        return {"digest": f"sha256:{digest}", "size": len(content)}

    plain = layer()
    config = {"architecture": "amd64", "os": "linux",
              "config": {"Env": ["PATH=/bin", "GREETING=hello", "HOME=/root"],
                         **(program or {"Entrypoint": ["/bin/false"]})},
              "rootfs": {"type": "layers",
                         "diff_ids": ["sha256:" + hashlib.sha256(plain).hexdigest()]}}
    kind = "application/vnd.oci.image."
    manifest = {"schemaVersion": 2, "mediaType": kind + "manifest.v1+json",
                "config": {"mediaType": kind + "config.v1+json",
                           **blob(json.dumps(config).encode())},
                "layers": [{"mediaType": kind + "layer.v1.tar+gzip",
                            **blob(gzip.compress(plain, mtime=0))}]}
    entry = {"mediaType": manifest["mediaType"], **blob(json.dumps(manifest).encode())}
    (folder / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": [entry]}))
    (folder / "oci-layout").write_text('{"imageLayoutVersion": "1.0.0"}')
    return entry["digest"]


def job(image, script, outputs="[out.txt]"):
    lines = "".join(f"  {line}\n" for line in script)
    return (f"name: in-image\ntime_limit: 30s\ncontainer: {{image: '{image}'}}\n"
            f"script: |\n{lines}outputs: {outputs}\n")


PROBLEM = podman_problem()


@unittest.skipIf(PROBLEM, PROBLEM)
class Containers(daemon_lab.DaemonTest):
    def setUp(self):
        super().setUp()
        self.layout = self.folder / "Layout_"  # podman itself makes no name of this
        self.digest = make_layout(self.layout)
        self.image = f"oci:{self.layout}@{self.digest}"
        self.addCleanup(subprocess.run, ["podman", "image", "rm", "--force", "localhost/layout"],
                        capture_output=True, check=False)
        self.start_daemon()

    def run_job(self, text):
        number = self.submit(text)
        state = self.wait_for([number])[number]
        return number, state

    def accepted(self, text):
        number, state = self.run_job(text)
        self.assertEqual(state, "accepted", self.succeeds("job", "verdict", number))
        return number

    def output_of(self, number):
        self.succeeds("job", "result", number, "--output", self.folder / f"result-{number}")
        return (self.folder / f"result-{number}" / "out.txt").read_text()

    def test_a_job_sees_the_image_and_nothing_of_the_machine(self):
        number = self.accepted(job(self.image, [
            "exec > out.txt", "cat /etc/motd", "cat /etc/passwd", "echo $GREETING $PATH $HOME",
            "ls /", "id", "(echo x > /bin/new) 2>&1 || true", "cat /etc/shadow 2>&1 || true"]))
        text = self.output_of(number)
        self.assertIn("of the image\n", text)
        self.assertIn("nobody:x:65534:65534", text)
        self.assertIn("hello /bin /work\n", text)
        self.assertIn("uid=65534", text)
        self.assertIn("/bin/new: Read-only file system", text)
        self.assertNotIn("usr", text.split("hello")[1].split("uid=")[0].split("\n"))
        self.assertNotIn("HOME=/root", text)

    def test_directories_named_dev_are_kept_also_after_an_upgrade(self):
        incomplete = self.state / "images" / self.digest.removeprefix("sha256:")
        (incomplete / "root/opt/envs/dev").mkdir(parents=True)
        number = self.accepted(job(self.image, ["cat /opt/*/dev/tool > out.txt",
                                                "test ! -e /dev/tool"]))
        self.assertEqual(self.output_of(number), "opt/dev/dev/tool\nopt/envs/dev/tool\n")
        self.assertFalse(incomplete.exists())

    def test_a_static_shell_runs_a_pipe_only_if_the_script_names_it(self):
        """With its pipefail, `if yes | grep -q y` would take the wrong branch."""
        number, state = self.run_job(job(self.image, ["cat lost | cat > out.txt"]))
        self.assertEqual(state, "failed")
        self.assertIn("start with #!/bin/sh", self.nexa("job", "verdict", number).stdout)
        self.accepted(job(self.image, ["#!/bin/sh", "id | cat > out.txt"]))

    def test_a_damaged_copy_gives_no_result_and_is_unpacked_again(self):
        motd = job(self.image, ["cat /etc/motd > out.txt"])
        self.accepted(motd)
        copy, = self.state.glob("images/*/*/etc/motd")
        copy.write_text("og the image\n")
        checked = subprocess.run([daemon_lab.NEXAD, "--check", "--state", self.state],
                                 capture_output=True, text=True, check=False)
        self.assertIn("container image has changed", checked.stderr)
        self.assertEqual(self.output_of(self.accepted(motd)), "of the image\n")

    def test_the_image_is_kept(self):
        self.accepted(job(self.image, ["id > out.txt"]))
        shutil.rmtree(self.layout)
        self.accepted(job(self.image, ["id > out.txt"]))

    def test_another_digest_is_refused(self):
        wrong = self.image[:-1] + ("0" if self.image[-1] != "0" else "1")
        number, state = self.run_job(job(wrong, ["id > out.txt"]))
        self.assertEqual(state, "failed")
        verdict = self.succeeds("job", "verdict", number)
        self.assertIn(f"has the digest {self.digest}, not", verdict)

    def test_without_podman_it_is_never_run_on_the_machine_itself(self):
        self.stop_daemon()
        programs = self.folder / "programs"
        programs.mkdir()
        os.symlink(shutil.which("bwrap"), programs / "bwrap")
        os.chmod(self.folder, 0o755)  # root starts it as nobody
        path = os.environ["PATH"]
        os.environ["PATH"] = str(programs)
        try:
            self.start_daemon()
        finally:
            os.environ["PATH"] = path
        number, state = self.run_job(job(self.image, ["id > out.txt"]))
        self.assertEqual(state, "failed")
        self.assertIn("podman was not found", self.succeeds("job", "verdict", number))


@unittest.skipIf(PROBLEM, PROBLEM)
@unittest.skipUnless(os.geteuid() == 0, "only root can run commands as another user")
class OrdinaryUser(common.CommandTest):
    def run_as_user(self, *words):
        environment = {**common.ENVIRONMENT, "HOME": str(self.home),
                       "XDG_RUNTIME_DIR": str(self.home)}
        return subprocess.run([*map(str, words)], cwd=self.home, env=environment, text=True,
                              capture_output=True, timeout=300, check=False, user=ORDINARY,
                              group=ORDINARY, extra_groups=[])

    def test_files_of_groups_that_the_user_does_not_have(self):
        command = self.command_for_all()
        self.home = self.folder / "home"
        self.home.mkdir()
        os.chown(self.home, ORDINARY, ORDINARY)
        # podman leaves a process behind that holds its user's namespace.
        self.addCleanup(self.run_as_user, "podman", "system", "migrate")
        digest = make_layout(self.folder / "layout")
        cluster = self.write("cluster.yaml", daemon_lab.FOUR_NODES)
        file = self.write("job.yaml", job(f"oci:{self.folder}/layout@{digest}",
                                          ["cat /etc/shadow > out.txt"]))
        done = self.run_as_user(command, "run", file, "--cluster", cluster, "--state",
                                self.home / "state", "--output", self.home / "result")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual((self.home / "result/out.txt").read_text(), "root:secret\n")


if __name__ == "__main__":
    unittest.main()
