"""Which GPUs and which driver a replica gets. The devices are copies of /dev/null, and the
libraries mocks, in a mount namespace of the test's own."""

import json
import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from daemon_lab import DaemonTest

CLUSTER = """\
name: test.example/gpus
nodes:
  - {name: "g[1-3]", tier: consumer_gpu, owner: "lab-[1-3]", cores: 1, memory: 1 GiB,
     gpus: {type: any, count: 2}}
validation: {policy: fixed, target_nresults: 2, min_quorum: 2}
welcome: 100000
"""
# Its one image has a shell, and a /root that only its owner may enter.
PODMAN = """#!/bin/bash
case "$1" in
  pull | create) echo 1234 ;;
  image) echo '["PATH=/usr/bin:/bin", "LD_LIBRARY_PATH=/usr/local/nvidia/lib"]' ;;
  export) mkdir -m 700 root; echo 'echo private' > root/run.sh
    tar -chf "$3" root -C / bin/sh $(ldd /bin/sh | grep -o '/[^ ]*' | cut -c2-) ;;
esac
"""
IMAGE = {"image": "docker://example.org/app@sha256:" + "1" * 64}
RENDER_GROUP = 4107


def shell(commands):
    subprocess.run(["bash", "-ec", commands], check=True)


@unittest.skipUnless("NEXA_OWN_NAMESPACES" in os.environ, "needs root")
class Gpus(DaemonTest):
    cluster = CLUSTER

    def setUp(self):
        super().setUp()
        self.folder.chmod(0o755)
        shell("""mount -t tmpfs -o mode=755 none /dev; mount -t tmpfs -o mode=755 none /opt
                 mount -t tmpfs -o mode=755 none /run; mkdir /dev/{shm,pts,dri} /opt/bin /run/cdi
                 for d in null:3 zero:5 full:7 random:8 urandom:9; do
                   mknod -m 666 /dev/${d%:*} c 1 ${d#*:}
                 done; mknod -m 666 /dev/tty c 5 0""")
        self.addCleanup(shell, "umount --lazy /dev /opt /run")
        self.program("/opt/bin/podman", PODMAN)
        self.environment = {"PATH": "/opt/bin:/usr/sbin:/usr/bin"}

    @staticmethod
    def program(path, text):
        Path(path).parent.mkdir(parents=True, exist_ok=True)
        Path(path).write_text(text)
        Path(path).chmod(0o755)

    @staticmethod
    def devices(names, mode=666, group=0):
        shell(f"for d in {names}; do mknod -m {mode} /dev/$d c 1 3; chgrp {group} /dev/$d; done")

    def submit_script(self, script, gpus=1, **more):
        return self.submit(json.dumps({
            "name": "cards", "command": ["/bin/sh", "-ec", f"({script}) >&2; echo > out"],
            "outputs": ["out"], "resources": {"gpus": gpus}, **more}))

    def printed(self, job):
        """By each replica of a job that is accepted."""
        self.assertEqual(self.wait_for([job])[job], "accepted",
                         self.nexa("job", "verdict", job).stdout)
        return sorted(file.read_text().strip()
                      for file in self.state.glob(f"jobs/{job}/*/stderr"))

    def test_replicas_get_cards_of_their_own(self):
        self.devices("nvidia{0,1,2,10} nvidiactl")
        self.program("/opt/bin/nvidia-modprobe", "#!/bin/sh\nmknod -m 666 /dev/nvidia-uvm c 1 3\n")
        self.start_daemon()
        seen = self.printed(self.submit_script("cd /dev; test -c nvidia-uvm; echo nvidia[0-9]*", 2))
        self.assertEqual([len(one.split()) for one in seen], [2, 2])
        self.assertEqual(len(set(" ".join(seen).split())), 4, seen)

    def test_a_card_runs_one_replica_at_a_time_and_each_job_once(self):
        self.devices("nvidia{0,1} nvidiactl nvidia-uvm")
        self.start_daemon()
        script = "echo /dev/nvidia[0-9] $(date +%s.%N; sleep 0.3; date +%s.%N)"
        runs = [self.printed(job) for job in [self.submit_script(script) for _ in range(4)]]
        for card in (0, 1):
            self.assertEqual({job[card].split()[0] for job in runs}, {f"/dev/nvidia{card}"})
            times = [time for run in sorted(job[card] for job in runs) for time in run.split()[1:]]
            self.assertEqual(times, sorted(times))

    def test_one_card_does_not_check_itself(self):
        self.devices("nvidia0 nvidiactl nvidia-uvm")
        self.start_daemon()
        job = self.submit_script("true")
        self.assertEqual(self.wait_for([job])[job], "failed")
        self.assertIn("no other replica of its job has used",
                      self.nexa("job", "verdict", job).stdout)
        self.assertNotIn("quarantined", self.succeeds("node", "list"))

    def assert_never_runs(self, cause, **more):
        job = self.submit_script("echo ran", **more)
        self.assertEqual(self.wait_for([job])[job], "failed")
        self.assertIn(cause, self.nexa("job", "verdict", job).stdout)
        self.assertNotIn("ran\n", [log.read_text() for log in self.state.glob("jobs/*/*/stderr")])

    def test_a_job_does_not_run_without_a_card(self):
        self.start_daemon()
        self.assert_never_runs("the job needs a GPU, but this machine has no device file")
        self.assertNotIn("quarantined", self.succeeds("node", "list"))

    def test_a_job_does_not_run_with_a_part_of_the_driver(self):
        self.devices("nvidia{0,1} nvidiactl")
        self.start_daemon()
        self.assert_never_runs("/dev/nvidia-uvm is missing")

    def test_a_job_does_not_run_with_cards_that_it_cannot_open(self):
        self.devices("nvidiactl nvidia-uvm")
        self.devices("nvidia{0,1}", 660)
        self.start_daemon()
        self.assert_never_runs("may not open /dev/nvidia")

    def test_a_job_does_not_run_if_the_owner_selects_no_card(self):
        self.devices("nvidia{0,1} nvidiactl nvidia-uvm")
        self.environment["CUDA_VISIBLE_DEVICES"] = "NoDevFiles"
        self.start_daemon()
        self.assert_never_runs("this machine has 0 of 0")

    @unittest.skipIf(Path("/proc/driver/nvidia").exists(), "this machine has the driver")
    def test_an_image_does_not_run_without_the_libraries_of_the_driver(self):
        self.devices("nvidia{0,1} nvidiactl nvidia-uvm")
        self.start_daemon()
        self.assert_never_runs("no libcuda.so.1", container=IMAGE)

    def test_the_owner_chooses_the_cards(self):
        self.devices("nvidia{0,1,2} nvidiactl nvidia-uvm")
        self.environment["CUDA_VISIBLE_DEVICES"] = "2,MIG-7f3a"
        self.start_daemon()
        self.assertEqual(self.printed(self.submit_script("echo $CUDA_VISIBLE_DEVICES")),
                         ["2", "MIG-7f3a"])

    def test_amd_devices_can_be_opened_and_rocm_is_there(self):
        self.devices("kfd dri/renderD{128,129}", 660, RENDER_GROUP)
        self.program("/opt/rocm-6.4/bin/rocminfo",
                     "#!/bin/sh -e\n: > /dev/kfd; : > $(echo /dev/dri/*); echo /dev/dri/*\n")
        Path("/opt/rocm").symlink_to("rocm-6.4")
        self.start_daemon()
        self.assertEqual(self.printed(self.submit_script("rocminfo")),
                         ["/dev/dri/renderD128", "/dev/dri/renderD129"])
        self.assertEqual(self.printed(self.submit_script("test ! -e /opt/rocm; id -G", 0)),
                         ["65534", "65534"])

    @unittest.skipUnless(shutil.which("/usr/bin/cc"), "needs a C compiler")
    def test_an_image_gets_the_driver_that_cdi_names(self):
        self.devices("nvidia{0,1} nvidiactl nvidia-uvm")
        self.program("/opt/driver/bin/nvidia-smi", "#!/bin/sh\necho 580.1\n")
        # The compiler in PATH may lie in /opt, which is covered.
        shell("""cd /opt/driver; ln -s libcuda.so.580.1 libcuda.so.1
                 echo 'int cuInit;' | /usr/bin/cc -x c -shared -fPIC -o libcuda.so.580.1 -""")
        mounts = [{"hostPath": f"/opt/driver/{name}", "containerPath": f"/usr/lib64/{name}"}
                  for name in ("libcuda.so.580.1", "bin/nvidia-smi", "libgone.so.1")]
        Path("/run/cdi/broken.yaml").write_text("kind: [\n")
        Path("/run/cdi/nvidia.json").write_text(json.dumps({
            "cdiVersion": "0.5.0", "kind": "nvidia.com/gpu",
            "containerEdits": {"mounts": mounts, "env": ["NVIDIA_VISIBLE_DEVICES=void"]}}))
        self.start_daemon()
        script = "LD_PRELOAD=libcuda.so.1 nvidia-smi; echo $NVIDIA_VISIBLE_DEVICES $LD_LIBRARY_PATH"
        for seen in self.printed(self.submit_script(script, container=IMAGE)):
            self.assertTrue(re.fullmatch(r"580.1\nvoid /usr/local/nvidia/lib:\S+", seen), seen)

    def test_a_pipe_never_hides_a_failure_in_an_image_without_bash(self):
        self.start_daemon()
        jobs = [self.submit(json.dumps({"name": "sh", "script": script, "outputs": ["out"],
                                        "container": IMAGE}))
                for script in ("false || echo > out", "false | echo > out")]
        self.assertEqual(self.wait_for(jobs), dict(zip(jobs, ("accepted", "failed"))))

    def test_a_job_reads_all_of_its_image(self):
        self.start_daemon()
        job = self.submit_script("cd /root; . ./run.sh", 0, container=IMAGE)
        self.assertEqual(self.printed(job), ["private", "private"])


if __name__ == "__main__":
    if os.geteuid() == 0 and "NEXA_OWN_NAMESPACES" not in os.environ and subprocess.run(
            ["unshare", "--mount", "--net", "true"], check=False).returncode == 0:
        os.environ["NEXA_OWN_NAMESPACES"] = "1"
        os.execvp("unshare", ["unshare", "--mount", "--net", sys.executable, *sys.argv])
    unittest.main()
