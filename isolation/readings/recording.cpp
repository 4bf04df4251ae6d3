#include "isolation/readings/recording.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <map>
#include <memory>

#include "base/os/posix_file.hpp"

namespace nexa::isolation {
extern const std::string_view readings_library;
}

namespace nexa::isolation::readings {
namespace {

template <class Plain>
std::string_view bytes_of_plain(const Plain& plain) {
  return {reinterpret_cast<const char*>(&plain), sizeof plain};
}

core::Result<void> create_sized(const std::string& path, std::string_view start, std::size_t size,
                                bool reserves = true) {
  const base::FileDescriptor file(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRWXU));
  const auto length = static_cast<off_t>(size);
  const bool is_made =
      file.is_open() && base::write_all(file.get(), start) &&
      ((reserves && ::fallocate(file.get(), 0, 0, length) == 0) ||
       ((!reserves || errno == EOPNOTSUPP) && ::ftruncate(file.get(), length) == 0));
  return is_made ? core::Result<void>() : base::system_error("write", path, errno);
}

std::string chunks_in(const std::string& path) {
  const base::FileDescriptor file(
      ::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  std::uint64_t used = 0;
  if (::pread(file.get(), &used, sizeof used, offsetof(RecordHeader, used)) < 0) return {};
  std::string chunks(std::min(used, record_bytes), '\0');
  chunks.resize(static_cast<std::size_t>(std::max<ssize_t>(
      ::pread(file.get(), chunks.data(), chunks.size(), sizeof(RecordHeader)), 0)));
  return chunks;
}

}  // namespace

Record join_chunks(const std::vector<std::string>& nodes) {
  constexpr std::size_t most_bytes = 3 * record_bytes;
  std::map<std::uint64_t, std::string> streams;
  std::size_t bytes = 0;
  for (std::string_view rest : nodes) {
    // A chunk whose process was killed before it wrote the header reads as several empty ones.
    for (Chunk chunk{}; rest.size() >= sizeof chunk && bytes < most_bytes;) {
      std::memcpy(&chunk, rest.data(), sizeof chunk);
      rest.remove_prefix(sizeof chunk);
      if (chunk.count > chunk.capacity || chunk.capacity > rest.size() / sizeof(Reading)) break;
      streams[chunk.key] += rest.substr(0, chunk.count * sizeof(Reading));
      rest.remove_prefix(chunk.capacity * sizeof(Reading));
      bytes += sizeof chunk + chunk.count * sizeof(Reading);
    }
  }
  Record record;
  const std::string& ids = streams[process_stream];
  for (std::size_t at = 0; at < ids.size(); at += sizeof(Reading)) {
    Reading reading{};
    std::memcpy(&reading, &ids[at], sizeof reading);
    record.process_ids.insert(reading.value);
  }
  record.streams = bytes_of_plain(std::uint64_t{streams.size()});
  std::uint32_t first = 0;
  for (const auto& [key, readings] : streams) {
    const auto count = static_cast<std::uint32_t>(readings.size() / sizeof(Reading));
    record.streams += bytes_of_plain(StreamPlace{key, first, count});
    first += count;
  }
  for (const auto& [key, readings] : streams) record.streams += readings;
  return record;
}

core::Result<void> Recording::prepare(Mode mode, std::string_view replayed, bool reserves) const {
  auto done = base::make_folder(directory_);
  const auto header = std::make_unique<RecordHeader>();
  header->mode = mode;
  header->start_ns = std::time(nullptr) * second_ns;
  const std::string_view start = bytes_of_plain(*header).substr(0, offsetof(RecordHeader, starts));
  for (const std::string& node : nodes_) {
    if (done)
      done = create_sized(directory_ + '/' + record_prefix + node, start, record_bytes, reserves);
  }
  if (done && !replayed.empty())
    done = create_sized(directory_ + '/' + replay_name, replayed, replayed.size());
  if (!done) return done;
  return create_sized(directory_ + '/' + library_name, readings_library, readings_library.size());
}

Record Recording::collect() const {
  std::vector<std::string> chunks;
  for (const std::string& node : nodes_)
    chunks.push_back(chunks_in(directory_ + '/' + record_prefix + node));
  return join_chunks(chunks);
}

}  // namespace nexa::isolation::readings
