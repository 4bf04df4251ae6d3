#!/usr/bin/env python3
"""Verification never changes what a job does: each habit runs plain, verified and checked, under
default rules. The user gets the same files, log and end state, or a failure that has changed
nothing."""

import slurm_lab
from habit_lab import HabitTest
from habit_runs import missing_programs
from habits import HABITS, Habit


class HabitsTest(HabitTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_habits()

    def test_each_habit_gives_the_plain_result_or_changes_nothing(self):
        self.assert_verified_like_plain(HABITS)
        if missing := missing_programs(HABITS.values()):
            self.skipTest(f"{min(missing)} is not installed")

    def test_each_checked_habit_equals_the_plain_run_and_most_are_confirmed(self):
        self.assert_checks_change_nothing(most_unconfirmed=0.1)


class AbandonedSteps(HabitTest):
    habits = {"step_outlives_srun": Habit("srun sh -c 'echo 1 > $SCRATCH/r || sleep 300'")}

    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_habits("SlurmdDebug=debug2")

    def test_they_are_killed_without_the_request_that_can_drain_a_node(self):
        self.assert_verified_like_plain(self.habits)
        logs = "".join(path.read_text(errors="replace")
                       for path in self.lab.folder.glob("log/n[0-9].log"))
        self.assertEqual(("REQUEST_SIGNAL_TASKS" in logs, "REQUEST_TERMINATE_TASKS" in logs),
                         (True, False))


if __name__ == "__main__":
    slurm_lab.main()
