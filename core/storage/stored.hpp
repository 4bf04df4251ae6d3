#pragma once

namespace nexa::core {

class Serializer;

/// The list of the members of `T` that a snapshot holds; see `core/storage/serializer.hpp`. A class
/// with private members declares `template <class> friend struct core::Stored;`.
template <class T>
struct Stored {
  static void fields(Serializer& serializer, T& stored);
};

/// The list of all members of `T`, if it has one; see `core/storage/members.hpp`.
template <class T>
struct Members {};

}  // namespace nexa::core
