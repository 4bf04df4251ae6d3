#include "verify/compare/archive_pair.hpp"

#include <algorithm>
#include <array>
#include <future>
#include <map>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "verify/compare/archive_reader.hpp"

namespace nexa::verify::compare {
namespace {

using core::Result;

struct ListedMember {
  std::string kind;
  core::Digest digest;
  std::size_t position = 0;
};
/// By name and by how often the name occurred before, since an archive may repeat a name.
using MemberListing = std::map<std::pair<std::string, std::size_t>, ListedMember>;
/// Where to extract members to, by their position in the archive.
using Extractions = std::map<std::size_t, std::optional<ScratchFile>*>;

Result<void> take_from(std::uint64_t& allowance, std::uint64_t amount, const char* what) {
  if (amount > allowance) {
    return core::make_error(core::ErrorCode::limit_exceeded,
                            std::string("the archive exceeds the limit on ") + what);
  }
  allowance -= amount;
  return {};
}

Result<MemberListing> list_members(const std::string& path, UnpackLimits& limits) {
  MemberListing listing;
  std::map<std::string, std::size_t> occurrences;
  ListedMember* current = nullptr;
  base::Sha256Stream digest;
  const auto on_member = [&](const ArchiveMember& member) -> Result<bool> {
    // Names are kept in memory, so a long one counts as several members.
    constexpr std::size_t bytes_per_member = 256;
    const std::size_t cost = 1 + (member.name.size() + member.kind.size()) / bytes_per_member;
    if (auto taken = take_from(limits.members, cost, "members"); !taken) return taken.error();
    const std::size_t position = listing.size();
    current = &listing[{member.name, occurrences[member.name]++}];
    *current = {.kind = member.kind, .digest = {}, .position = position};
    return true;
  };
  const auto on_data = [&](std::string_view bytes) {
    digest.add(bytes);
    if (bytes.empty()) current->digest = digest.finish();
    return take_from(limits.read_bytes, bytes.size(), "unpacked size");
  };
  if (auto read = read_archive_members(path, {on_member, on_data}); !read) return read.error();
  return listing;
}

Result<void> extract_members(const std::string& path, const Extractions& wanted,
                             const std::string& scratch, UnpackLimits& limits) {
  if (wanted.empty()) return {};
  std::size_t position = 0;
  ScratchFile* current = nullptr;
  const auto on_member = [&](const ArchiveMember&) -> Result<bool> {
    const auto found = wanted.find(position++);
    if (found == wanted.end()) return false;
    auto file = ScratchFile::create(scratch);
    if (!file) return file.error();
    current = &found->second->emplace(std::move(*file));
    return true;
  };
  const auto on_data = [&](std::string_view bytes) {
    auto taken = take_from(limits.scratch_bytes, bytes.size(), "the size of differing members");
    if (!taken) return taken;
    return bytes.empty() ? current->finish() : current->write(bytes);
  };
  if (auto read = read_archive_members(path, {on_member, on_data}); !read) return read;
  if (position > wanted.rbegin()->first) return {};
  return core::make_error(core::ErrorCode::conflict,
                          "'" + path + "' changed while it was being read");
}

/// Runs `read(is_first, limits)` for both archives at once. Each may use half of the scratch space.
template <class Read>
Result<void> read_both(UnpackLimits& limits, Read read) {
  UnpackLimits start = limits;
  start.scratch_bytes /= 2;
  std::array<UnpackLimits, 2> left{start, start};
  auto second = std::async([&] { return read(false, left[1]); });
  Result<void> done = read(true, left[0]);
  if (const Result<void> other = second.get(); done) done = other;
  for (const UnpackLimits& side : left) {
    if (done) done = take_from(limits.members, start.members - side.members, "members");
    if (done)
      done = take_from(limits.read_bytes, start.read_bytes - side.read_bytes, "unpacked size");
    limits.scratch_bytes -= start.scratch_bytes - side.scratch_bytes;
  }
  return done;
}

}  // namespace

UnpackLimits UnpackLimits::for_archives(std::uint64_t bytes) {
  constexpr std::uint64_t gib = std::uint64_t{1} << 30;
  return {.members = 400'000,
          .read_bytes = std::clamp(100 * bytes, gib, 256 * gib),
          .scratch_bytes = std::clamp(20 * bytes, gib / 2, 8 * gib)};
}

Result<std::vector<DifferingMember>> differing_members(const std::string& a, const std::string& b,
                                                       const std::string& scratch,
                                                       UnpackLimits& limits) {
  Result<MemberListing> in_a = MemberListing();
  Result<MemberListing> in_b = MemberListing();
  auto done = read_both(limits, [&](bool is_first, UnpackLimits& own) -> Result<void> {
    const auto& listed = (is_first ? in_a : in_b) = list_members(is_first ? a : b, own);
    if (!listed) return listed.error();
    return {};
  });
  if (!done) return done.error();
  MemberListing all = *in_a;
  all.insert(in_b->begin(), in_b->end());
  const ListedMember missing{.kind = "missing", .digest = {}, .position = 0};
  std::vector<DifferingMember> differing;
  differing.reserve(all.size());  // extractions point into it
  Extractions from_a;
  Extractions from_b;
  for (const auto& [key, ignored] : all) {
    const ListedMember& one = in_a->contains(key) ? in_a->at(key) : missing;
    const ListedMember& other = in_b->contains(key) ? in_b->at(key) : missing;
    if (one.kind == other.kind && one.digest == other.digest) continue;
    DifferingMember& member = differing.emplace_back();
    member.name = key.first;
    member.kind_a = one.kind;
    member.kind_b = other.kind;
    if (one.kind != other.kind) continue;
    from_a[one.position] = &member.a;
    from_b[other.position] = &member.b;
  }
  done = read_both(limits, [&](bool is_first, UnpackLimits& own) {
    return extract_members(is_first ? a : b, is_first ? from_a : from_b, scratch, own);
  });
  if (!done) return done.error();
  return differing;
}

}  // namespace nexa::verify::compare
