#include "daemon/log/segment_editing.hpp"

#include <unistd.h>

#include <string>

#include "base/crypto/sha256.hpp"
#include "base/os/byte_source.hpp"
#include "base/os/line_reader.hpp"
#include "core/bytes/hex.hpp"
#include "daemon/log/fact_json.hpp"
#include "daemon/log/fact_log.hpp"
#include "daemon/log/line_checksum.hpp"

namespace nexa::daemon {
namespace {

/// Returns whether an event has changed. Without a `copy`, it stops at the first.
core::Result<bool> copy_edited_events(const LogSegment& segment, const EventEdit& edit,
                                      base::StorageFile* copy) {
  constexpr std::size_t written_at_once = std::size_t{1} << 20;
  auto bytes = base::open_bytes(segment.path);
  if (!bytes) return bytes.error();
  base::LineReader lines(std::move(*bytes), longest_event_line);
  std::string line;
  if (const auto header = lines.next(line); !header) return header.error();
  const auto original =
      copy == nullptr ? core::Result(core::Digest{}) : base::sha256_file(segment.path);
  if (!original) return original.error();
  std::string text = header_of_edited_segment(segment.after, core::to_hex(*original));
  std::uint64_t written = 0;
  for (std::uint64_t number = segment.after + 1; number <= segment.last; ++number) {
    const auto has_line = lines.next(line);
    if (!has_line) return has_line.error();
    auto event =
        parse_fact_line(*has_line ? line : "", segment.path, static_cast<int>(lines.number()));
    if (!event) return event.error();
    const bool is_changed = edit(event->fact);
    if (is_changed && copy == nullptr) return true;
    if (copy == nullptr) continue;
    text += with_line_checksum(is_changed ? to_line(*event) : line + '\n', number);
    if (text.size() < written_at_once && number != segment.last) continue;
    if (auto done = base::write_all(*copy, written, text); !done) return done.error();
    written += text.size();
    text.clear();
  }
  return copy != nullptr;
}

}  // namespace

core::Result<void> edit_segment(const LogSegment& segment, const EventEdit& edit) {
  const auto is_changed = copy_edited_events(segment, edit, nullptr);
  if (!is_changed) return is_changed.error();
  if (!*is_changed) return {};
  base::Storage& storage = base::posix_storage();
  const std::string partial = segment.path + ".new";
  const auto copy = storage.open(partial, base::Storage::Mode::empty);
  if (!copy) return copy.error();
  const auto copied = copy_edited_events(segment, edit, copy->get());
  core::Result<void> done = copied ? (*copy)->sync() : copied.error();
  if (done) done = storage.rename(partial, segment.path);
  if (done) return storage.sync_folder_of(segment.path);
  ::unlink(partial.c_str());
  return done;
}

}  // namespace nexa::daemon
