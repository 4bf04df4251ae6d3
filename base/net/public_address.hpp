#pragma once

#include <sys/socket.h>

#include <string>

namespace nexa::base {

/// Whether an address is one of the public network: not of this machine, of a private or local
/// network, for many receivers, or set aside by IANA's registries of special addresses (RFC 6890).
/// Addresses of IPv6 that stand for one of IPv4 are judged by that one where the network translates
/// them (64:ff9b::/96, 2002::/16), and refused where only this machine would (::ffff:0:0/96).
/// Anything but IPv4 and IPv6 is not public.
bool is_public_address(const sockaddr& address, socklen_t length);

/// The address as text, for messages.
std::string address_text(const sockaddr& address, socklen_t length);

}  // namespace nexa::base
