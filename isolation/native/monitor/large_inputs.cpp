#include "isolation/native/monitor/large_inputs.hpp"

#include <fcntl.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "isolation/native/placeholder.hpp"
#include "isolation/native/records.hpp"

namespace nexa::isolation::native {
namespace {

enum class Use : std::uint8_t {
  none,
  entry,  ///< without its content, which may change
  read,
  copy,  ///< the replica gets its own copy, with the present content
};

Use use_by(const PendingCall& call) {
  switch (call.shape->kind) {
    case CallKind::open:
    case CallKind::open_how:
      if ((call.flags & (O_TRUNC | O_PATH | O_DIRECTORY)) != 0) return Use::none;
      return (call.flags & O_ACCMODE) == O_RDONLY ? Use::read : Use::copy;
    case CallKind::execute:
      return Use::read;
    case CallKind::rename:
    case CallKind::link:
    case CallKind::truncate:
    case CallKind::set_owner_or_mode:
    case CallKind::set_times:
      return Use::copy;
    case CallKind::examine:
    case CallKind::test_access:
    case CallKind::remove:
      return Use::entry;
    default:
      return Use::none;
  }
}

}  // namespace

LargeInputs::LargeInputs(View view) : view_(std::move(view)) {
  if (view_.is_check()) return;  // it compares its inputs with the job's record instead
  for (const std::string& directory : view_.directories) {
    const auto mounts = read_records(view_.stage_of(directory).mounts(view_.replica));
    for (std::size_t i = 0; i + 1 < mounts.size(); i += 2) {
      const std::string& name = mounts[i];
      const bool is_original = mounts[i + 1] == name;
      if (is_original) inputs_.emplace(directory + '/' + name, Input{directory, name});
    }
  }
}

bool LargeInputs::has_any() const {
  return std::any_of(inputs_.begin(), inputs_.end(), [&](const auto& one) {
    const Stage stage = view_.stage_of(one.second.directory);
    return entry_at(stage.snapshot() + '/' + one.second.name).kind == FileKind::file;
  });
}

std::string LargeInputs::changed_before(const PendingCall& call) {
  const Use use = inputs_.empty() ? Use::none : use_by(call);
  if (use == Use::none) return {};
  const bool moves = call.shape->kind == CallKind::rename;
  const auto viewed = call.resolve(0, !moves);
  if (!viewed || !viewed->exists()) return {};
  const std::string used = viewed->inside();
  // Moving a directory copies the inputs below it.
  const bool is_tree = moves && S_ISDIR(viewed->status.st_mode);
  for (auto at = inputs_.lower_bound(is_tree ? used + '/' : used); at != inputs_.end(); ++at) {
    const auto& [path, input] = *at;
    if (is_tree ? !is_within(path, used) : path != used) break;
    const FileEntry before = in_snapshot(input);
    if (before.kind != FileKind::file || has_own_copy(input)) continue;
    // If the original was gone when the view was built, this is the empty placeholder.
    const FileEntry now = entry_at(descriptor_path(viewed->directory) + '/' + viewed->name +
                                   path.substr(used.size()));
    if (use == Use::entry ? is_placeholder(now) : !now.looks_like(before)) return path;
    if (use == Use::read && recorded_.insert(path).second)
      append_record(view_.main_stage().read_inputs(view_.replica), path, true);
  }
  return {};
}

std::string LargeInputs::changed_while_read() {
  for (const std::string& path : read_records(view_.main_stage().read_inputs(view_.replica))) {
    const auto input = inputs_.find(path);
    if (input == inputs_.end()) continue;
    const FileEntry before = in_snapshot(input->second);
    const FileEntry now = entry_at(path);
    if (now.inode == before.inode && !now.looks_like(before)) return path;
  }
  return {};
}

bool LargeInputs::has_own_copy(const Input& input) const {
  const std::string work = view_.stage_of(input.directory).work(view_.replica);
  return !is_placeholder(entry_at(work + '/' + input.name));
}

FileEntry LargeInputs::in_snapshot(const Input& input) {
  const auto [origin, is_new] = origins_.try_emplace(input.directory);
  if (is_new)
    origin->second = read_list(view_.stage_of(input.directory).origin()).value_or(FileList());
  return origin->second[input.name];
}

}  // namespace nexa::isolation::native
