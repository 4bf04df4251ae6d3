"""The files that sites have: sacct, slurm.conf, Batsim, CSV, SWF and outages, in many forms."""

import gzip
import json
import lzma
import shutil
import subprocess
import unittest

import common
from common import swf
from slurm_model import SiteTest, job, nodes, sacct, stamp


def platform(*groups):
    return "name: lab\ngroups:\n" + "".join(f"  - {{{group}}}\n" for group in groups)


CPU_NODE = "name: n, count: 1, tier: cpu, cores: 4, memory: 8 GiB"
GPU_NODE = "name: g, count: 1, tier: hpc, cores: 128, memory: 1 TiB, gpus: {type: a100, count: 8}"


class InputTest(SiteTest):
    def read(self, text, *words, on="cores:128"):
        self.write("jobs", text)
        return self.simulate("--workload", "jobs", *(("--platform", on) if on else ()), *words)

    def refuses(self, text, says, *words):
        self.write("jobs", text)
        self.fails(2, "sim", "run", "--workload", "jobs", "--platform", "cores:8", *words,
                   says=says)

    def scenario(self, jobs, groups, workload="", more=""):
        self.write("jobs.swf", jobs)
        self.write("lab.yaml", platform(*groups))
        self.write("run.yaml", f"name: run\nworkload: {{file: jobs.swf, {workload}}}\n"
                               f"platform: lab.yaml\n{more}")
        return self.simulate("run.yaml")

    def jobs(self):
        """Submission, run time, time limit and cores, by job ID."""
        names = ("submission_time", "execution_time", "requested_time", "cores")
        return {key: tuple(float(row[name]) for name in names) for key, row in self.rows.items()}

    def assert_repair(self, summary, text, count):
        found = [row["count"] for row in summary["repairs"] if text in json.dumps(row)]
        self.assertEqual(found, [count], summary["repairs"])


