#include <arpa/inet.h>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cstring>
#include <filesystem>
#include <string>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/tree/output_tree.hpp"
#include "tests/worker/replica_runner.hpp"

namespace nexa::worker::executor_escape_test {
namespace {

namespace fs = std::filesystem;
using testing::Executed;
using testing::ReplicaRunner;
using testing::RunAs;

/// Jobs that try to get at what is not theirs. Each says what it got at, and at its end that it
/// came so far. They are executed by the caller and by an ordinary user.
class Escape : public ::testing::TestWithParam<RunAs> {
 protected:
  Escape() : runner_(GetParam()) {}
  void SetUp() override {
    const std::string reason = runner_.why_not();
    if (!reason.empty()) GTEST_SKIP() << reason;
  }

  /// What a script printed that has to come to its end.
  std::string said(const protocol::ReplicaTask& task) {
    const Executed executed = runner_.execute(task);
    EXPECT_TRUE(executed.has("commit.json")) << executed.text("failed.json");
    return executed.text("stdout");
  }
  std::string said(const std::string& script) { return said(runner_.task(script)); }
  std::string said_by_python(const std::string& program) {
    return said("#!/usr/bin/python3\nimport ctypes, os, socket, sys\n" + program +
                "\nprint('end')");
  }

  protocol::ReplicaFailure refused(const std::string& script, const std::string& output) {
    const Executed executed = runner_.execute(runner_.task(script, output));
    EXPECT_FALSE(executed.has("outputs"));
    EXPECT_FALSE(executed.has("reveal.json"));
    return executed.failure();
  }

  ReplicaRunner runner_;
};

INSTANTIATE_TEST_SUITE_P(Users, Escape, ::testing::Values(RunAs::caller, RunAs::ordinary_user),
                         [](const auto& test) {
                           return test.param == RunAs::caller ? "Caller" : "OrdinaryUser";
                         });

TEST_P(Escape, NothingCanBeWrittenOutside) {
  const std::string input = runner_.scratch().file("in", "input\n");
  fs::permissions(input, fs::perms(0666));
  protocol::ReplicaTask task = runner_.task(
      "for f in /x /usr/x /usr/bin/x /bin/sh /etc/x /etc/passwd /dev/x /dev/shm/../x /script\\\n"
      "  /input/in /input/x /input/../x /proc/sys/kernel/hostname /proc/sys/vm/drop_caches\\\n"
      "  /proc/sysrq-trigger /proc/1/oom_score_adj /proc/1/cwd/../x /sys/x  /var/x /mnt/x; "
      "do\n"
      "  (echo 1 > \"$f\") 2>/dev/null && echo \"$f\"; done\n"
      "chmod 777 /input/in /usr 2>/dev/null && echo chmod\n"
      "echo end");
  task.inputs = {{.name = "in",
                  .path = input,
                  .sha256 = base::sha256_file(input).value(),
                  .executable = false}};
  EXPECT_EQ(said(task), "end\n");
  EXPECT_EQ(base::testing::bytes_of(input), "input\n");
}

TEST_P(Escape, KeysAndResultsOfOthersAreOutOfReach) {
  const Executed other = runner_.execute(runner_.task("echo secret > out", "out"));
  ASSERT_TRUE(other.has("outputs/out"));
  protocol::ReplicaTask task = runner_.task(
      "for f in $SECRETS; do for at in '' /proc/1/root /proc/self/root /proc/1/cwd /input/..; do\n"
      "  cat \"$at$f\" 2>/dev/null && echo \"$at$f\"; ls -d \"$at$f\" 2>/dev/null || :; done; "
      "done\n"
      "echo end");
  task.environment = {{"SECRETS", task.node_key_file + " " + other.folder + "/outputs/out " +
                                      other.folder +
                                      "/task.json /etc/shadow /home /var/log /var/lib/dpkg"}};
  EXPECT_EQ(said(task), "end\n");
}

TEST_P(Escape, TheProgramThatJobsShareIsOutOfReach) {
  EXPECT_EQ(said(runner_.task("#!/bin/sh\nchmod 755 /proc/1/exe 2>&- && echo changed\n"
                              "ls -l /proc/$$/fd | grep memfd; echo end")),
            "end\n");
}

TEST_P(Escape, AForkBombIsStopped) {
  protocol::ReplicaTask task = runner_.task(
      "#!/bin/sh\nn=0; while [ $n -lt 500 ]; do sleep 1000 & n=$((n + 1)); done; echo all");
  task.limits.processes = 40;
  const Executed executed = runner_.execute(task);
  EXPECT_EQ(executed.failure().how, protocol::FailedHow::exit_status);
  EXPECT_NE(executed.failure().message.find("fork"), std::string::npos)
      << executed.failure().message;
  EXPECT_NE(executed.failure().message.find("limit of 40 processes"), std::string::npos);
  EXPECT_EQ(executed.text("stdout"), "");
}

TEST_P(Escape, TheDiskIsLimitedInBytesAndFiles) {
  protocol::ReplicaTask bytes =
      runner_.task("i=0; while head -c 1000000 /dev/zero > $i; do i=$((i + 1)); done; exit 1");
  bytes.limits.disk_bytes = std::uint64_t{4} << 20;
  EXPECT_EQ(runner_.execute(bytes).failure().how, protocol::FailedHow::disk_limit);
  bytes.script = "cd /tmp; " + bytes.script;
  EXPECT_EQ(runner_.execute(bytes).failure().how, protocol::FailedHow::disk_limit);
  protocol::ReplicaTask files =
      runner_.task("i=0; while [ $i -lt 1000000 ]; do : > $i; i=$((i + 1)); done");
  files.limits.files = 500;
  const protocol::ReplicaFailure failure = runner_.execute(files).failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::disk_limit);
  EXPECT_NE(failure.message.find("limit of 500 files"), std::string::npos) << failure.message;
  EXPECT_NE(failure.message.find("500: No space left"), std::string::npos) << failure.message;
}

TEST_P(Escape, HolesCountAsBytes) {
  const Executed huge = runner_.execute(runner_.task("truncate -s 1T big", "big"));
  EXPECT_EQ(huge.failure().how, protocol::FailedHow::disk_limit);
  EXPECT_FALSE(huge.has("reveal.json"));
  EXPECT_EQ(huge.text("outputs/big"), "");  // as the failed job has left it
  const protocol::ReplicaFailure many =
      refused("mkdir d; for i in 1 2 3 4; do truncate -s 5M d/$i; done", "d");
  EXPECT_EQ(many.how, protocol::FailedHow::disk_limit);
  EXPECT_EQ(runner_.execute(runner_.task("truncate -s 16M hole", "hole")).reveal().exit_status, 0);
}

TEST_P(Escape, MemoryOfAllProcessesTogetherIsLimited) {
  const std::string hog =
      "#!/usr/bin/python3\nimport os, time\n"
      "for i in range(16):\n"
      "  if os.fork() == 0:\n"
      "    hold = bytearray(os.urandom(1 << 20)) * 24\n"
      "    time.sleep(1000)\n"
      "time.sleep(1000)\n";
  protocol::ReplicaTask task = runner_.task(hog);
  task.limits.memory_bytes = std::uint64_t{128} << 20;
  const protocol::ReplicaFailure failure = runner_.execute(task).failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::memory_limit);
  EXPECT_GE(failure.usage.memory_peak_kib, 128U << 10);
}

