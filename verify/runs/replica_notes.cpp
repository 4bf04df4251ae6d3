#include "verify/runs/replica_notes.hpp"

#include "core/storage/stored_fields.hpp"

namespace nexa::core {

NEXA_STORED(verify::runs::ReplicaNotes, ids, sources);

}  // namespace nexa::core

namespace nexa::verify::runs {

std::string to_bytes(const ReplicaNotes& notes) {
  return core::Serializer::write(notes);
}

ReplicaNotes parse_replica_notes(std::string_view bytes) {
  ReplicaNotes notes;
  return core::Serializer::read(bytes, notes) ? notes : ReplicaNotes();
}

}  // namespace nexa::verify::runs