class Sacct(InputTest):
    def test_steps_are_left_out_and_unfinished_jobs_take_part(self):
        summary = self.read(f"""JobID|Submit|Start|Elapsed|Timelimit|NCPUS|ReqCPUS|State
1|{stamp(0)}|{stamp(2)}|1-02:00:00|2-00:00:00|64|64|COMPLETED
1.batch|{stamp(2)}|{stamp(2)}|1-02:00:00||32|32|COMPLETED
1.0|{stamp(5)}|{stamp(5)}|1-01:59:56||64|64|COMPLETED
2_1|{stamp(600)}|{stamp(630)}|01:00:17|01:00:00|4|4|TIMEOUT
2_[3-9%2]|{stamp(600)}|Unknown|00:00:00|01:00:00|4|4|PENDING
5|{stamp(700)}|None|00:00:00|Partition_Limit|2|2|CANCELLED by 1203
6|{stamp(1800)}|{stamp(3600)}|10-00:00:00|UNLIMITED|2|1|OUT_OF_MEMORY
8|{stamp(1900)}|{stamp(1905)}|03:12:44|7-00:00:00|32|32|RUNNING
""")
        for task in range(3, 10):
            self.assertEqual(self.rows.pop(f"2_{task}")["reported"], "0")
        self.assertEqual(self.jobs(), {"1": (0, 93600, 172800, 64), "2_1": (600, 3617, 3617, 4),
                                       "6": (1800, 864000, 864000, 2),
                                       "8": (1900, 11564, 604800, 32)})
        self.assertEqual(self.column("recorded_waiting_time"), [2, 30, 1800, 5])
        self.assertAlmostEqual(summary["recorded"]["mean_wait_s"], 1837 / 4)
        for text, count in (("job step", 2), ("still pending", 7), ("job never started", 1),
                            ("still running", 1)):
            self.assert_repair(summary, text, count)

    def test_start_and_end_or_elapsed_suffice(self):
        for text in (f"JobID|Submit|Elapsed|NCPUS\n7|{stamp(0)}|00:10:00|2\n",
                     f"End|NCPUS|Start|Submit|JobID\n{stamp(650)}|2|{stamp(50)}|{stamp(0)}|7\n"):
            summary = self.read(text)
            self.assertEqual(self.jobs(), {"7": (0, 600, 600, 2)})
            self.assertEqual(summary.get("recorded") is not None, "Start" in text)

    def test_fixed_width(self):
        self.read(f"""\
JobID         Partition              Submit    Elapsed  Timelimit  AllocCPUS      State
------------ ---------- ------------------- ---------- ---------- ---------- ----------
901          general-c+ {stamp(0)}   01:00:00   02:00:00          8  COMPLETED
901.batch               {stamp(1)}   01:00:00                     8  COMPLETED
902          general-c+ {stamp(300)}   00:30:00 1-00:00:00         16 CANCELLED+
""")
        self.assertEqual(self.jobs(), {"901": (0, 3600, 7200, 8), "902": (300, 1800, 86400, 16)})

    def test_tres_that_are_cut_short(self):
        head = "JobID Submit              Elapsed  ReqTRES\n----- " + "-" * 19 + " -------- "
        row = f"\n1     {stamp(0)} 00:10:00 "
        self.assert_repair(self.read(head + "-" * 22 + row + "billing=8,cpu=8,mem=1+\n"),
                           "cut short", 1)
        self.assertEqual(self.jobs(), {"1": (0, 600, 600, 8)})
        self.refuses(head + "-" * 10 + row + "billing=8+\n", "cut short")
        self.refuses(head + "-" * 22 + row + "billing=8,cpu=8,mem=1+\n", "cut short", "--strict")

    def test_bars_and_line_breaks_in_free_text(self):
        self.read(f"""JobID|JobName|Submit|Elapsed|NCPUS|State|SubmitLine
1|sort|uniq|{stamp(0)}|00:10:00|24|COMPLETED|sbatch -J sort|uniq count.sh
2|wrap|{stamp(10)}|00:01:00|1|FAILED|sbatch --wrap=module load tool &&
tool run | tee log
3|Größe "März|{stamp(20)}|00:02:00|8|COMPLETED|sbatch md.sh
""", "--strict")
        self.assertEqual(self.jobs(),
                         {"1": (0, 600, 600, 24), "2": (10, 60, 60, 1), "3": (20, 120, 120, 8)})

    def test_daylight_saving_time(self):
        # The clocks went back at 03:00, so 04:00 is six hours after 23:00.
        self.read("""JobID|Submit|Start|End|Elapsed|NCPUS
1|2020-10-24T23:00:00|2020-10-24T23:00:00|2020-10-25T03:00:00|05:00:00|1
2|2020-10-25T04:00:00|2020-10-25T04:00:00|2020-10-25T04:01:00|00:01:00|1
""")
        self.assertEqual(self.jobs(), {"1": (0, 18000, 18000, 1), "2": (21600, 60, 60, 1)})

    def test_memory_per_cpu_per_node_and_per_job(self):
        self.write("slurm.conf", "NodeName=n[1-2] CPUs=4 RealMemory=16384\n"
                                 "PartitionName=p Nodes=ALL Default=YES\n")
        for memory, gib in (("1.50Gc", 12), ("2048Mc", 16), ("4Gn", 8), ("4G", 4), ("0n", 32)):
            with self.subTest(memory):
                summary = self.read("JobID|Submit|Elapsed|NNodes|NCPUS|ReqMem\n"
                                    f"1|{stamp(0)}|01:00:00|2|8|{memory}\n", "--policy", "easy",
                                    on="slurm.conf")
                self.assertAlmostEqual(summary["memory_utilization"], gib / 32)

    def test_each_run_of_a_requeued_job_takes_part(self):
        summary = self.read(sacct([job(0, 100, minutes=20, JobID=5, State="REQUEUED"),
                                   job(150, 900, minutes=20, JobID=5)]))
        self.assertEqual(self.jobs(), {"5#1": (0, 100, 1200, 4), "5": (150, 900, 1200, 4)})
        self.assert_repair(summary, "requeued", 1)

    def test_components_of_a_heterogeneous_job(self):
        summary = self.run_site(nodes(2), [job(0, 600, 4, JobID="9+0", options="-n4 : -n1"),
                                           job(0, 600, 1, JobID="9+1", options="-n4 : -n1")])
        self.assertEqual(self.jobs(), {"9+0": (0, 600, 600, 4), "9+1": (0, 600, 600, 1)})
        self.assertIn("heterogeneous", " ".join(summary["site"]["not_modelled"]))

    def test_an_array_throttle(self):
        self.read(sacct([job(0, 600, JobID=f"3_{task}", options="--array=1-5%2")
                         for task in range(1, 6)]))
        self.assert_starts(0, 0, 600, 600, 1200, slack=0)

    def test_dependencies(self):
        self.read(sacct([job(0, 600), job(0, 900), job(10, 60, options="-d afterok:1:2"),
                         job(20, 60, options="--dependency=afterany:3"),
                         job(30, 60, options="--dependency=after:3+5")]))
        self.assert_starts(0, 0, 900, 960, 1200, slack=0)

    def test_a_job_is_held_until_it_was_eligible(self):
        self.read(sacct([job(0, 60, Eligible=stamp(0)), job(10, 60, Eligible=stamp(5000))]))
        self.assert_starts(0, 5000, slack=0)

    def test_typed_gpus_and_mig(self):
        def asks(submit, kind, count):
            return job(submit, 600,
                       ReqTRES=f"cpu=1,mem=1G,node=1,gres/gpu={count},gres/gpu:{kind}={count}")

        self.run_site("NodeName=v Gres=gpu:v100:2\nNodeName=a Gres=gpu:a100:2\n"
                      "NodeName=m Gres=gpu:1g.5gb:7\nPartitionName=batch Nodes=ALL Default=YES\n",
                      [asks(0, "a100", 2), asks(60, "1g.5gb", 3), asks(120, "v100", 1),
                       asks(180, "a100", 1)])
        self.assert_starts(0, 60, 120, 600)
        self.assertEqual(self.column("allocated_resources", str), ["1", "2", "0", "1"])

    def test_errors_name_the_column_and_the_line(self):
        self.refuses("JobID|Elapsed|NCPUS\n1|00:01:00|1\n", ["jobs:1", "Submit", "--format="])
        text = sacct([job(0, 60), job(0, 60, Timelimit="1:2:3:4")])
        self.refuses(text, ["jobs:3"], "--strict")
        self.assert_repair(self.read(text), "left out", 1)
        self.refuses(sacct([job(0, 0, State="PENDING")]), ["no usable job", "still pending"])


