#include "base/net/source_url.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>

#include <string>

#include "base/net/proxy.hpp"
#include "base/net/public_address.hpp"

namespace nexa::base::source_url_test {
namespace {

using core::ErrorCode;

bool is_public(const std::string& text) {
  sockaddr_in6 six{};
  six.sin6_family = AF_INET6;
  if (::inet_pton(AF_INET6, text.c_str(), &six.sin6_addr) == 1) {
    const auto& address = reinterpret_cast<const sockaddr&>(six);
    EXPECT_NE(address_text(address, sizeof(six)), "");
    return is_public_address(address, sizeof(six));
  }
  sockaddr_in four{};
  four.sin_family = AF_INET;
  EXPECT_EQ(::inet_pton(AF_INET, text.c_str(), &four.sin_addr), 1) << text;
  const auto& address = reinterpret_cast<const sockaddr&>(four);
  EXPECT_EQ(address_text(address, sizeof(four)), text);
  return is_public_address(address, sizeof(four));
}

TEST(PublicAddress, IsNoneOfThisMachineOfAPrivateNetworkOrSetAside) {
  for (const char* const text : {"0.0.0.0",
                                 "0.1.2.3",
                                 "10.0.0.1",
                                 "10.255.255.255",
                                 "100.64.0.1",
                                 "100.127.255.255",
                                 "127.0.0.1",
                                 "127.255.255.254",
                                 "169.254.169.254",
                                 "172.16.0.1",
                                 "172.31.255.255",
                                 "192.0.0.1",
                                 "192.0.2.1",
                                 "192.168.0.1",
                                 "198.18.0.1",
                                 "198.19.255.255",
                                 "198.51.100.7",
                                 "203.0.113.9",
                                 "224.0.0.1",
                                 "239.255.255.255",
                                 "240.0.0.1",
                                 "255.255.255.255",
                                 "::",
                                 "::1",
                                 "::127.0.0.1",
                                 "::ffff:127.0.0.1",
                                 "::ffff:8.8.8.8",
                                 "fe80::1",
                                 "febf::1",
                                 "fec0::1",
                                 "fc00::1",
                                 "fd12:3456::1",
                                 "ff02::1",
                                 "100::1",
                                 "2001:db8::1",
                                 "2001::1",
                                 "64:ff9b::127.0.0.1",
                                 "64:ff9b::10.1.2.3",
                                 "64:ff9b:1::1",
                                 "2002:7f00:1::1",
                                 "2002:c0a8:1::1",
                                 "3fff::1",
                                 "4000::1"}) {
    EXPECT_FALSE(is_public(text)) << text;
  }
}

TEST(PublicAddress, IsAnyOtherOfIPv4AndOfTheRoutedPartOfIPv6) {
  for (const char* const text :
       {"1.1.1.1", "9.255.255.255", "11.0.0.0", "100.63.255.255", "100.128.0.0", "126.255.255.255",
        "128.0.0.1", "169.253.255.255", "172.15.255.255", "172.32.0.0", "192.167.255.255",
        "198.17.255.255", "198.20.0.0", "223.255.255.255", "2600::1", "2a00:1450::1", "2001:470::1",
        "64:ff9b::8.8.8.8", "2002:808:808::1"}) {
    EXPECT_TRUE(is_public(text)) << text;
  }
}

TEST(PublicAddress, IsNoneOfAnotherFamilyAndNoneThatIsCutOff) {
  sockaddr_in four{};
  four.sin_family = AF_INET;
  four.sin_addr.s_addr = htonl(0x08080808);
  EXPECT_TRUE(is_public_address(reinterpret_cast<const sockaddr&>(four), sizeof(four)));
  EXPECT_FALSE(is_public_address(reinterpret_cast<const sockaddr&>(four), 4));
  four.sin_family = AF_UNIX;
  EXPECT_FALSE(is_public_address(reinterpret_cast<const sockaddr&>(four), sizeof(four)));
}

TEST(SourceUrl, TellsSourcesOnTheNetworkFromPaths) {
  for (const char* const source : {"https://a/b", "HTTPS://a/b", "s3://bucket/key", "ipfs://cid"}) {
    EXPECT_TRUE(is_remote(source)) << source;
  }
  for (const char* const source : {"data/a.csv", "/https://a", "https:/a", "http://a/b", ""}) {
    EXPECT_FALSE(is_remote(source)) << source;
  }
}

std::string url_of(const std::string& source, const FetchLimits& limits = {}) {
  const core::Result<SourceUrl> url = url_of_source(source, limits);
  EXPECT_TRUE(url) << source << ": " << url.error().message;
  return url ? url->url : "";
}

ErrorCode code_of(const std::string& source, const FetchLimits& limits = {}) {
  const core::Result<SourceUrl> url = url_of_source(source, limits);
  EXPECT_FALSE(url) << source;
  if (url) return ErrorCode::internal;
  EXPECT_FALSE(url.error().hint.empty()) << source;
  return url.error().code;
}

TEST(SourceUrl, OfS3IsVirtualHostedUnlessTheBucketHasADotOrThereIsAnEndpoint) {
  EXPECT_EQ(url_of("s3://data-2/a/b c"), "https://data-2.s3.amazonaws.com/a/b%20c");
  EXPECT_EQ(url_of("s3://my.data/a"), "https://s3.amazonaws.com/my.data/a");
  FetchLimits limits;
  limits.s3_keys = {.id = "id", .secret = "s", .session_token = {}, .region = "eu-west-1"};
  EXPECT_EQ(url_of("s3://data/a?b#c", limits), "https://data.s3.eu-west-1.amazonaws.com/a%3Fb%23c");
  limits.s3_endpoint = "https://store.example:9000/";
  EXPECT_EQ(url_of("s3://data/a", limits), "https://store.example:9000/data/a");
  for (const char* const source :
       {"s3://data", "s3://data/", "s3:///key", "s3://a/key", "s3://data@host/key",
        "s3://-data/key", "s3://a..b/key", "s3://data/../other/key", "s3://data/./key"}) {
    EXPECT_EQ(code_of(source, limits), ErrorCode::invalid_argument) << source;
  }
  limits.s3_endpoint = "http://store.example";
  EXPECT_EQ(code_of("s3://data/a", limits), ErrorCode::refused);
}

TEST(SourceUrl, OfS3IsInTheRegionAlsoWithoutKeys) {
  FetchLimits limits;
  limits.s3_keys.region = "eu-west-1";
  EXPECT_EQ(url_of("s3://my.data/a", limits), "https://s3.eu-west-1.amazonaws.com/my.data/a");
  limits.s3_keys.region = "cn-north-1";
  EXPECT_EQ(url_of("s3://data/a", limits), "https://data.s3.cn-north-1.amazonaws.com.cn/a");
}

TEST(SourceUrl, IsPlainHttpOnlyForAConfiguredServerOnThisMachine) {
  FetchLimits limits;
  limits.s3_endpoint = "http://[::1]:9000";
  EXPECT_EQ(url_of("s3://data/a", limits), "http://[::1]:9000/data/a");
  for (const char* const endpoint :
       {"http://localhost.example", "http://localhost:1@store.example"}) {
    limits.s3_endpoint = endpoint;
    EXPECT_EQ(code_of("s3://data/a", limits), ErrorCode::refused) << endpoint;
  }
}

TEST(NoProxy, ListsDomainsAddressesAndNetworks) {
  const std::string list =
      "Lab.Example, .site.example,,*.wild.example store.example:9000,10.16.0.0/12,fd00::/8,::1";
  for (const char* const host :
       {"lab.example", "a.lab.example:8443", "site.example", "a.wild.example.",
        "store.example:9000", "10.31.0.1:443", "[fd12::1]:1", "[::1]"}) {
    EXPECT_TRUE(bypasses_proxy(list, host)) << host;
    EXPECT_TRUE(bypasses_proxy("*", host)) << host;
    EXPECT_FALSE(bypasses_proxy("", host)) << host;
  }
  for (const char* const host :
       {"otherlab.example", "lab.example.org", "store.example", "10.32.0.1", "[::2]"}) {
    EXPECT_FALSE(bypasses_proxy(list, host)) << host;
  }
}

TEST(SourceUrl, OfIpfsIsThatOfTheGateway) {
  const std::string cid = "QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG";
  EXPECT_EQ(code_of("ipfs://" + cid), ErrorCode::unsupported);
  FetchLimits limits;
  limits.ipfs_gateway = "https://gateway.example/";
  EXPECT_EQ(url_of("ipfs://" + cid, limits), "https://gateway.example/ipfs/" + cid);
  EXPECT_EQ(url_of("ipfs://" + cid + "/a b", limits),
            "https://gateway.example/ipfs/" + cid + "/a%20b");
  for (const std::string& source : {std::string("ipfs://"), std::string("ipfs://short"),
                                    "ipfs://" + cid + "/../x", "ipfs://" + cid.substr(1) + "!"}) {
    EXPECT_EQ(code_of(source, limits), ErrorCode::invalid_argument) << source;
  }
}

TEST(SourceUrl, HasNoCredentialsAndNothingThatReadersUnderstandDifferently) {
  EXPECT_EQ(url_of("https://Host.example:8443/a?b=c"), "https://Host.example:8443/a?b=c");
  EXPECT_EQ(authority_of("https://Host.example:8443/a?b=c"), "host.example:8443");
  EXPECT_EQ(code_of("https://user@host/a"), ErrorCode::refused);
  EXPECT_EQ(code_of("https://user:word@host/a"), ErrorCode::refused);
  const core::Error error = url_of_source("https://user:hushhush@host/", {}).error();
  EXPECT_EQ(error.message.find("hushhush"), std::string::npos);
  EXPECT_EQ(code_of("http://host/a"), ErrorCode::refused);
  EXPECT_EQ(code_of("file:///etc/passwd"), ErrorCode::refused);
  for (const char* const source :
       {"https://", "https:///a", "https://:443/a", "https://ho st/a", "https://host\\@evil/a",
        "https://host/a\nb", "https://h%6fst/", "https://h\xc3\xb6st/a", "https://host/\x7f"}) {
    EXPECT_EQ(code_of(source), ErrorCode::invalid_argument) << source;
  }
}

}  // namespace
}  // namespace nexa::base::source_url_test
