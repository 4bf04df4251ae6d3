#pragma once

namespace nexa::isolation::readings {

/// Records or replays `count` random bytes that a caller has got. A negative count is an error.
void replace_random(const void* caller, void* bytes, long count);

/// From now on, reads from this descriptor count as random bytes if it is a random device.
void note_descriptor(int file);

}  // namespace nexa::isolation::readings