class SavedForms(InputTest):
    JOBS = [job(0, 600, 4), job(10, 300, 8, User="ben"), job(20, 60, 2)]

    def hash(self, text):
        return self.read(text, on="cores:8")["command_hash"]

    def test_compression_and_encodings(self):
        for text in (sacct(self.JOBS), swf([(0, 1200, 4), (10, 2500, 8), (20, 300, 2)]),
                     "submit,run_time,cpus\n0,600,4\n10,300,8\n"):
            expected = self.hash(text)
            windows = text.replace("\n", "\r\n")
            forms = {"gzip": gzip.compress(text.encode()), "xz": lzma.compress(text.encode()),
                     "UTF-16": windows.encode("utf-16"), "BOM": windows.encode("utf-8-sig"),
                     "big-endian": ("\ufeff" + text).encode("utf-16-be"),
                     "CR": text.replace("\n", "\r").encode()}
            for name, data in forms.items():
                with self.subTest(name, start=text[:6]):
                    self.assertEqual(self.hash(data), expected)

    @unittest.skipUnless(shutil.which("zstd"), "the program zstd is not installed")
    def test_zstd(self):
        text = sacct(self.JOBS).encode()
        packed = subprocess.run(["zstd", "-c"], input=text, capture_output=True, check=True).stdout
        self.assertEqual(self.hash(packed), self.hash(text))
        self.refuses(packed[:-9], "zstd")

    def test_a_truncated_file_is_an_error(self):
        self.refuses(lzma.compress(sacct(self.JOBS).encode())[:-20], "xz")

    def test_separators_quotes_and_column_order(self):
        text = sacct(self.JOBS)
        rows = [line.split("|") for line in text.splitlines()]
        forms = {"tabs": text.replace("|", "\t"), "semicolons": text.replace("|", ";"),
                 "--parsable": text.replace("\n", "|\n"),
                 "quotes": "".join('"' + '","'.join(row) + '"\n' for row in rows),
                 "reversed": "".join("|".join(row[::-1]) + "\n" for row in rows)}
        expected = self.hash(text)
        for name, form in forms.items():
            with self.subTest(name):
                self.assertEqual(self.hash(form), expected)

    def test_csv_time_limits_in_minutes(self):
        for limit, runs, seconds in ((60, (10, 900, 2000, 3620), 3600),
                                     (3600, (10, 8000, 9000, 9500), 3600),
                                     (60, (900, 2000, 3000, 90000), 60),
                                     ("00:01:00", (10, 900, 2000, 3620), 60)):
            with self.subTest(limit=limit, runs=runs):
                summary = self.read("submit,run_time,time_limit,cpus\n" + "".join(
                    f"0,{run},{limit},1\n" for run in (1, *runs)))
                self.assertEqual(self.jobs()["1"], (0, 1, seconds, 1))
                self.assertEqual("as minutes" in str(summary["repairs"]), seconds == 60 * limit)

    def test_array_tasks_with_one_id_in_joined_csv_files(self):
        header = "job_id,submit,run_time,cpus\n"
        rows = "7,0,60,1\n7,0,60,1\n7,0,90,1\n8,5,60,1\n"
        for more in ("", rows, header + rows):
            self.assertEqual(self.read(header + rows + more)["jobs"], 4, more)
        self.refuses(header + rows + "Total,5,270,4\n", ["jobs:6", "totals"])
        self.assertEqual(self.read(header + "7,0,60,1\n" * 2 + "8,5,60,1\n")["jobs"], 2)

    def test_a_start_of_zero_means_never(self):
        summary = self.read("user,submit,start,end,cpus\ntotal,1600000000,1600000000,1600000060,1\n"
                            "ana,1600000000,0,1600000090,1\n")
        self.assertEqual((summary["jobs"], summary["makespan_s"]), (1, 60))

    def test_other_formats_are_named(self):
        for data, name in ((b"PK\3\4\0\0", "ZIP"), (b"BZh91AY&SY", "bzip2"), (b"PAR1\0", "Parquet"),
                           ("<?xml version='1.0'?>\n<jobs/>\n", "XML"), (nodes(2), "--platform"),
                           ("04/01/2025 10:00:00;E;1.head;user=ana\n", "PBS"),
                           ('{"meta": {}, "errors": []}', "not a Batsim workload"),
                           (f"1|ana|{stamp(0)}|00:01:00\n", "no header"),
                           ("Dear colleague\n", "unknown format")):
            with self.subTest(name):
                self.refuses(data, name)


