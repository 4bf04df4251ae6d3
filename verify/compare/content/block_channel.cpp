#include "verify/compare/content/block_channel.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <utility>

#include "base/crypto/sha256.hpp"

namespace nexa::verify::compare {
namespace {

constexpr std::size_t slot_count = 4;
constexpr std::size_t all_slot_bytes = slot_count * BlockWriter::block_bytes;
constexpr std::uint64_t reader_memory_bytes = std::uint64_t{512} << 20;

struct BlockMessage {
  BlockKind kind = BlockKind::end;
  NumberType type = NumberType::u8;
  std::uint32_t bytes = 0;
  std::array<char, 1024> part{};
};

void limit_reader(std::uint64_t file_bytes) {
  const base::FileDescriptor null_device(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) ::dup2(null_device.get(), stream);
  for (const int number : {SIGSEGV, SIGBUS, SIGABRT, SIGFPE, SIGXCPU}) ::signal(number, SIG_DFL);
  std::uint64_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  const rlim_t memory = pages * static_cast<rlim_t>(::sysconf(_SC_PAGESIZE)) + reader_memory_bytes;
  const rlim_t seconds = 10 + (file_bytes >> 21U);
  const rlimit most_memory{memory, memory};
  const rlimit most_time{seconds, seconds + 1};
  const rlimit no_core{0, 0};
  if (pages != 0) ::setrlimit(RLIMIT_AS, &most_memory);
  ::setrlimit(RLIMIT_CPU, &most_time);
  ::setrlimit(RLIMIT_CORE, &no_core);
}

}  // namespace

core::Error damaged_part(std::string part, std::string message) {
  return core::make_error(core::ErrorCode::corrupt, std::move(message), {},
                          {.file = std::move(part), .line = 0, .column = 0});
}

char* BlockWriter::buffer() {
  while (sent_ - released_ == slot_count) {
    char release = 0;
    const ssize_t count = ::recv(socket_, &release, 1, 0);
    if (count == 1) ++released_;
    if (count == 0 || (count < 0 && errno != EINTR)) ::_exit(0);  // the comparer has stopped
  }
  return slots_ + sent_ % slot_count * block_bytes;
}

void BlockWriter::send(BlockKind kind, const std::string& part, NumberType type,
                       std::size_t bytes) {
  BlockMessage message{.kind = kind, .type = type, .bytes = static_cast<std::uint32_t>(bytes)};
  const bool is_plain = part.size() < message.part.size() && part.find('\0') == std::string::npos;
  const std::string name = is_plain ? part : '/' + core::to_hex(base::sha256(part));
  std::copy(name.begin(), name.end(), message.part.begin());
  while (::send(socket_, &message, sizeof message, MSG_NOSIGNAL) < 0) {
    if (errno != EINTR) ::_exit(0);
  }
  ++sent_;
}

void BlockWriter::send_copy(BlockKind kind, const std::string& part, std::string_view data) {
  const std::string digest = data.size() > block_bytes ? core::to_hex(base::sha256(data)) : "";
  if (!digest.empty()) data = digest;
  std::copy(data.begin(), data.end(), buffer());
  send(kind, part, NumberType::u8, data.size());
}

void BlockWriter::section(const std::string& part, std::string_view description) {
  send_copy(BlockKind::section, part, description);
}

void BlockWriter::array(const std::string& part, std::string_view type, const Extent& size,
                        const Extent& block) {
  section(part, std::string(type) + (size.empty() ? "" : ' ' + coordinates_text(size)));
  Extent both = size;
  both.insert(both.end(), block.begin(), block.end());
  send_copy(BlockKind::shape, part,
            {reinterpret_cast<const char*>(both.data()), both.size() * sizeof(std::uint64_t)});
}

void BlockWriter::text(const std::string& part, std::string_view lines) {
  send_copy(BlockKind::text, part, lines);
}

void BlockWriter::numbers(const std::string& part, NumberType type, std::size_t count) {
  send(BlockKind::numbers, part, type, count * validator::compare::size_of(type));
}

void BlockWriter::finish(const core::Result<void>& outcome) {
  if (outcome) return send_copy(BlockKind::end, {}, {});
  send_copy(BlockKind::error, outcome.error().where.file, outcome.error().message);
}

core::Result<std::unique_ptr<ReaderProcess>> ReaderProcess::start(const ResultFile& file,
                                                                  const ContentReader& reader) {
  std::unique_ptr<ReaderProcess> process(new ReaderProcess());
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return base::system_error("start a reader for", file.path, errno);
  }
  process->socket_.reset(ends[0]);
  const base::FileDescriptor theirs(ends[1]);
  void* const slots =
      ::mmap(nullptr, all_slot_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (slots == MAP_FAILED) return base::system_error("start a reader for", file.path, errno);
  process->slots_ = static_cast<char*>(slots);
  auto child = base::run_in_child("a reader", [&] {
    process->socket_.reset(-1);
    limit_reader(file.size);
    BlockWriter writer(theirs.get(), process->slots_);
    writer.finish(reader(file, writer));
    // Closing the socket with unread releases would discard the blocks on their way.
    for (char release = 0; ::recv(theirs.get(), &release, 1, 0) > 0;) {
    }
    return 0;
  });
  if (!child) return child.error();
  process->child_.emplace(std::move(*child));
  return process;
}

ReaderProcess::~ReaderProcess() {
  if (child_) {
    ::kill(child_->number(), SIGKILL);
    child_->wait();
  }
  if (slots_ != nullptr) ::munmap(slots_, all_slot_bytes);
}

ContentBlock ReaderProcess::failure() {
  if (child_) {
    ::kill(child_->number(), SIGKILL);
    problem_ = child_->wait() == -SIGXCPU
                   ? "reading the file exceeded the time limit"
                   : "the file is damaged: its reader crashed or exceeded the memory limit";
    child_.reset();
  }
  return {.kind = BlockKind::error, .part = last_part_, .data = problem_};
}

ContentBlock ReaderProcess::next() {
  const char release = 0;
  if (received_ > 0) ::send(socket_.get(), &release, 1, MSG_NOSIGNAL);
  BlockMessage message;
  ssize_t count = 0;
  do {
    count = ::recv(socket_.get(), &message, sizeof message, 0);
  } while (count < 0 && errno == EINTR);
  if (count != sizeof message || message.bytes > BlockWriter::block_bytes ||
      message.kind > BlockKind::end || message.type > NumberType::bf16) {
    return failure();
  }
  message.part.back() = '\0';
  last_part_ = message.part.data();
  const char* const data = slots_ + received_++ % slot_count * BlockWriter::block_bytes;
  return {message.kind, message.type, last_part_, {data, message.bytes}};
}

}  // namespace nexa::verify::compare
