#pragma once

namespace nexa::core {

class Serializer;

/// The list of the members of `T` that a snapshot holds; see `core/storage/serializer.hpp`. A class
/// with private members declares `template <class> friend struct core::Stored;`.
template <class T>
struct Stored {
  static void fields(Serializer& serializer, T& stored);
};

/// The list of the members of `T` for a `PackedTable`; see `core/storage/packed_fields.hpp`.
template <class T>
struct Packed;

}  // namespace nexa::core