CAMPUS = """ClusterName=campus
SchedulerParameters=bf_continue,bf_window=4320,bf_max_job_user=50
PriorityDecayHalfLife=14-0
PriorityWeightFairshare=10000
NodeName=DEFAULT Sockets=2 CoresPerSocket=16 ThreadsPerCore=1 RealMemory=128000
NodeName=c[01-04,07] Weight=10
NodeName=DEFAULT RealMemory=512000  # sockets and cores stay as above
NodeName=big[1-2] Weight=50 Feature=bigmem
NodeName=gpu[01-02] CoresPerSocket=32 \\
  Gres=gpu:a100:4
#NodeName=old[01-10] CPUs=8
NodeSet=fat Feature=bigmem
PartitionName=DEFAULT MaxTime=2-00:00:00
PartitionName=batch Nodes=c[01-04,07],fat Default=YES
PartitionName=long Nodes=c04,c07 MaxTime=INFINITE
PartitionName=gpu Nodes=gpu[01-02] MaxTime=1-12
"""


class SlurmConf(InputTest):
    RUN = ("sim", "run", "--workload", "jobs.swf", "--platform", "etc/slurm.conf")

    def site_of(self, text):
        self.write("jobs.swf", swf([(0, 60, 4)]))
        self.write("etc/slurm.conf", text)
        return self.document(*self.RUN)["site"]

    def test_defaults_hostlists_and_node_sets(self):
        site = self.site_of(CAMPUS)
        self.assertEqual([(row["name"], row["nodes"], row["default"], row["max_time_s"])
                          for row in site["partitions"]],
                         [("batch", 7, True, 172800), ("long", 2, False, None),
                          ("gpu", 2, False, 129600)])
        expected = {"bf_window": 4320, "bf_max_job_user": 50, "bf_interval": 30,
                    "decay_half_life": 14 * 1440, "weight_fairshare": 10000}
        self.assertEqual({key: site["settings"][key] for key in expected}, expected)
        self.assertIn("campus, 9 nodes, 352 cores, 8 GPUs", self.succeeds(*self.RUN))

    def test_future_nodes_are_in_no_partition_and_weights_may_be_negative(self):
        site = self.site_of(CAMPUS + "NodeName=c07 State=FUTURE\nPriorityWeightTRES=GRES/gpu=-5\n")
        self.assertEqual([row["nodes"] for row in site["partitions"]], [6, 1, 2])

    def test_letter_case_and_includes_change_nothing(self):
        expected = self.site_of(CAMPUS)
        self.assertEqual(self.site_of(CAMPUS.lower()), expected)
        head, rest = CAMPUS.split("NodeSet")
        self.write("etc/nodes.conf", head)
        self.write("etc/partitions.conf", "NodeSet" + rest)
        self.assertEqual(self.site_of("Include nodes.conf\ninclude /no/such/partitions.conf\n"),
                         expected)

    def test_settings_that_are_not_modelled_are_listed(self):
        self.assertEqual(self.site_of(CAMPUS + "SlurmdDebug=3\n")["not_modelled"], [])
        site = self.site_of(CAMPUS.replace("bf_continue", "bf_busy_nodes")
                            + "TopologyPlugin=topology/tree\nJobSubmitPlugins=lua\n")
        self.assertCountEqual(site["not_modelled"], ["bf_busy_nodes", "JobSubmitPlugins=lua",
                                                     "TopologyPlugin=topology/tree"])
        self.assertIn("JobSubmitPlugins=lua", self.succeeds(*self.RUN))

    def test_errors_have_file_and_line(self):
        self.write("jobs.swf", swf([(0, 60, 1)]))
        for line, says in (("NodeName=x CPUs=many", "many"), ("NodeName=x[1-", "x[1-"),
                           ("PartitionName=p Nodes=ghost", "ghost"),
                           ("PartitionName=p Nodes=n1 MaxTime=soon", "MaxTime"),
                           ("Include absent.conf", "absent.conf"),
                           ("Include slurm.conf", "nclude")):
            with self.subTest(line):
                self.write("etc/slurm.conf", nodes(1) + line + "\n")
                self.fails(2, *self.RUN, says=["slurm.conf:3", says])

    def test_errors_in_accounting_files_have_file_and_line(self):
        for option, text, says in (
                ("qos", "Name|MaxJobsPU\nnormal|few\n", ["qos.txt:2", "MaxJobsPU"]),
                ("associations", "Name|Priority\nnormal|0\n", ["associations.txt:1", "Account"]),
                ("reservations", f"ReservationName=r StartTime={stamp(0)} EndTime={stamp(9)}\n"
                                 "  Nodes=ghost\n", ["reservations.txt:2", "ghost"])):
            with self.subTest(option):
                self.fails(2, "sim", "run", *self.site(nodes(1), [job(0, 60)], **{option: text}),
                           says=says)


