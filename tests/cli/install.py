#!/usr/bin/env python3
"""What `cmake --install` leaves below a prefix that was not known when the build was configured."""

import os
import shutil
import subprocess
from pathlib import Path

import common

BUILD = Path(common.NEXA).resolve().parent.parent


class Install(common.CommandTest):
    def install(self):
        subprocess.run(["cmake", "--install", BUILD, "--prefix", "prefix"], cwd=self.folder,
                       check=True, capture_output=True)
        return self.folder / "prefix"

    def assert_programs_start(self, prefix, variables):
        for name in ("nexa", "nexad"):
            done = subprocess.run([prefix / "bin" / name, "--version"], capture_output=True,
                                  text=True, check=False, env={**os.environ, **variables})
            self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_programs_prefer_their_cxx_runtime_to_one_in_the_library_path(self):
        prefix = self.install()
        module = self.folder / "module"
        module.mkdir()
        for library in (BUILD / "cxx_runtime").glob("*.so.*"):
            (module / library.name).write_text("not a library\n", encoding="utf-8")
        self.assert_programs_start(prefix, {"LD_LIBRARY_PATH": str(module)})

    def test_the_cxx_runtime_loads_nothing_from_the_top_of_the_prefix(self):
        prefix = self.install()
        for name in ("libdl.so.2", "libpthread.so.0", "librt.so.1"):
            (prefix / name).write_text("not a library\n", encoding="utf-8")
        self.assert_programs_start(prefix, {})

    def test_units_start_the_program_that_was_installed(self):
        prefix = self.install()
        self.assertTrue(os.access(prefix / "bin/nexad", os.X_OK))
        self.assertTrue((prefix / "share/doc/nexapod/README.md").exists())
        delivery = " --node-deliver /etc/nexapod/node.yaml %l"
        for name, arguments in (("nexad", ""), ("nexad-delivery", delivery)):
            unit = prefix / f"lib/systemd/system/{name}.service"
            lines = unit.read_text(encoding="utf-8").splitlines()
            self.assertIn(f"ExecStart={prefix}/bin/nexad{arguments}", lines)
            self.assertIn(f"Documentation=file://{prefix}/share/doc/nexapod/README.md", lines)
            if shutil.which("systemd-analyze"):
                done = subprocess.run(["systemd-analyze", "verify", unit], capture_output=True,
                                      text=True, check=False)
                self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    common.main()
