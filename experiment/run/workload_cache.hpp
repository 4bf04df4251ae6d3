#pragma once

#include <map>
#include <string>
#include <utility>

#include "io/traces/workload_file.hpp"

namespace nexa::experiment {

/// A `WorkloadReader` that reads each file once.
class WorkloadCache {
 public:
  core::Result<io::WorkloadFile> operator()(const std::string& file,
                                            const io::WorkloadOptions& options) {
    io::WorkloadOptions whole = options;
    whole.swf.skip = whole.swf.first = 0;
    auto found = files_.find({file, whole});
    if (found == files_.end()) {
      auto read = io::read_workload(file, whole);
      if (!read) return read;
      found = files_.emplace(std::pair(file, whole), std::move(*read)).first;
    }
    io::WorkloadFile part = found->second;
    part.swf.keep_part(options.swf.skip, options.swf.first);
    return part;
  }

 private:
  std::map<std::pair<std::string, io::WorkloadOptions>, io::WorkloadFile> files_;
};

}  // namespace nexa::experiment