class OtherWorkloads(InputTest):
    BATSIM = """{"nb_res": 4, "jobs": [
  {"id": "a", "subtime": 0, "walltime": 100, "res": 4, "profile": "short"},
  {"id": 2, "subtime": 1.5, "walltime": 15, "res": 2, "profile": "long"},
  {"id": 3, "subtime": 2, "res": 2, "profile": "short"}],
 "profiles": {"short": {"type": "delay", "delay": 10}, "long": {"type": "delay", "delay": 20.25}}}
"""

    def test_batsim(self):
        summary = self.read(self.BATSIM, on=None)
        self.assertEqual(self.column("finish_time"), [25, 20, 10])
        self.assertEqual((summary["wait_s"]["mean"], summary["jobs_timed_out"]), (5.5, 1))

    def test_the_profile_types_of_batsim_5(self):
        self.read(self.BATSIM.replace('"type": "delay"', '"type": "DelayProfile"'), on=None)
        self.assertEqual(self.column("finish_time"), [25, 20, 10])

    def test_a_csv_needs_a_size(self):
        text = "submit,run_time,width\n0,60,4\n"
        self.refuses(text, ["size", "submit, run_time, width"])
        for column, cores in (("width", 4), ("none", 1)):
            self.read(text, "--columns", f"cpus={column}")
            self.assertEqual(self.column("cores"), [cores])

    def test_empty_sizes_and_thousands_separators_are_not_passed_over(self):
        self.assert_repair(self.read("submit,run_time,cpus\n0,60,\n"), "no size", 1)
        self.refuses("submit;run_time;cpus\n0;1.500;4\n", ["jobs:2", "thousands"])

    def test_joined_csv_files(self):
        text = "job_id,submit,run_time,cpus\n1,0,60,4\n2,0,60,4\n"
        self.assertEqual(self.read(text + text)["jobs"], 2)
        self.assertEqual(self.read("submit,run_time,cpus\n0,60,4\n0,60,4\n")["jobs"], 2)

    def test_dates_of_a_spreadsheet_are_refused(self):
        for date, says in (("45663.3333", "spreadsheet"), ("1/6/2025 8:00", "YYYY-MM-DD")):
            self.refuses(f"submit,run_time,cpus\n{date},60,4\n", says)

    def test_titles_totals_and_dates_are_treated_alike_in_csv_and_sacct(self):
        for header, rest in (("id|submit|run_time|cpus", "60|4"),
                             ("JobID|Submit|Elapsed|NCPUS|JobName", "00:01:00|4|a")):
            text = f"Jobs of May\n\n{header}\n1|12/5/2025 23:00|{rest}\n2|13/5/2025 0:30|{rest}\n"
            self.read(text)
            self.assertEqual([row[0] for row in self.jobs().values()], [0, 5400])
            self.refuses(text + "Total|||8" + "|" * (header.count("|") - 3), ["jobs:6", "totals"])
            self.refuses(text.replace("13/5", "11/5"), ["jobs:4", "the day or the month"])

    def test_a_table_of_nodes_may_have_a_title_but_no_totals(self):
        jobs, rows = "submit,run_time,cpus\n0,60,8\n0,60,8\n", "a,8000,9000\n,,\nb,8000,9000\n"
        for above in ("Our nodes,,\n,,\n", "# exported in May\n", "sep=,\n"):
            self.write("nodes.csv", f"{above}sn,cpu_milli,memory_mib\n{rows}")
            self.assertEqual(self.read(jobs, on="nodes.csv")["makespan_s"], 60)
        self.write("nodes.csv", f"sn,cpu_milli,memory_mib\n{rows}Total,16000,18000\n")
        self.fails(2, "sim", "run", "--workload", "jobs", "--platform", "nodes.csv",
                   says=["nodes.csv:5", "totals"])

    def test_a_column_queue_that_holds_the_wait_names_no_partitions(self):
        for queue, partition in (("17", ""), ("3", "3")):
            self.read(f"submit,start,run_time,cpus,queue\n0,17,60,4,{queue}\n")
            self.assertEqual(self.column("partition", str), [partition])

    def test_batsim_errors(self):
        self.refuses(self.BATSIM.replace('"type": "delay"', '"type": "parallel"'), "parallel")
        self.refuses(self.BATSIM.replace('"res": 2,', ""), ["job 2", "'res'"])
        self.refuses(self.BATSIM[:100], "not valid JSON")

    def test_any_csv_through_a_column_mapping(self):
        text = "who,t0,took,n\nana,2025-01-06 08:00:00,00:10:00,2\nben,2025-01-06 08:01:00,90.5,3\n"
        self.refuses(text, "--columns")
        self.read(text, "--columns", "user=who,submit=t0,run_time=took,cpus=n")
        self.assertEqual(sorted(self.jobs().values()), [(0, 600, 600, 2), (60, 90.5, 90.5, 3)])
        self.assertEqual(self.column("user_name", str), ["ana", "ben"])
        self.refuses(text, "no column 't1'", "--columns", "submit=t1,run_time=took")
        self.refuses(text, "colour", "--columns", "colour=who")
        self.refuses(text, ["jobs:2", "ana"], "--columns", "submit=t0,run_time=who,cpus=n")

    def test_gpus_and_nodes_in_the_columns_of_lumos(self):
        self.write("gpus.yaml", platform(GPU_NODE.replace("count: 1,", "count: 2,")))
        text = (",job,user,gpu_num,node_num,submit_time,wait_time,run_time,wall_time\n"
                "0,11,1.0,8.0,1.0,1700000000.0,5.0,2305.5,3600.0\n"
                "1,12,2.0,16.0,2.0,1700000240.0,6.0,600.25,1800.0\n")
        summary = self.read(text, on="gpus.yaml")
        self.assertEqual({key: row[:3] for key, row in self.jobs().items()},
                         {"11": (0, 2305.5, 3600), "12": (240, 600.25, 1800)})
        self.assert_starts(0, 2305.5, slack=0)
        self.assertAlmostEqual(summary["gpu_utilization"], (2305.5 / 2 + 600.25) / 2905.75)

    def test_philly(self):
        self.write("gpus.yaml", platform(GPU_NODE))
        self.read(",run_time,wait_time,submit_time,gpu_num\n0,1000,0,1502114581,1\n"
                  "1,500,30,1502114681,8\n", on="gpus.yaml")
        self.assert_starts(0, 1000, slack=0)
        self.assertEqual(self.column("recorded_waiting_time"), [0, 30])

    def test_alibaba(self):
        self.write("nodes.csv", "sn,cpu_milli,memory_mib,gpu,model\nn0,32000,262144,0,\n"
                                "n1,64000,262144,2,P100\nn2,64000,262144,1,T4\n")
        summary = self.read("""\
name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos,pod_phase,creation_time,deletion_time,\
scheduled_time
a,12000,16384,1,1000,T4,LS,Running,0,1005,5
b,3152,1024,1,460,T4|V100M32,LS,Running,100,600,100
c,8000,1024,2,1000,,BE,Running,200,300,200
d,8000,1024,0,0,,BE,Pending,300,400,
""", on="nodes.csv")
        self.assertEqual(self.jobs(), {"a": (0, 1000, 1000, 12), "b": (100, 500, 500, 4),
                                       "c": (200, 100, 100, 8)})
        self.assert_starts(0, 1000, 200, slack=0)
        self.assert_repair(summary, "shared GPU", 1)


