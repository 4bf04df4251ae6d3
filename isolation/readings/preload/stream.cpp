#include "isolation/readings/preload/stream.hpp"

#include <pthread.h>
#include <sys/mman.h>

#include <algorithm>
#include <atomic>
#include <cstring>

#include "isolation/readings/preload/interpose.hpp"
#include "isolation/readings/preload/process.hpp"

namespace nexa::isolation::readings {
namespace {

constexpr unsigned depths = 1U << 14U;

struct StreamTable : std::array<Stream, 1024> {
  std::array<std::uint32_t, depths> last_calls;  ///< of sampled streams, by key and depth
};

struct Thread {
  std::uint64_t key = 0;           ///< zero: it gets real readings
  StreamTable* streams = nullptr;  ///< mapped, since thread-local storage takes from small stacks
  std::array<std::uint64_t, 2> children{};
  bool is_reading = false;
};
thread_local Thread this_thread;

pthread_key_t table_key;
bool has_table_key = false;

void end_thread(void* /*table*/) {
  this_thread.key = 0;
  if (this_thread.streams != nullptr) ::munmap(this_thread.streams, sizeof(StreamTable));
  this_thread = {};
}

bool map_table() {
  const KeptErrno kept;
  void* const table = ::mmap(nullptr, sizeof(StreamTable), PROT_READ | PROT_WRITE,
                             MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (table == MAP_FAILED) return false;
  this_thread.streams = static_cast<StreamTable*>(table);
  if (has_table_key) ::pthread_setspecific(table_key, table);
  return true;
}

/// Libraries are loaded at random pages, so a caller is known by its offset and the code after it.
std::uint64_t identity_of(const void* caller) {
  constexpr std::size_t page = 4096;
  const std::size_t offset = reinterpret_cast<std::uintptr_t>(caller) % page;
  std::uint32_t code = 0;
  if (caller != nullptr && offset + sizeof code <= page) std::memcpy(&code, caller, sizeof code);
  return code * page + offset;
}

Stream* find_stream(const void* caller, std::uint64_t field) {
  constexpr std::size_t most_probes = 64;
  if (this_thread.streams == nullptr && !map_table()) return nullptr;
  const std::uint64_t key = hash_number(hash_number(this_thread.key, identity_of(caller)), field);
  StreamTable& table = *this_thread.streams;
  for (std::size_t probe = 0; probe < most_probes; ++probe) {
    Stream& stream = table[(key + probe) % table.size()];
    if (stream.key() == 0) {
      stream = Stream(key);
      stream.is_of_runtime = caller != nullptr && process.may_list_libraries &&
                             is_in_library(caller, {"libevent", "libpmi", "libopen-pal", "libuc",
                                                    "libopen-rte", "libfabric", "libslurm"});
    }
    if (stream.key() == key) return stream.is_of_runtime ? nullptr : &stream;
  }
  return nullptr;
}

}  // namespace

Stream::Stream(std::uint64_t key) : key_(key) {
  const auto found = std::ranges::lower_bound(process.places, key, {}, &StreamPlace::key);
  if (found == process.places.end() || found->key != key) return;
  begin_ = next_ = process.replayed + found->first;
  end_ = next_ + found->count;
}

void Stream::note_depth(const void* frame) {
  constexpr std::uint32_t most_skipped = 256;
  const auto place = static_cast<std::uint16_t>(reinterpret_cast<std::uintptr_t>(frame) / 16);
  if (call_ == 0) first_frame_ = place;
  depth_ = static_cast<std::uint16_t>(static_cast<std::uint16_t>(first_frame_ - place) % depths);
  if (step != 0) {
    constexpr std::uint16_t most_new_depths = 8192;
    const auto call = static_cast<std::uint32_t>(call_);
    std::uint32_t& previous = this_thread.streams->last_calls[(key_ + depth_) % depths];
    has_new_depth = call - previous > most_skipped && new_depths_ < most_new_depths;
    previous = call;
    if (!has_new_depth) return;
    ++new_depths_;
  }
  // The first reading at a new depth may lie behind, if the replay has made more calls.
  const Reading* at = next_;
  if (at != end_ && at->call == call_ && at->depth == depth_) return;
  while (has_new_depth && at != begin_ && at[-1].step != 0 && call_ - at[-1].call < most_skipped)
    --at;
  for (; at != end_ && at->call < call_ + most_skipped && (at->step == 0 || has_new_depth); ++at) {
    if (at->depth != depth_) continue;
    call_ = at->call;
    next_ = at;
    return;
  }
}

bool Stream::replay(std::int64_t& value) {
  if (next_ == end_ || next_->call > call_) return false;
  value = next_->value;
  step = next_->step;
  ++next_;
  return true;
}

void Stream::record(std::int64_t value) {
  constexpr std::uint32_t largest_chunk = 4096;
  constexpr std::size_t room = record_bytes - sizeof(RecordHeader);
  if (recorded_ >= room / sizeof(Reading) / 4) return;
  if (chunk_ == nullptr || chunk_->count >= chunk_->capacity) {
    const std::uint32_t capacity = std::min(recorded_ + 1, largest_chunk);
    const std::size_t bytes = sizeof(Chunk) + capacity * sizeof(Reading);
    const std::uint64_t at = __atomic_fetch_add(&process.record->used, bytes, __ATOMIC_RELAXED);
    if (at > room - bytes) {
      recorded_ = UINT32_MAX;
      return;
    }
    chunk_ = reinterpret_cast<Chunk*>(reinterpret_cast<char*>(process.record + 1) + at);
    *chunk_ = {key_, capacity, 0};
  }
  reinterpret_cast<Reading*>(chunk_ + 1)[chunk_->count] = {call_ % (1ULL << 40U), depth_ % depths,
                                                           step % 1024U, value};
  ++chunk_->count;
  ++recorded_;
}

CallerStream::CallerStream(const void* caller, std::uint64_t field) {
  if (this_thread.key == 0 || this_thread.is_reading) return;
  this_thread.is_reading = true;
  std::atomic_signal_fence(std::memory_order_seq_cst);
  stream_ = find_stream(caller, field);
  this_thread.is_reading = stream_ != nullptr;
}

CallerStream::~CallerStream() {
  if (stream_ == nullptr) return;
  stream_->advance();
  std::atomic_signal_fence(std::memory_order_seq_cst);
  this_thread.is_reading = false;
}

void begin_thread(std::uint64_t key) {
  if (!has_table_key) has_table_key = ::pthread_key_create(&table_key, end_thread) == 0;
  end_thread(nullptr);
  this_thread.key = key;
}

std::uint64_t next_child_key(Child kind) {
  const auto index = static_cast<std::size_t>(kind);
  return hash_number(~this_thread.key, 2 * this_thread.children[index]++ + index);
}

}  // namespace nexa::isolation::readings
