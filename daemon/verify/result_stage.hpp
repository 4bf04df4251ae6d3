#pragma once

#include <map>
#include <string>

#include "core/result.hpp"
#include "daemon/verify/examination.hpp"

namespace nexa::daemon {

/// Where an examination finds the outputs of replicas. Programs that compare run as the user
/// `nobody` where the examiner is root, and nobody may look into nexad's folders; so their outputs
/// are shown to them at another place, which only this process and its descendants see.
class ResultStage {
 public:
  /// Outputs where they lie.
  ResultStage() = default;

  /// For an examination in a process of its own, in whose place of mounts this is for good. Does
  /// nothing where no program compares, or the examiner is not root. Errors: `unsupported` where
  /// the kernel forbids it; `io`.
  static core::Result<ResultStage> enter(const Examination& examination);

  /// Where the outputs of the replica lie that has this folder.
  [[nodiscard]] std::string outputs_of(const std::string& folder) const;

 private:
  std::map<std::string, std::string> places_;  ///< of outputs, by the folder of their replica
};

}  // namespace nexa::daemon