def swf_job(number, run, cpus=4, status=1, user=1, queue=1, partition=1, after=-1, think=-1):
    return (f"{number} 0 -1 {run} {cpus} -1 -1 {cpus} {run} -1 {status} {user} 1 -1 {queue} "
            f"{partition} {after} {think}\n")


class Swf(InputTest):
    def test_decimals(self):
        summary = self.read(swf([(0, 0.8, 1, 10), (0.5, 6.9, 1, 10), (0.75, 2.5, 1, 10)]),
                            on="cores:1")
        self.assertEqual(self.column("waiting_time"), [0, 0.3, 6.95])
        self.assertEqual((summary["makespan_s"], summary["repairs"]), (10.2, []))

    def test_max_nodes_gives_the_platform(self):
        self.assertEqual(self.read("; MaxNodes: 8\n" + swf([(0, 100, 4)] * 3), on=None)["platform"],
                         "cores:8")
        self.assert_starts(0, 0, 100, slack=0)

    def test_partial_executions_are_one_job(self):
        parts = swf_job(1, 100, status=2) + swf_job(1, 200, status=3)
        for text in (parts, swf_job(1, 300) + parts):
            self.assertEqual(self.read(text)["jobs"], 1)
            self.assertEqual(self.column("execution_time"), [300])

    def test_preceding_jobs(self):
        jobs = (swf_job(1, 1000, 1) + swf_job(2, 2000, 1, after=1, think=0)
                + swf_job(3, 500, 1, after=2, think=60))
        self.scenario(jobs, [CPU_NODE])
        self.assert_starts(0, 0, 0, slack=0)
        self.assertIn("preceding job of 2 jobs is ignored",
                      self.nexa("sim", "run", "run.yaml").stderr)
        self.scenario(jobs, [CPU_NODE], "follow_preceding: true")
        self.assert_starts(0, 1000, 3060, slack=0)

    def test_rules_by_partition_queue_and_user(self):
        groups = ["name: c, count: 3, tier: cpu, cores: 4, memory: 8 GiB",
                  GPU_NODE.replace("128", "4")]
        for key in ("partition", "queue", "user"):
            with self.subTest(key):
                jobs = swf_job(1, 3600, **{key: 2}) + swf_job(2, 3600, **{key: 2})
                self.scenario(jobs + swf_job(3, 3600), groups, f"tiers: [{{{key}: 2, tier: hpc}}]")
                self.assert_starts(0, 3600, 0, slack=0)

    def test_gpu_utilization(self):
        summary = self.scenario(swf([(0, 3600, 8)] * 2), [GPU_NODE],
                                "tiers: [{tier: hpc, gpus_per_slot: 1}]")
        self.assertEqual((summary["utilization"], summary["gpu_utilization"]), (8 / 128, 1))
        self.assertIn("100.0 % of GPUs", self.succeeds("sim", "run", "run.yaml"))

    def test_a_rejection_names_memory(self):
        jobs = f"1 0 -1 600 2 -1 -1 2 600 {64 << 30} 1 1 1 -1 1 1 -1 -1\n" + swf_job(2, 60)
        self.assertEqual(self.scenario(jobs, [CPU_NODE], "memory: requested")["jobs_rejected"], 1)
        self.assertRegex(self.nexa("sim", "run", "run.yaml").stderr, "64 ?TiB of memory.* 8 ?GiB")

    def test_conservative_backfill_treats_equal_slots_as_cores(self):
        jobs = swf([(7 * n, 20 + n * 37 % 200, 1 + n * 5 % 12, 300 + n % 4 * 90)
                    for n in range(200)])
        self.read(jobs, "--policy", "conservative", on="cores:12")
        expected = self.column("starting_time")
        self.write("lab.yaml", platform(CPU_NODE.replace("count: 1", "count: 3")))
        summary = self.read(jobs, "--policy", "conservative", "--event-log", "log", on="lab.yaml")
        self.assertEqual(self.column("starting_time"), expected)
        self.assertIn(summary["command_hash"], json.dumps(self.document("replay", "log")))

    def test_processors_are_packed_into_exclusive_nodes(self):
        self.scenario(swf([(0, 3600, 64), (0, 3600, 4)]),
                      ["name: c, count: 4, tier: cpu, cores: 32, memory: 64 GiB"],
                      "sharing: exclusive")
        self.assert_starts(0, 0, slack=0)
        self.assertEqual(self.column("cores_held"), [64, 32])


