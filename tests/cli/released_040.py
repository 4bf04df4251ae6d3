"""What release 0.4.0 has stored passes the tests of the earlier releases."""

import unittest

import released_files as earlier


class Release040(earlier.Release030):
    archive = "0.4.0.tar.gz"


class Release040Recovery(earlier.Release030Recovery):
    archive = "0.4.0-recovery.tar.gz"


class Release040Mesh(earlier.Release030Mesh):
    archive = "0.4.0-mesh.tar.gz"


class Release040Agents(earlier.Release030Agents):
    archive = "0.4.0-agents.tar.gz"


class Release040Workflows(earlier.Release030Workflows):
    """nexad has crashed with open jobs."""

    archive = "0.4.0-workflows.tar.gz"


class Release040Tiers(earlier.Format3Tiers):
    archive = "0.4.0-tiers.tar.gz"


class Release040Archived(earlier.Archived):
    archive = "0.4.0-archived.tar.gz"


class Release040OnSlurm(earlier.Release030OnSlurm):
    archive = "0.4.0-slurm.tar.gz"


class Release040Checks(earlier.Release030Checks):
    archive = "0.4.0-checks.tar.gz"


class Release040Screening(earlier.Format3Screening):
    archive = "0.4.0-screening.tar.gz"


class Release040Enrolment(earlier.Format2OnSlurm):
    archive = "0.4.0-enrolment.tar.gz"


if __name__ == "__main__":
    unittest.main()
