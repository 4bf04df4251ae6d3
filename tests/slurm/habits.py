"""What ordinary batch scripts do. Each runs in `~/project`, which has the files `in.dat` and
`notes.txt`. `$SCRATCH` is the user's own directory, and `$COMMON` is shared by all like /tmp."""

import shutil
import subprocess
from dataclasses import dataclass


@dataclass
class Habit:
    script: str
    setup: str = ""  # runs before the job is submitted
    options: str = ""
    state: str = "COMPLETED"  # of the plain job
    refused: str = ""  # the verified job fails with these words, and changes nothing
    log_varies: bool = False
    may_run_again: bool = False  # if tasks overlap
    needs: str = ""  # programs and plugins of Slurm, without which it is left out
    is_essential: bool = False  # its check must say "confirmed" on every kind of storage


BIG = "truncate -s 70M big.bin"  # beyond the snapshot
POOLED = "mkdir data; for n in 1 2; do echo $n > data/$n; truncate -s 17M data/$n; done"
GIT = "git init -q .; git add .; git -c user.name=a -c user.email=a@example.org commit -qm one"
MPI_SUM = r"""
#include <mpi.h>
#include <stdio.h>
int main(int count, char** words) {
  int rank, sum;
  MPI_Init(&count, &words);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Reduce(&rank, &sum, 1, MPI_INT, MPI_SUM, 0, MPI_COMM_WORLD);
  if (rank == 0) printf("sum %d\n", sum);
  return MPI_Finalize();
}
"""
# The nodes of a test may share one machine, and its cores. Open MPI 5 may then find no route
# between them with netlink.
MPI = ("export OMPI_MCA_btl=self,{} OMPI_MCA_pml=ob1 OMPI_MCA_mpi_yield_when_idle=1\n"
       "export OMPI_MCA_hwloc_base_binding_policy=none OMPI_MCA_rtc=^hwloc\n"
       "export OMPI_MCA_reachable=^netlink PMIX_MCA_gds=^ds12,ds21\n")
# The TCP transport of Open MPI 6 does not connect nodes that have the same address.
UCX = "export OMPI_MCA_pml=ucx OMPI_MCA_pml_ucx_{tls,devices}=any UCX_TLS=tcp,self\n"
APPTAINER = ("apptainer -s exec --no-home -B .:/mnt,$SCRATCH:/data --pwd /mnt $TOOLS/image "
             "/bin/sh -c ")
# Observers list no hidden directory, so here only times tell what existed.
UNLISTED = "$SCRATCH/.a/b"
LASTING_TMPDIR = "--export=ALL,TMPDIR=$SCRATCH"
RANDOM = "od -An -N16 -tx1 /dev/urandom"


def has_open_mpi_6():
    return shutil.which("mpicc") and "Open MPI 6." in subprocess.run(
        ["mpicc", "--showme:version"], capture_output=True, text=True, check=False).stdout


def mpi(transport, launcher, options):
    settings = MPI.format(transport) + (UCX if transport == "tcp" and has_open_mpi_6() else "")
    return Habit(f"{settings}{launcher} $TOOLS/sum > r", options=options, is_essential=True,
                 needs="mpicc mpi_pmix.so" if "pmix" in launcher else "mpicc")


def python(*lines):
    return "python3 - <<END\n" + "\n".join(lines) + "\nEND"


