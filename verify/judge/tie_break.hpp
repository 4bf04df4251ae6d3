#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "verify/judge/field_evidence.hpp"

namespace nexa::verify::judge {

/// What a third run shows about the fields of two replicas, either of which may be wrong.
class TieBreak {
 public:
  /// A line of the reference, and how the other two runs differ from it.
  struct Line {
    std::uint64_t shape;
    const Fields& fields;
    std::vector<Change> of_subject;
    const std::vector<Change>& of_witness;
  };

  TieBreak(const Context& context, const UserTolerance& tolerance)
      : context_(context), tolerance_(tolerance) {}

  /// For all lines that the witness has changed, before any `evidence_of`.
  void count(const Line& line);
  [[nodiscard]] LineEvidence evidence_of(const Line& line) const;

 private:
  /// The witness's changes that agree with neither replica.
  [[nodiscard]] std::vector<Change> third_versions(const Line& line) const;
  [[nodiscard]] bool is_timing(const Line& line, const Change& change) const;

  [[nodiscard]] bool is_identifier(const Line& line, const Change& change) const;

  struct Column {
    std::int64_t lines = 0;
    std::string_view value;  ///< the reference's, if all lines have the same
    std::int64_t trend =
        0;  ///< lines in which the witness is highest, minus those where it is lowest
  };
  const Context& context_;
  const UserTolerance& tolerance_;
  std::unordered_map<std::uint64_t, Column> columns_;
};

}  // namespace nexa::verify::judge
