#pragma once

#include <string>
#include <string_view>

namespace nexa::base {

/// Whether `no_proxy` lists `authority` (`host` or `host:port`, in lower case). Its entries are
/// separated by commas or blanks: `*`, a domain with all names below it, an address, or a network
/// such as `10.0.0.0/8`. A domain or address may have a port. No name is looked up.
bool bypasses_proxy(std::string_view no_proxy, const std::string& authority);

/// An address of the host that is not public, as text. Empty if it has none, or if this machine
/// cannot look the name up, which is usual behind a proxy.
std::string private_address_of(std::string host);

/// The proxy without its user and password, for messages.
std::string proxy_name(std::string_view proxy);

}  // namespace nexa::base
