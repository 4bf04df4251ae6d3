#!/usr/bin/env python3
"""cmake/cxx_runtime.cmake refuses a program directory from which its link would leave the build."""

import subprocess
import sys
import tempfile
from pathlib import Path

import tidy

PROJECT = f"""\
cmake_minimum_required(VERSION 4.4)
project(example CXX)
include("{tidy.ROOT}/cmake/cxx_runtime.cmake")
set(NEXA_CXX_RUNTIME libstdc++.so.6)  # also if the compiler is the distribution's
add_executable(example main.cpp)
set_target_properties(example PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${{PROJECT_BINARY_DIR}}/cli")
nexa_link_cxx_runtime(example "${{DESTINATION}}")
"""


def check(folder):
    (folder / "CMakeLists.txt").write_text(PROJECT, encoding="utf-8")
    (folder / "main.cpp").write_text("int main() {}\n", encoding="utf-8")
    build = folder / "a/b/build"
    wrong = []
    for destination, is_refused in (("bin", False), ("/usr/bin", True), ("libexec/nexapod", True)):
        done = subprocess.run(["cmake", "-G", "Ninja", "-S", folder, "-B", build,
                               f"-DDESTINATION={destination}"],
                              check=False, capture_output=True, text=True)
        if (done.returncode != 0, "CMAKE_INSTALL_BINDIR" in done.stderr) != (is_refused,) * 2:
            wrong.append(f"{destination}: exit code {done.returncode}: {done.stderr}")
    links = [path for path in folder.rglob("*") if path.is_symlink()]
    if links != [build / "lib/nexapod/runtime"]:
        wrong.append(f"unexpected links: {links}")
    return wrong


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as name:
        sys.exit(tidy.report(check(Path(name))))
