#include "base/net/public_address.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>

namespace nexa::base {
namespace {

using Address4 = std::array<std::uint8_t, 4>;
using Address6 = std::array<std::uint8_t, 16>;

/// The addresses that begin with the first `bits` bits of `start`.
template <class Address>
struct AddressRange {
  Address start;
  unsigned bits;

  [[nodiscard]] bool contains(const Address& address) const {
    for (unsigned i = 0; i < bits; ++i) {
      const auto mask = static_cast<std::uint8_t>(0x80U >> (i % 8));
      if (((address[i / 8] ^ start[i / 8]) & mask) != 0) return false;
    }
    return true;
  }
};

constexpr std::array<AddressRange<Address4>, 15> special4{{
    {{0, 0, 0, 0}, 8},        // this network
    {{10, 0, 0, 0}, 8},       // private
    {{100, 64, 0, 0}, 10},    // shared by customers of a provider
    {{127, 0, 0, 0}, 8},      // this machine
    {{169, 254, 0, 0}, 16},   // this link; clouds answer here with credentials
    {{172, 16, 0, 0}, 12},    // private
    {{192, 0, 0, 0}, 24},     // protocols
    {{192, 0, 2, 0}, 24},     // documentation
    {{192, 88, 99, 0}, 24},   // relays of 6to4
    {{192, 168, 0, 0}, 16},   // private
    {{198, 18, 0, 0}, 15},    // benchmarks
    {{198, 51, 100, 0}, 24},  // documentation
    {{203, 0, 113, 0}, 24},   // documentation
    {{224, 0, 0, 0}, 4},      // many receivers
    {{240, 0, 0, 0}, 4},      // reserved, and all receivers
}};

constexpr AddressRange<Address6> translated{{0x00, 0x64, 0xff, 0x9b}, 96};
constexpr AddressRange<Address6> six_to_four{{0x20, 0x02}, 16};
constexpr AddressRange<Address6> global{{0x20}, 3};
constexpr std::array<AddressRange<Address6>, 3> special6{{
    {{0x20, 0x01, 0x00}, 23},        // protocols, among them Teredo
    {{0x20, 0x01, 0x0d, 0xb8}, 32},  // documentation
    {{0x3f, 0xff}, 20},              // documentation
}};

template <class Address, std::size_t count>
bool is_in(const std::array<AddressRange<Address>, count>& ranges, const Address& address) {
  return std::any_of(ranges.begin(), ranges.end(),
                     [&](const AddressRange<Address>& range) { return range.contains(address); });
}

bool is_public4(const Address4& address) {
  return !is_in(special4, address);
}

bool is_public6(const Address6& address) {
  if (translated.contains(address)) {
    return is_public4({address[12], address[13], address[14], address[15]});
  }
  if (six_to_four.contains(address)) {
    return is_public4({address[2], address[3], address[4], address[5]});
  }
  // All that is routed is in 2000::/3; loopback, local and mapped addresses are not.
  return global.contains(address) && !is_in(special6, address);
}

}  // namespace

bool is_public_address(const sockaddr& address, socklen_t length) {
  if (address.sa_family == AF_INET && length >= sizeof(sockaddr_in)) {
    sockaddr_in known{};
    std::memcpy(&known, &address, sizeof(known));
    Address4 bytes{};
    std::memcpy(bytes.data(), &known.sin_addr, bytes.size());
    return is_public4(bytes);
  }
  if (address.sa_family == AF_INET6 && length >= sizeof(sockaddr_in6)) {
    sockaddr_in6 known{};
    std::memcpy(&known, &address, sizeof(known));
    Address6 bytes{};
    std::memcpy(bytes.data(), &known.sin6_addr, bytes.size());
    return is_public6(bytes);
  }
  return false;
}

std::string address_text(const sockaddr& address, socklen_t length) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (address.sa_family == AF_INET && length >= sizeof(sockaddr_in)) {
    sockaddr_in known{};
    std::memcpy(&known, &address, sizeof(known));
    ::inet_ntop(AF_INET, &known.sin_addr, text.data(), text.size());
  } else if (address.sa_family == AF_INET6 && length >= sizeof(sockaddr_in6)) {
    sockaddr_in6 known{};
    std::memcpy(&known, &address, sizeof(known));
    ::inet_ntop(AF_INET6, &known.sin6_addr, text.data(), text.size());
  }
  return text[0] != '\0' ? std::string(text.data()) : "an address of an unknown family";
}

}  // namespace nexa::base
