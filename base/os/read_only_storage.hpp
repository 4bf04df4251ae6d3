#pragma once

#include "base/os/storage.hpp"

namespace nexa::base {

/// The files of this machine for a dry run: writes succeed and are discarded, no lock is taken, and
/// a file that would be created reads as empty.
Storage& read_only_storage();

}  // namespace nexa::base