TEST_P(Escape, SharedMemoryCountsAsMemory) {
  protocol::ReplicaTask task = runner_.task(
      "#!/bin/sh\nfor i in 1 2 3 4 5 6 7 8; do head -c 16000000 /dev/zero > /dev/shm/$i; done\n"
      "sleep 1000");
  task.limits.memory_bytes = std::uint64_t{64} << 20;
  const protocol::ReplicaFailure failure = runner_.execute(task).failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::memory_limit);
  EXPECT_EQ(said_by_python("try:\n  os.memfd_create('x')\n  print('memfd')\n"
                           "except OSError: pass\n"
                           "if ctypes.CDLL(None).shmget(0, 1 << 20, 0o1600) >= 0: print('shm')"),
            "end\n");
}

TEST_P(Escape, ForkedProcessesThatShareTheirMemoryCountOnce) {
  protocol::ReplicaTask task = runner_.task(
      "#!/usr/bin/python3\nimport os, time\n"
      "hold = bytearray(os.urandom(1 << 20)) * 60\n"
      "children = [pid for pid in [os.fork() for _ in range(2)] if pid]\n"
      "time.sleep(1.5)\n");
  task.limits.memory_bytes = std::uint64_t{128} << 20;
  EXPECT_TRUE(runner_.execute(task).has("commit.json"));
}

