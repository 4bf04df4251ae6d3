"""The formats with checksums, which came after release 0.4.0, open with this build."""

import unittest

import common
import released_files as earlier
from api_lab import wait_until
from daemon_lab import DaemonTest


class Format4Recovery(earlier.Release030Recovery):
    """Event log 4, with checksums in all other files."""

    archive = "format-4-recovery.tar.gz"


class Format4Workflows(earlier.Served, DaemonTest):
    """The variables of a waiting step are stored apart from the event log."""

    archive = "format-4-workflows.tar.gz"

    def test_a_waiting_step_runs_with_its_stored_variables(self):
        common.need_sandbox()
        self.upgrade_in_place("state")
        self.serve()
        wait_until(lambda: not self.document("queue")["jobs"])
        job, = (row["job"] for row in self.document("queue", "--all")["jobs"]
                if row["name"] == "open.report")
        self.succeeds("job", "result", job, "--output", "out")
        self.assertEqual((self.folder / "out/all").read_text().split(), ["12", "6"])
        self.stop_daemon()
        self.assert_sound()


class Format4Archived(earlier.Archived):
    """Packs of jobs 2."""

    archive = "format-4-archived.tar.gz"


if __name__ == "__main__":
    unittest.main()