class Outages(InputTest):
    def with_outages(self, text, jobs=((0, 600, 1), (1000, 600, 4))):
        self.write("outages.csv", text)
        return self.scenario(swf(jobs), [CPU_NODE],
                             more="availability: [{group: n, trace: outages.csv}]\n")

    def test_outages_happen_at_their_times_and_need_no_validation(self):
        for text in ("node,down_s,up_s\n0,900,2000\n", '"node","down_s","up_s"\n0,9e+02,2e+03\n',
                     "Up_s, Node, why, Down_s\n2000, 0, fan, 900\n",
                     "node;down_s;up_s\r\n0;900;2000\r\n".encode("utf-16")):
            with self.subTest(text):
                self.assertEqual(self.with_outages(text)["replicas"], 2)
                self.assert_starts(0, 2000, slack=0)

    def test_a_job_on_a_failed_node_runs_again(self):
        summary = self.with_outages("node,down_s,up_s\n0,300,500\n", [(0, 600, 1)])
        self.assertEqual((summary["jobs_finished"], summary["makespan_s"]), (1, 1100))

    def test_events_of_retired_nodes_are_left_out(self):
        words = self.site(nodes(1), [job(0, 60)],
                          outages=f"NodeName|TimeStart|TimeEnd\nold7|{stamp(0)}|{stamp(90)}\n")
        self.assertRegex(self.nexa("sim", "run", *words).stderr, "left out 1 outage .*old7")
        self.simulate(*words)
        self.assert_starts(0)

    def test_events_of_sacctmgr(self):
        self.run_site(nodes(1), [job(0, 60), job(1000, 60)],
                      outages=f"NodeName|TimeStart|TimeEnd\nn1|{stamp(900)}|{stamp(2000)}\n")
        self.assert_starts(0, 2000)

    def test_errors_have_file_and_line(self):
        for row in ("n1,900,100", "n1,soon,100", "ghost,1,2"):
            with self.subTest(row):
                words = self.site(nodes(1), [job(0, 60)], outages=f"node,down_s,up_s\n{row}\n")
                self.fails(2, "sim", "run", *words, says="outages.txt:2")


if __name__ == "__main__":
    common.main()