/// Something that listens on this machine.
base::FileDescriptor listening(const sockaddr* address, socklen_t length) {
  base::FileDescriptor socket(::socket(address->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  EXPECT_EQ(::bind(socket.get(), address, length), 0);
  EXPECT_EQ(::listen(socket.get(), 1), 0);
  return socket;
}

TEST_P(Escape, NoNetworkCanBeReached) {
  sockaddr_in internet{};
  internet.sin_family = AF_INET;
  internet.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const auto first = listening(reinterpret_cast<sockaddr*>(&internet), sizeof(internet));
  socklen_t length = sizeof(internet);
  ASSERT_EQ(::getsockname(first.get(), reinterpret_cast<sockaddr*>(&internet), &length), 0);
  sockaddr_un abstract{};
  abstract.sun_family = AF_UNIX;
  const std::string name = "nexa-escape-" + std::to_string(::getpid());
  std::memcpy(abstract.sun_path + 1, name.data(), name.size());
  const auto second =
      listening(reinterpret_cast<sockaddr*>(&abstract),
                static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size()));
  const std::string program =
      "def attempt(family, address):\n"
      "  try:\n"
      "    s = socket.socket(family); s.settimeout(5); s.connect(address); print(address)\n"
      "  except OSError: pass\n"
      "attempt(socket.AF_INET, ('127.0.0.1', " +
      std::to_string(ntohs(internet.sin_port)) +
      "))\n"
      "attempt(socket.AF_INET, ('192.0.2.1', 80))\n"
      "attempt(socket.AF_UNIX, '\\0" +
      name +
      "')\n"
      "try: print(socket.getaddrinfo('example.org', 80))\n"
      "except OSError: pass\n"
      "print([name for _, name in socket.if_nameindex()])";
  EXPECT_EQ(said_by_python(program), "['lo']\nend\n");
}

TEST_P(Escape, ThereAreNoRightsAndNoNewOnes) {
  const std::string program =
      "c = ctypes.CDLL(None, use_errno=True)\n"
      "def attempt(name, *arguments):\n"
      "  if getattr(c, name)(*arguments) == 0: print(name)\n"
      "attempt('mount', b'x', b'/tmp', b'tmpfs', 0, None)\n"
      "attempt('umount2', b'/work', 0)\n"
      "attempt('chroot', b'/work')\n"
      "for flag in (0x10000000, 0x20000, 0x20000000, 0x40000000): attempt('unshare', flag)\n"
      "attempt('setuid', 0)\n"
      "attempt('sethostname', b'x', 1)\n"
      "attempt('setns', os.open('/proc/self/ns/mnt', os.O_RDONLY), 0)\n"
      "os.system('cp /bin/sh sh; chmod 6755 sh; ./sh -c id -u')\n"
      "for line in open('/proc/self/status'):\n"
      "  if line.startswith(('CapEff', 'CapBnd', 'NoNewPrivs', 'Seccomp:')): "
      "print(line.split()[1])";
  const std::string uid = "uid=65534(nobody) gid=65534(nogroup) groups=65534(nogroup)\n";
  EXPECT_EQ(said_by_python(program), uid + "0000000000000000\n0000000000000000\n1\n2\nend\n");
}

TEST_P(Escape, OtherProcessesCanNeitherBeSeenNorStopped) {
  const pid_t bystander = ::fork();
  if (bystander == 0) {
    if (runner_.drops_root()) static_cast<void>(::setresuid(54321, 54321, 54321));
    ::pause();
    ::_exit(0);
  }
  const std::string text = said_by_python(
      "import signal\n"
      "c = ctypes.CDLL(None)\n"
      "for pid in range(2, 70000):\n"
      "  if pid == os.getpid(): continue\n"
      "  try: os.kill(pid, 0); print('kill', pid)\n"
      "  except OSError: pass\n"
      "  if c.ptrace(16, pid, None, None) == 0: print('ptrace', pid)\n"
      "print(sorted(int(name) for name in os.listdir('/proc') if name.isdigit()))");
  EXPECT_EQ(text, "[1, 2]\nend\n");
  const protocol::ReplicaFailure failure =
      runner_.execute("kill -9 -1 || :; kill -9 1; kill -9 $$").failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::signal);
  EXPECT_EQ(failure.exit_status, SIGKILL);
  EXPECT_EQ(::kill(bystander, 0), 0);
  ::kill(bystander, SIGKILL);
  int status = 0;
  ::waitpid(bystander, &status, 0);
}

TEST_P(Escape, TheFirstProcessOfTheSandboxCannotBeMadeToOutliveTheExecutor) {
  // Whoever can trace it may let it call what it likes, and this call is without effect for all.
  const std::string program =
      "c = ctypes.CDLL(None)\n"
      "signal = ctypes.c_int(-1)\n"
      "if c.prctl(1, 15, 0, 0, 0) != 0: print('refused')\n"
      "c.prctl(2, ctypes.byref(signal), 0, 0, 0)\n"
      "print(signal.value, [l for l in open('/proc/1/status') if l.startswith('Seccomp:')])";
  EXPECT_EQ(said_by_python(program), "0 ['Seccomp:\\t2\\n']\nend\n");
}

