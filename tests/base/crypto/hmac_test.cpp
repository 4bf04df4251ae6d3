#include <gtest/gtest.h>

#include "base/crypto/sha256.hpp"
#include "core/bytes/sha256_port.hpp"
#include "tests/verify/attest/attest_vectors.hpp"

namespace nexa::base::hmac_test {
namespace {

struct Known {
  std::string key;
  std::string data;
  const char* code;
};

// RFC 4231, section 4; case 5 truncates the code and is left out.
std::vector<Known> known_answers() {
  std::string counting;
  for (char c = 1; c <= 25; ++c) counting += c;
  const std::string long_key(131, '\xaa');
  return {
      {std::string(20, '\x0b'), "Hi There",
       "b0344c61d8db38535ca8afceaf0bf12b881dc200c9833da726e9376c2e32cff7"},
      {"Jefe", "what do ya want for nothing?",
       "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843"},
      {std::string(20, '\xaa'), std::string(50, '\xdd'),
       "773ea91e36800e46854db8ebd09181a72959098b3ef8c122d9635514ced565fe"},
      {counting, std::string(50, '\xcd'),
       "82558a389a443c0ea4cc819899f2083a85f0faa3e578f8077a2e3ff46729665b"},
      {long_key, "Test Using Larger Than Block-Size Key - Hash Key First",
       "60e431591ee0b67f0d8a26aacbf5b77f8e0bc6213728c5140546040f0ee37f54"},
      {long_key,
       "This is a test using a larger than block-size key and a larger than block-size data. The "
       "key needs to be hashed before being used by the HMAC algorithm.",
       "9b09ffa71b942fcb27635fbcd5b0e944bfdc63644f0713938a7f51535c3a35e2"},
  };
}

TEST(Hmac, AgreesWithTheStandard) {
  for (const Known& known : known_answers()) {
    for (const core::Sha256 sha256 : {&sha256_of_parts, &sha256_of_secrets}) {
      const core::Bytes data = core::bytes_of(known.data);
      const core::Bytes key = core::bytes_of(known.key);
      EXPECT_EQ(to_hex(core::hmac_sha256(sha256, key, {&data, 1})), known.code);
      // The parts are one message, wherever they are cut.
      const std::array<core::Bytes, 3> parts{data.first(1), core::Bytes{}, data.subspan(1)};
      EXPECT_EQ(to_hex(core::hmac_sha256(sha256, key, parts)), known.code);
    }
  }
}

}  // namespace
}  // namespace nexa::base::hmac_test
