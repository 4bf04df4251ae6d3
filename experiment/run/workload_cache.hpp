#pragma once

#include <map>
#include <string>
#include <utility>

#include "formats/traces/workload_file.hpp"

namespace nexa::experiment {

/// A `WorkloadReader` that reads each file once.
class WorkloadCache {
 public:
  core::Result<formats::WorkloadFile> operator()(const std::string& file,
                                                 const formats::WorkloadOptions& options) {
    formats::WorkloadOptions whole = options;
    whole.swf.skip = whole.swf.first = 0;
    auto found = files_.find({file, whole});
    if (found == files_.end()) {
      auto read = formats::read_workload(file, whole);
      if (!read) return read;
      found = files_.emplace(std::pair(file, whole), std::move(*read)).first;
    }
    formats::WorkloadFile part = found->second;
    part.swf.keep_part(options.swf.skip, options.swf.first);
    return part;
  }

 private:
  std::map<std::pair<std::string, formats::WorkloadOptions>, formats::WorkloadFile> files_;
};

}  // namespace nexa::experiment