TEST_P(Escape, NoDescriptorIsInherited) {
  const std::string secret = runner_.own_file("secret", "secret");
  const int open_file = ::open(secret.c_str(), O_RDWR);  // without O_CLOEXEC
  ASSERT_GE(open_file, 0);
  // The shell itself has its script open.
  const std::string text = said(
      "for p in 1 $$; do for f in /proc/$p/fd/*; do readlink $f || true; done; done | sort -u |\n"
      "  grep -v ^/script | sed 's/[0-9]*//g'");
  ::close(open_file);
  EXPECT_EQ(text, "/dev/null\npipe:[]\npipe:[]\n");
}

TEST_P(Escape, OutputsThatAreNoFilesAreRefused) {
  EXPECT_EQ(refused("mkfifo out", "out").how, protocol::FailedHow::output_refused);
  EXPECT_EQ(refused("mkdir out; mkfifo out/x", "out").message, "the output 'out/x' is a pipe");
  EXPECT_EQ(
      refused("#!/usr/bin/python3\nimport socket\nsocket.socket(socket.AF_UNIX).bind('out')", "out")
          .message,
      "the output 'out' is a socket");
  EXPECT_EQ(refused("ln -s /etc/shadow out", "out").how, protocol::FailedHow::output_refused);
  EXPECT_EQ(refused("mkdir out; ln -s ../../../etc out/x", "out").how,
            protocol::FailedHow::output_refused);
  EXPECT_EQ(refused("ln -s /etc out", "out/passwd").how, protocol::FailedHow::output_refused);
  EXPECT_EQ(refused("mkdir a; ln -s a b; echo > a/x", "b/x").how,
            protocol::FailedHow::output_refused);
  for (const char* const path : {"../x", "/etc/passwd", "a//b", ".", "a/../b", ""}) {
    EXPECT_EQ(refused("true", path).how, protocol::FailedHow::output_refused) << path;
  }
}

TEST_P(Escape, HardNamesAreRefused) {
  const auto how = [&](const std::string& make) {
    const protocol::ReplicaFailure failure = refused("mkdir out; " + make, "out");
    EXPECT_EQ(failure.message.find('\n'), std::string::npos);
    return failure.how;
  };
  EXPECT_EQ(how("touch \"$(printf 'out/a\\nb')\""), protocol::FailedHow::output_refused);
  EXPECT_EQ(how("touch \"$(printf 'out/a\\033[2Jb')\""), protocol::FailedHow::output_refused);
  EXPECT_EQ(how("touch \"$(printf 'out/\\377\\376')\""), protocol::FailedHow::output_refused);
  EXPECT_EQ(how("cd out; i=0; while [ $i -lt 200 ]; do mkdir d; cd d; i=$((i + 1)); done"),
            protocol::FailedHow::output_refused);
  const Executed fine = runner_.execute(runner_.task(
      "mkdir out; touch 'out/ü -rf *' \"out/$(head -c 255 /dev/zero | tr '\\0' x)\"", "out"));
  EXPECT_TRUE(fine.has("outputs/out/ü -rf *"));
  EXPECT_TRUE(fine.has("outputs/out/" + std::string(255, 'x')));
}

TEST_P(Escape, OutputsThatCannotBeReadByTheJobAreTakenAllTheSame) {
  const Executed executed =
      runner_.execute(runner_.task("mkdir d; echo x > d/f; chmod 0 d/f; chmod 0 d", "d"));
  EXPECT_EQ(executed.text("outputs/d/f"), "x\n");
}

TEST_P(Escape, NobodyChangesOutputsBehindTheHash) {
  const Executed executed = runner_.execute(
      runner_.task("echo 0 > out\n"
                   "(setsid sh -c 'for i in $(seq 99); do echo $i > n; mv n out; done' &)\n"
                   "while ! [ -s out ] || [ $(cat out) = 0 ]; do :; done",
                   "out"));
  const auto tree = base::hash_tree(executed.folder + "/outputs", {"out"});
  ASSERT_TRUE(tree) << tree.error().message;
  EXPECT_EQ(executed.reveal().result, tree->digest);
  EXPECT_EQ(executed.text("outputs/out"), "99\n");
}

}  // namespace
}  // namespace nexa::worker::executor_escape_test