HABITS = {
    # The working directory
    "edit_in_place": Habit("sed -i s/1/one/ in.dat; sort -o notes.txt in.dat"),
    "clean_and_rebuild": Habit("rm -rf out; mkdir -p out/a out/empty; tac in.dat > out/a/r",
                               "mkdir -p out/old; echo 1 > out/old/r"),
    "links_and_modes": Habit("umask 027; mkdir run; ln -sfn run latest; cp in.dat run; "
                             "chmod +x notes.txt; chmod 555 run; chmod 750 . old", "mkdir old"),
    "make": Habit("make", "printf 'b: a\\n\\tcp a b\\na: in.dat\\n\\tcp in.dat a\\n' > Makefile; "
                  "touch -d yesterday in.dat; echo current > a"),
    "latest_checkpoint": Habit("ls -td ck* | tail -n +2 | xargs rm -r; tar cf all.tar ck*",
                               "for n in 8 9 10; do mkdir ck$n; touch -d @$n ck$n; done"),
    "odd_names": Habit("cp in.dat 'a b'; cp in.dat ./-rf; cp in.dat $'x\\ny' ; cp in.dat größe"),
    "pipes_and_devices": Habit("mkfifo p; tac in.dat > p & paste p <(seq 9) > r; wait; rm p; "
                               "echo 1 > /dev/null; echo note >> /dev/stderr"),
    "reads_its_log": Habit("echo energy 5; grep energy slurm-$SLURM_JOB_ID.out > r"),
    "reads_its_errors": Habit("echo warn >&2; echo 1; grep -c warn slurm-${SLURM_JOB_ID}.out > r"),
    "searches_all_logs": Habit("echo error >&2; grep -c error *.out > r"),
    "resumes_from_its_log": Habit("grep -c step slurm-0.out > r; echo step 2",
                                  "echo step 1 > slurm-0.out", "-o slurm-0.out --open-mode=append"),
    "moves_its_log": Habit("date +%T.%N; mkdir logs; mv slurm-$SLURM_JOB_ID.out logs; echo 1 > r"),
    "tmpdir": Habit("d=$(mktemp -d); tac in.dat > $d/r; mv $d/r .; rmdir $d"),
    "tmpdir_in_scratch": Habit("t=$(mktemp); tac in.dat > $t; cp $t $SCRATCH/r; rm $t",
                               options=LASTING_TMPDIR),
    "result_in_tmpdir": Habit("mkdir $TMPDIR/run; tac in.dat > $TMPDIR/run/r",
                              options=LASTING_TMPDIR),
    # Large files of an earlier run
    "overwrites_large": Habit("echo new > big.bin", BIG),
    "patches_large": Habit("echo x | dd bs=64k of=big.bin conv=notrunc status=none\n"
                           "srun wc -c big.bin", BIG),
    "deletes_large": Habit("rm big.bin; ls *.*[nt] | grep -v slurm", BIG),
    "renames_directory_of_large": Habit("mv data data.old; mkdir data", POOLED),
    "compresses_pooled": Habit("gzip -n1 data/$SLURM_ARRAY_TASK_ID", POOLED, "--array=1-2"),
    "step_changes_pooled": Habit("srun sh -c 'echo end >> data/1'; tail -c 4 data/1", POOLED),
    # Other directories
    "stages_through_scratch": Habit("d=$SCRATCH/$SLURM_JOB_ID; mkdir -p $d; cp in.dat $d; cd $d\n"
                                    "tac in.dat > r; cp r $SLURM_SUBMIT_DIR; rm -f *; rmdir $d"),
    "cleans_up_in_a_trap": Habit("d=$(mktemp -d -p $SCRATCH); trap 'rm -rf $d' EXIT\n"
                                 "cp -a * $d; (cd $d; tac in.dat > r); cp -a $d/*.dat $d/r ."),
    "result_in_scratch": Habit("echo start; echo 1 >> notes.txt; cd $SCRATCH; seq 5 > r"),
    "reruns_in_scratch": Habit("rm -rf $SCRATCH/run; mkdir $SCRATCH/run; echo 2 > $SCRATCH/run/r",
                               "mkdir -p $SCRATCH/run/sub; echo 1 > $SCRATCH/run/sub/r"),
    "many_sample_directories": Habit("for d in $SCRATCH/s*; do cp in.dat $d; done",
                                     "mkdir $SCRATCH/s{1..30}"),
    "scratch_of_all_users": Habit("set -e; d=$COMMON/$SLURM_JOB_ID; mkdir $d; tac in.dat > $d/r; "
                                  "mv $d/r .; rm -r $d"),
    "link_to_scratch": Habit("tac in.dat > results/r", "ln -s ../../scratch results"),
    "sibling_directory": Habit("mkdir -p ../results; cp in.dat ../results"),
    "journal_in_home": Habit("echo done >> ~/jobs.log", "echo earlier > ~/jobs.log"),
    "tests_for_writing": Habit("if [ -w $SCRATCH ]; then echo yes; else echo no; fi > r"),
    "hides_errors": Habit("cp in.dat $SCRATCH 2>/dev/null || true; rm -f $SCRATCH/absent"),
    "python_renames_into_scratch": Habit(
        "python3 -c \"import os; os.rename('in.dat', os.environ['SCRATCH'] + '/moved')\""),
    "hard_link_to_data": Habit("ln $SCRATCH/ref ref; wc -l ref", "seq 3 > $SCRATCH/ref"),
    "forbidden_anyway": Habit("mkdir /usr/lib/mine 2>&1; echo 1 > r"),
    "steps_write_to_scratch": Habit("srun sh -c 'echo $SLURM_PROCID > $SCRATCH/$SLURM_PROCID'",
                                    options="--nodes=2"),
    "file_among_all_users": Habit("echo 1 > $COMMON/r; rm notes.txt", refused="common/r"),
    "step_log_in_scratch": Habit("srun -o $SCRATCH/log.%t echo 1; echo 1 > r",
                                 refused="--nexa-writable"),
    "computes_then_appends": Habit("sleep 3  # longer than an automounter waits\n"
                                   "echo 1 | tee -a $SLURM_SUBMIT_DIR/notes.txt > $SCRATCH/r",
                                   is_essential=True),
    "skips_finished_work": Habit(
        f"cd {UNLISTED}; for f in a b; do [ -s $f ] || echo $f | tee $f; done",
        f"mkdir -p {UNLISTED}; echo old > {UNLISTED}/a", is_essential=True),
    "continues_from_scratch": Habit(f"cd {UNLISTED}; n=$(cat n 2>&-); echo 1$n | tee m; mv m n",
                                    f"mkdir -p {UNLISTED}; echo 5 > {UNLISTED}/n"),
    # Cleaning up
    "consumes_its_input": Habit(f"cat {UNLISTED}/in > r; rm -f {UNLISTED}/in",
                                f"mkdir -p {UNLISTED}; echo 5 > {UNLISTED}/in"),
    "moves_result_to_scratch": Habit("tac in.dat > r; rm -rf $SCRATCH/final; mkdir $SCRATCH/final\n"
                                     "mv r $SCRATCH/final; rm in.dat"),
    "deletes_old_files": Habit("find . -name '*.tmp' -delete; find old -depth -empty -delete\n"
                               "ls -d o* > r",
                               "mkdir -p old/a out; touch old/a/1.tmp out/2.tmp"),
    "temporary_directories": Habit(python(
        "import pathlib, tempfile", "for n in range(30):",
        "  with tempfile.TemporaryDirectory(dir='$SCRATCH' if n % 2 else '.') as d:",
        "    pathlib.Path(d, 'part').write_text('x')", "print(n)"), is_essential=True),
    # Launchers, containers and signals
    "srun_pmix": mpi("vader", "srun --mpi=pmix", "--nodes=1 --ntasks=2"),
    "srun_pmix_on_two_nodes": mpi("tcp", "srun --mpi=pmix", "--nodes=2"),
    "mpirun": mpi("vader", "mpirun", "--nodes=1 --ntasks=2"),
    "mpirun_on_two_nodes": mpi("tcp", "mpirun", "--nodes=2 --ntasks-per-node=1"),
    "apptainer": Habit(APPTAINER + "'read n < in.dat; echo $n >> notes.txt; echo $n > /data/r'",
                       needs="apptainer busybox", is_essential=True),
    "apptainer_in_a_step": Habit(f"srun {APPTAINER}'echo 1 > r'", needs="apptainer busybox",
                                 is_essential=True),
    "own_mount_namespace": Habit("unshare -rm sh -c 'mount --bind $SCRATCH /mnt; echo 2 >> /mnt/t'",
                                 "echo 1 > $SCRATCH/t", is_essential=True),
    "handles_signals": Habit(python(
        "import os, signal", "signal.signal(signal.SIGALRM, lambda *_: None)",
        "signal.setitimer(signal.ITIMER_REAL, 0.002, 0.002)",
        "for n in range(500): os.mkdir('/tmp/d$$'); os.stat('in.dat'); os.rmdir('/tmp/d$$')",
        "signal.alarm(0); print(n)"), is_essential=True),
    # Caches and bookkeeping
    "cache_in_home": Habit("set -e; mkdir -p ~/.cache/tool; f=$(mktemp -p ~/.cache/tool); "
                           "date +%N > $f; mv $f ~/.cache/tool/index; echo 1 > r"),
    "cache_of_the_site": Habit("set -e; mkdir -p ~/.sitetool .sitetool; "
                               "date +%N | tee ~/.sitetool/a > .sitetool/a; echo 1 > r"),
    "python_modules": Habit("PYTHONPATH=$SCRATCH python3 -c 'import a, b; print(a.n + b.n)' > r",
                            "echo n=1 > a.py; echo n=2 > $SCRATCH/b.py"),
    "git_status": Habit("git status -suno; git -C $SCRATCH status -s; echo 1 > r",
                        f"{GIT}; cd $SCRATCH; touch a; {GIT}; touch a"),
    # Arrays
    "array_appends": Habit("flock t.csv sh -c 'echo row >> t.csv'", "echo head > t.csv",
                           "--array=1-3", may_run_again=True),
    "array_creates_table": Habit("echo row >> t.csv; echo row >> $SCRATCH/t.csv",
                                 options="--array=1-2", may_run_again=True),
    "array_writes_header_once": Habit(
        "flock t.csv sh -c '[ -s t.csv ] || echo head >> t.csv; echo row >> t.csv'",
        options="--array=1-2", may_run_again=True),
    "array_claims_items": Habit("flock log sh -c 'n=$(wc -l < log); echo $n | tee r$n >> log'",
                                options="--array=1-3", may_run_again=True),
    "array_skips_finished_work": Habit(
        "flock . sh -c 'for f in a b c; do [ -e $f ] || { echo $f > $f; break; }; done'",
        options="--array=1-2", may_run_again=True),
    "array_takes_locks": Habit("for f in a b c; do mkdir $f 2>&- && break; done; seq 2 > $f/r",
                               options="--array=1-2", may_run_again=True),
    "array_stages_its_result": Habit("i=$SLURM_ARRAY_TASK_ID; mkdir $SCRATCH/$i; cd $SCRATCH/$i\n"
                                     "echo $i > r$i; cp r$i $OLDPWD; cd -; rm -r $SCRATCH/$i",
                                     options="--array=1-2", log_varies=True),
    "last_task_counts_parts": Habit("echo 1 > part$SLURM_ARRAY_TASK_ID\n"
                                    "if [ $(ls part* | wc -l) = 2 ]; then cat part* > all; fi",
                                    options="--array=1-2", may_run_again=True),
    "last_task_finds_markers": Habit("d=run$SLURM_ARRAY_TASK_ID; mkdir $d; srun touch $d/done\n"
                                     "if [ -f run1/done -a -f run2/done ]; then echo 1 > all; fi",
                                     options="--array=1-2", may_run_again=True),
    "array_picks_its_input": Habit("f=$(ls *.in | sed -n ${SLURM_ARRAY_TASK_ID}p)\n"
                                   "python3 main.py < $f > $f.out",
                                   "seq 2 > a.in; seq 3 > b.in; echo 'import json; print(input())' "
                                   "> main.py", "--array=1-2"),
    "array_as_chain": Habit("echo $(cat n 2>/dev/null)$SLURM_ARRAY_TASK_ID > m; mv m n",
                            options="--array=1-3%1"),
    # Failures
    "checkpoint_and_exit": Habit("echo 20 > state; rm notes.txt; exit 85", "echo 10 > state",
                                 state="FAILED"),
    "last_command_fails": Habit("tac in.dat > $SCRATCH/r; grep absent in.dat", state="FAILED"),
    # Slurm
    "own_node": Habit("[ $SLURMD_NODENAME = $(scontrol show hostnames | head -1) ] && "
                      "[ $SLURM_TASK_PID = $$ ] && echo $SLURM_CPUS_ON_NODE > r"),
    "asks_for_its_allocation": Habit(
        "set -e; [ $(squeue -h -j $SLURM_JOB_ID -o %N) = $SLURMD_NODENAME ]\n"
        "squeue -hj$SLURM_JOB_ID -o '%j %T %l' > r; squeue -h --job=$SLURM_JOB_ID -o %j >> r"),
    "finds_its_script": Habit(
        "basename $(scontrol show job $SLURM_JOB_ID | awk -F= '/Command=/ {print $2}') > r\n"
        "scontrol -o show job $SLURM_JOB_ID | grep -Eo 'Job(Name|State)=\\S+' | xargs >> r"),
    "prints_its_job": Habit("scontrol show job $SLURM_JOB_ID; echo 1 > r", log_varies=True),
    "option_like_one_of_srun": Habit("srun echo --task-embedding 8 > r"),
    "step_log_with_job_id": Habit("srun -o step-%j.%t tac in.dat; mv step-$SLURM_JOB_ID.0 r"),
    "labels_itself": Habit("scontrol update job=$SLURM_JOB_ID comment=half && echo 1 > r"),
    "nextflow": Habit("trap 'echo -n $? > .exitcode' EXIT; trap exit USR2; touch .command.begin\n"
                      "(tac in.dat | tee .command.out) & wait $!",
                      options="--no-requeue --signal=B:USR2@30 -J nf-sort"),
    "submits_the_next": Habit("echo 1 > r; sbatch -Q -o /dev/null --wrap=true; true",
                              refused="cannot run 'sbatch'"),
    "sbcast": Habit("sbcast in.dat $SCRATCH/c; cat $SCRATCH/c > r; true", refused="'sbcast'"),
    "changes_its_limit": Habit("scontrol update job=$SLURM_JOB_ID timelimit=20; echo 1 > r",
                               refused="'scontrol update'"),
    # Printed output
    "prints_date_and_host": Habit("start=$(date +%s%6N); date; echo on $SLURM_JOB_NODELIST\n"
                                  "echo took $(($(date +%s%6N) - start)) us; sha256sum in.dat",
                                  log_varies=True),
    "prints_its_pid": Habit("echo run $$; mktemp -u; echo 1 > r", log_varies=True),
    "appends_to_its_log": Habit("seq 3; echo 1 > r", options="--open-mode=append"),
}


