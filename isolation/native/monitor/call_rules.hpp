#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "isolation/native/monitor/effect_guard.hpp"
#include "isolation/native/monitor/foreign_files.hpp"
#include "isolation/native/monitor/large_inputs.hpp"
#include "isolation/native/monitor/lookups.hpp"
#include "isolation/native/monitor/pending_call.hpp"
#include "isolation/native/monitor/touches.hpp"
#include "isolation/native/refusal.hpp"
#include "isolation/native/stage.hpp"
#include "isolation/native/view.hpp"

namespace nexa::isolation::native {

/// Gives each call the outcome that it has in a plain job, or records a `Refusal`. It runs outside
/// the view, with the user's privileges.
class CallRules {
 public:
  explicit CallRules(View view);

  CallReply decide(const PendingCall& call);
  CallReply refuse(const Refusal& refusal);
  void note_listing(const PendingCall& call) {
    if (touches_) touches_->note_listing(call);
  }

 private:
  CallReply decide_without_path(const PendingCall& call);
  CallReply run_command(const PendingCall& call, const ViewedPath& path);
  CallReply open_file(const PendingCall& call, const ViewedPath& path);
  CallReply make_entry(const PendingCall& call, const ViewedPath& path);
  CallReply remove_entry(const PendingCall& call, const ViewedPath& path);
  CallReply move_or_link(const PendingCall& call, const ViewedPath& from);
  CallReply change_file(const PendingCall& call, const ViewedPath& path, bool keeps_content);

  /// For a call that changes a read-only directory. Nothing if the entry is in a cache.
  std::optional<CallReply> check_entry(const PendingCall& call, const ViewedPath& path);
  /// For a write to a read-only mount whose real path was not found.
  CallReply check_unknown(const ViewedPath& path, const base::FileDescriptor& changed);
  /// The same for any write that a plain job may make.
  std::optional<CallReply> check_write(const PendingCall& call, const std::string& outside);
  /// Replaces the mounts at and below an entry of the replica's copy by files of its own. Nothing
  /// on success.
  std::optional<CallReply> materialize(const ViewedPath& path, bool keeps_content);
  [[nodiscard]] bool is_created_directory(const std::string& path) const;
  void note_append(const ViewedPath& path, bool appends);
  void note_touch(Touch touch, const ViewedPath& path);
  void note(const std::string& line);

  View view_;
  Stage stage_;
  std::vector<std::string> caches_;
  Lookups lookups_;
  EffectGuard guard_;
  ForeignFiles foreign_{view_};
  LargeInputs large_inputs_{view_};
  std::optional<Touches> touches_;  ///< only for a check
  bool has_wrappers_ = false;       ///< of squeue and scontrol
  std::set<std::string> notes_;
  std::map<std::string, bool> appended_;  ///< by path: whether it has only grown since
};

}  // namespace nexa::isolation::native
