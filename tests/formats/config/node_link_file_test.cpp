#include "formats/config/node_link_file.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <string>

#include "tests/base/scratch.hpp"
#include "tests/base/yaml/yaml_helpers.hpp"
#include "tests/paths.hpp"

namespace nexa::formats::node_link_file_test {
namespace {

using base::testing::expect_one_error;
using base::testing::source_of;

TEST(NodeLinkFile, ItsPathsHaveTheNameOfTheNode) {
  base::Diagnostics diagnostics;
  const auto link = decode_node_link(source_of(R"(nexad: "[::1]:7310"
key: /etc/nexapod/%n.key
spool: /var/spool/%n/%n
munge_socket: /run/munge/other
nexad_user: 990
)"),
                                     "n1", diagnostics);
  ASSERT_TRUE(link) << diagnostics.to_text();
  EXPECT_EQ(link->nexad, "[::1]:7310");
  EXPECT_EQ(link->key, "/etc/nexapod/n1.key");
  EXPECT_EQ(link->spool, "/var/spool/n1/n1");
  EXPECT_EQ(link->munge_socket, "/run/munge/other");
  EXPECT_EQ(link->nexad_user, 990U);
}

TEST(NodeLinkFile, OnlyTheAddressIsNeeded) {
  base::Diagnostics diagnostics;
  const auto link = decode_node_link(source_of("nexad: head:7310\n"), "n1", diagnostics);
  ASSERT_TRUE(link) << diagnostics.to_text();
  EXPECT_EQ(link->key, "/etc/nexapod/node.key");
  EXPECT_EQ(link->spool, "/var/spool/nexapod");
  EXPECT_TRUE(link->munge_socket.empty());
  EXPECT_EQ(link->nexad_user, 0U);
}

void expect_error(const std::string& text, int line, int column, std::string_view part) {
  base::Diagnostics diagnostics;
  EXPECT_FALSE(decode_node_link(source_of(text), "n1", diagnostics)) << text;
  expect_one_error(diagnostics, line, column, part);
}

TEST(NodeLinkFile, ErrorsArePointedAt) {
  expect_error("key: /a\n", 1, 1, "nexad");
  for (const char* const address : {"head", "head:", ":1", "head:0", "head:70000", "head:ssh"}) {
    expect_error("nexad: \"" + std::string(address) + "\"\n", 1, 8, "a host and a port");
  }
  expect_error("nexad: head:1\nspool: spool\n", 2, 8, "an absolute path");
  expect_error("nexad: head:1\nnexad_user: no-such-user\n", 2, 13, "a local user name or UID");
  expect_error("nexad: head:1\nspol: /a\n", 2, 1, "spol");
}

TEST(NodeLinkFile, ANodeThatIsNoNameIsRefused) {
  for (const char* const node : {"", "../n1", "a/b", "n 1"}) {
    base::Diagnostics diagnostics;
    EXPECT_FALSE(decode_node_link(source_of("nexad: head:1\n"), node, diagnostics)) << node;
  }
}

/// Beside those of yaml_schemas_test.cpp, and written anew in the same way.
TEST(Schemas, OfNodeLinksIsUpToDate) {
  const std::string path = test_paths::source_dir() + "/schemas/node.schema.json";
  const std::string schema = node_link_json_schema();
  if (std::getenv("UPDATE") != nullptr) std::ofstream(path, std::ios::binary) << schema;
  EXPECT_TRUE(base::testing::bytes_of(path) == schema)
      << path << " is out of date; run with UPDATE=1";
}

}  // namespace
}  // namespace nexa::formats::node_link_file_test
