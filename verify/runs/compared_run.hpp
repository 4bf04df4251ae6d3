#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>

#include <vector>
#include "isolation/native/view.hpp"
#include "isolation/observe/blob_directory.hpp"
#include "isolation/observe/trace.hpp"

// The sides of the comparison of a check. All of this runs as the job's user.

namespace nexa::verify::runs {

namespace observe = isolation::observe;

/// The result of a job or a replica, and where its content can be read.
struct ComparedRun {
  observe::RunResult result;
  std::map<std::string, std::string> contents;  ///< by path; lacks the files that are gone
  std::string log;
  /// Of a job: what it or another process has changed without an event, and the replica has not.
  std::vector<std::string> unrepeated{};
  observe::RunNotes notes{};
  std::string errors{};  ///< see `RunResult`
};

/// The rule for a path; null if it is not compared.
using RuleOf = std::function<const core::JobOutput*(const std::string&)>;

/// A result whose files are in `blobs`, as far as they were kept.
ComparedRun stored_run(observe::RunResult result, const observe::BlobDirectory& blobs);

/// Hashes the `changes` of a replica, and stores in `kept` what later replicas may need.
ComparedRun replica_run(const isolation::native::View& view, observe::PathStates changes,
                        const RuleOf& rule_of, const observe::BlobDirectory& kept);

/// The job's version of all that it or a replica has changed. What the observer has not hashed is
/// read from the real file, if that has not changed since; otherwise it has no digest.
ComparedRun job_run(const observe::JobTrace& trace, const observe::BlobDirectory& blobs,
                    std::span<const ComparedRun> replicas, const RuleOf& rule_of);

}  // namespace nexa::verify::runs
