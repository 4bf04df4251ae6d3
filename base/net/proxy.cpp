#include "base/net/proxy.hpp"

#include <arpa/inet.h>
#include <netdb.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <memory>

#include "base/net/public_address.hpp"
#include "base/net/source_url.hpp"

namespace nexa::base {
namespace {

/// Whether `host` is an address in `network`, which is `address` or `address/bits`.
bool is_in_network(const std::string& host, const std::string& network) {
  const std::size_t slash = network.find('/');
  const int family = host.find(':') == std::string::npos ? AF_INET : AF_INET6;
  std::array<unsigned char, 16> address{};
  std::array<unsigned char, 16> prefix{};
  if (::inet_pton(family, host.c_str(), address.data()) != 1 ||
      ::inet_pton(family, network.substr(0, slash).c_str(), prefix.data()) != 1) {
    return false;
  }
  const unsigned all_bits = family == AF_INET ? 32 : 128;
  unsigned bits = all_bits;
  if (slash != std::string::npos) {
    const char* const end = network.data() + network.size();
    const auto read = std::from_chars(network.data() + slash + 1, end, bits);
    if (read.ec != std::errc{} || read.ptr != end || bits > all_bits) return false;
  }
  for (unsigned bit = 0; bit < bits; ++bit) {
    if (((address[bit / 8] ^ prefix[bit / 8]) & (0x80 >> (bit % 8))) != 0) return false;
  }
  return true;
}

/// `:port` of an authority; empty if it has none.
std::string port_suffix(const std::string& authority) {
  const std::size_t colon =
      authority.find(':', authority.starts_with('[') ? authority.find(']') : 0);
  return colon == std::string::npos ? "" : authority.substr(colon);
}

bool entry_covers(const std::string& entry, const std::string& authority) {
  std::string host = host_of_authority(authority);
  if (entry == "*" || is_in_network(host, entry)) return true;
  const std::string port = port_suffix(entry);
  const std::string own_port = port_suffix(authority);
  if (!port.empty() && port != (own_port.empty() ? ":443" : own_port)) return false;
  std::string domain = host_of_authority(entry);
  domain.erase(0, domain.find_first_not_of("*."));
  if (domain.ends_with('.')) domain.pop_back();
  if (host.ends_with('.')) host.pop_back();
  return !domain.empty() && (host == domain || host.ends_with('.' + domain));
}

}  // namespace

bool bypasses_proxy(std::string_view no_proxy, const std::string& authority) {
  while (!no_proxy.empty()) {
    std::string entry(no_proxy.substr(0, no_proxy.find_first_of(", \t")));
    no_proxy.remove_prefix(std::min(entry.size() + 1, no_proxy.size()));
    for (char& c : entry) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (entry_covers(entry, authority)) return true;
  }
  return false;
}

std::string private_address_of(std::string host) {
  if (host.ends_with('.')) host.pop_back();
  // These mean loopback to a proxy, whatever this machine's resolver says (RFC 6761).
  if (host == "localhost" || host.ends_with(".localhost")) return "127.0.0.1";
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  if (::getaddrinfo(host.c_str(), nullptr, &hints, &first) != 0) return {};
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> list(first, &::freeaddrinfo);
  for (const addrinfo* each = list.get(); each != nullptr; each = each->ai_next) {
    if (!is_public_address(*each->ai_addr, each->ai_addrlen)) {
      return address_text(*each->ai_addr, each->ai_addrlen);
    }
  }
  return {};
}

std::string proxy_name(std::string_view proxy) {
  const std::size_t at = proxy.rfind('@');
  return std::string(at == std::string_view::npos ? proxy : proxy.substr(at + 1));
}

}  // namespace nexa::base