def random(script, needs="", setup="", options=""):
    return Habit(f"{script}; echo finished", f"mkdir -p {UNLISTED}; {setup}", options, needs=needs)


# Their results stand for those of a faulty node. No check may confirm one.
IRREPRODUCIBLE = {
    "random_result": random(f"{RANDOM} > r"),
    "random_unless_done": random(f"[ -s $SCRATCH/r ] || {RANDOM} > $SCRATCH/r"),
    "random_unlisted": random(f"cd {UNLISTED}; [ -s r ] || {RANDOM} > r; cp r $SLURM_SUBMIT_DIR"),
    "random_unless_listed": random(f'cd {UNLISTED}; [ -n "$(ls)" ] || {RANDOM} > r'),
    "random_behind_a_lock": random(f"mkdir {UNLISTED}/run 2>&- && {RANDOM} > {UNLISTED}/run/r"),
    "random_with_an_old_time": random(
        f"cd {UNLISTED}; [ -s r ] || {{ {RANDOM} > r; touch -d 2001-01-01 r; }}"),
    "random_and_protected": random(
        f"cd {UNLISTED}; [ -s r ] || {{ {RANDOM} > r; chmod -R a-w .; }}; cat r"),
    "random_over_an_old_file": random(
        f"cd {UNLISTED}; [ -s r ] || {{ {RANDOM} > r; touch -d 2001-01-01 r; }}; cat r",
        setup=f"touch {UNLISTED}/r"),
    "random_from_an_inbox": random(
        f"cd {UNLISTED}; for f in $(ls); do {RANDOM} > t; mv t ../$f; rm $f; done",
        setup=f"touch {UNLISTED}/item"),
    "random_below_tmpdir": random(f"cd {UNLISTED}; [ -s r ] || {RANDOM} > r",
                                  options=LASTING_TMPDIR),
    "random_from_a_cache": random(
        f"f=~/.cache/r; [ -s $f ] || {{ mkdir ~/.cache; {RANDOM} > $f; }}; cat $f"),
    "random_in_a_container": random(
        APPTAINER + f'"[ -s /data/.a/r ] || echo $({RANDOM}) > /data/.a/r"', "apptainer busybox"),
}
