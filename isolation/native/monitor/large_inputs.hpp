#pragma once

#include <map>
#include <set>
#include <string>

#include "isolation/native/file_list.hpp"
#include "isolation/native/monitor/pending_call.hpp"
#include "isolation/native/view.hpp"

namespace nexa::isolation::native {

/// The files that the snapshot of a verified job has not copied, so that its replicas read the
/// originals. A replica that uses one after it has changed must have no result, since the others
/// had different inputs. Use this outside the view, with the user's privileges.
class LargeInputs {
 public:
  explicit LargeInputs(View view);

  [[nodiscard]] bool has_any() const;

  /// For a call that has not happened yet: the path of an input that it uses and that is gone, or
  /// whose content it uses and that has changed. Empty if there is none.
  std::string changed_before(const PendingCall& call);

  /// After the script has ended: the path of an input that it has read on any node, and that has
  /// been written to. It misses one that has also been moved or deleted.
  std::string changed_while_read();

 private:
  struct Input {
    std::string directory;  ///< of its stage
    std::string name;
  };

  [[nodiscard]] bool has_own_copy(const Input& input) const;
  FileEntry in_snapshot(const Input& input);

  View view_;
  std::map<std::string, Input> inputs_;      ///< by absolute path; with directories
  std::map<std::string, FileList> origins_;  ///< by directory; read at their first use
  std::set<std::string> recorded_;
};

}  // namespace nexa::isolation::native
