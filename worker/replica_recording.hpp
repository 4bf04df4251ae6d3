#pragma once

#include <string>
#include <vector>

#include "isolation/native/view.hpp"
#include "isolation/readings/recording.hpp"

namespace nexa::worker {

/// It lies among the replica's inputs, which all of its `nodes` see.
inline isolation::readings::Recording recording_of(const isolation::native::View& view,
                                                   const std::vector<std::string>& nodes) {
  return {isolation::readings::directory_beside(view.main_stage().input(view.replica) + '/'),
          nodes};
}

}  // namespace nexa::worker
