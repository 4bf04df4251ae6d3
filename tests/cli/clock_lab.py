"""A wall clock for nexad alone, which a test can move while it runs."""

import os
import subprocess

DAY = 86_400

LIBRARY = """\
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t clock, struct timespec *now) {
  char text[32] = "";
  const int file = clock == CLOCK_REALTIME ? open(SHIFT_FILE, O_RDONLY | O_CLOEXEC) : -1;
  if (file >= 0 && read(file, text, sizeof text - 1) < 0) text[0] = 0;
  if (file >= 0) close(file);
  const int status = (int)syscall(SYS_clock_gettime, clock, now);
  if (status == 0) now->tv_sec += atol(text);
  return status;
}
"""


class Clock:
    """`environment` makes a process use it."""

    def __init__(self, folder):
        self.file, library = folder / "shift", folder / "clock.so"
        subprocess.run(["cc", "-shared", "-fPIC", f'-DSHIFT_FILE="{self.file}"', "-o", library,
                        "-x", "c", "-"], input=LIBRARY, text=True, check=True)
        sanitizer = os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"
        self.environment = {"LD_PRELOAD": str(library), "ASAN_OPTIONS": sanitizer}

    def shift(self, seconds):
        partial = self.file.with_suffix(".new")
        partial.write_text(str(seconds))
        partial.replace(self.file)
