"""Virtual machines under qemu's software emulation, on a network that reaches nothing else."""

import base64
import json
import socket
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor


class Machine:
    """Boots from the files that image.sh has written. Changes to the disk are discarded."""

    def __init__(self, name, image, folder, options):
        self.name, self.console = name, folder / f"{name}.console"
        self.agent_path, self.agent = folder / f"{name}.agent", None
        self.process = subprocess.Popen([
            "qemu-system-x86_64", "-accel", "tcg", "-cpu", "Westmere", "-smp", "2", "-m", "2G",
            "-nodefaults", "-display", "none", "-serial", f"file:{self.console}",
            "-kernel", image / "kernel", "-initrd", image / "initrd",
            # With random addresses, qemu translates each program again whenever it starts.
            "-append", "root=/dev/vda rw console=ttyS0 net.ifnames=0 mitigations=off norandmaps "
                       f"tsc=reliable systemd.hostname={name}",
            "-drive", f"file={image / 'disk'},format=raw,if=virtio,snapshot=on",
            "-device", "virtio-rng", "-device", "virtio-serial",
            "-chardev", f"socket,id=agent,path={self.agent_path},server=on,wait=off",
            "-device", "virtserialport,chardev=agent,name=org.qemu.guest_agent.0", *options],
            stdin=subprocess.DEVNULL)

    def connect(self):
        """Waits until qemu has created its sockets."""
        with socket.socket(socket.AF_UNIX) as link:
            while link.connect_ex(str(self.agent_path)):
                assert self.process.poll() is None, f"qemu has ended for {self.name}"
                time.sleep(0.1)
            link.settimeout(600)
            self.agent = link.makefile("rw")

    def call_agent(self, command, arguments):
        print(json.dumps({"execute": command, "arguments": arguments}), file=self.agent, flush=True)
        try:
            reply = json.loads(self.agent.readline())
        except (OSError, ValueError) as error:
            raise AssertionError(self.console.read_text(errors="replace")[-4000:]) from error
        assert "return" in reply, reply
        return reply["return"]

    def call(self, script, user="root", seconds=600):
        """The exit status and the output of a script in a login shell."""
        pid = self.call_agent("guest-exec", {
            "path": "/usr/sbin/runuser", "capture-output": True,
            "arg": ["--login", user, "--command", f"exec 2>&1; set -e\n{script}"]})["pid"]
        end = time.monotonic() + seconds
        pause = 0.3
        while not (status := self.call_agent("guest-exec-status", {"pid": pid}))["exited"]:
            assert time.monotonic() < end, f"{self.name}: no end after {seconds} s: {script}"
            time.sleep(pause := min(1.1 * pause, 5))  # the guest logs each call
        output = base64.b64decode(status.get("out-data", "")).decode(errors="replace")
        return status.get("exitcode", -1), output

    def run(self, script, user="root", seconds=600):
        """The output of a script that must succeed."""
        status, output = self.call(script, user, seconds)
        assert status == 0, f"{self.name}: {script}\nended with {status}:\n{output}"
        return output

    def write(self, path, text, user="root"):
        self.run(f"cat > {path} <<'END_OF_FILE'\n{text}\nEND_OF_FILE", user)

    def end(self):
        self.process.kill()
        self.process.wait()
        if self.agent:
            self.agent.close()


def on_all(machines, action):
    with ThreadPoolExecutor(len(machines)) as threads:
        return list(threads.map(action, machines))


def boot(names, image, folder, add_cleanup, data):
    """The first machine is the hub of the network. All have the file `data` as /dev/vdb."""
    machines = []
    for number, name in enumerate(names):
        options = ["-drive", f"file={data},format=raw,if=virtio,readonly=on",
                   "-netdev", "hubport,id=card,hubid=0",
                   "-device", f"virtio-net,netdev=card,mac=52:54:00:00:00:{number + 1:02x}"]
        for peer in [name] if number else names[1:]:
            options += ["-netdev", f"stream,id={peer},server={'off' if number else 'on'},"
                                   f"addr.type=unix,addr.path={folder}/{peer}.cable",
                        "-netdev", f"hubport,id=to-{peer},hubid=0,netdev={peer}"]
        machines.append(Machine(name, image, folder, options))
        add_cleanup(machines[-1].end)
        machines[-1].connect()
        while not all((folder / f"{peer}.cable").exists() for peer in names[1:]):
            assert machines[0].process.poll() is None, "qemu has ended"
            time.sleep(0.1)
    addresses = {name: f"10.0.0.{number + 1}" for number, name in enumerate(names)}
    hosts = "127.0.0.1 localhost\n" + "\n".join(f"{addresses[name]} {name}" for name in names)

    def configure(machine):
        machine.write("/etc/hosts", hosts)
        machine.run(f"""systemctl is-system-running --wait || true
                        ip address add {addresses[machine.name]}/24 dev eth0
                        ip link set eth0 up""")
    on_all(machines, configure)
    return machines
