#include "worker/result_statement.hpp"

#include <gtest/gtest.h>

#include <span>
#include <string>
#include <variant>

#include "base/crypto/sha256.hpp"

namespace nexa::worker::result_statement_test {

verify::ResultAttestation with_inputs(int count) {
  verify::ResultAttestation attestation;
  attestation.outputs = {{.name = "out", .sha256 = base::sha256("out")}};
  attestation.build_type = "https://test.example/job/v1";
  attestation.invocation = {.job = "1", .replica = 1, .attempt = 0};
  attestation.node = "https://test.example/node/n1";
  for (int i = 0; i < count; ++i) {
    attestation.materials.push_back(
        {.name = std::string(1000, 'x') + std::to_string(i), .uri = "", .sha256 = {}});
  }
  return attestation;
}

TEST(ResultStatement, ListsInputsOnlyAsLongAsItCanBeRead) {
  const base::SigningKey key = base::SigningKey::generate();
  const base::PublicKey signer = key.public_key();
  const auto materials = [&](int inputs) {
    const std::string line = sign_result(with_inputs(inputs), key).value();
    const auto payload = verify::verify_envelope(verify::parse_envelope(line, "envelope").value(),
                                                 std::span(&signer, 1));
    return std::get<verify::ResultAttestation>(
               verify::parse_statement(*payload, "statement").value())
        .materials;
  };
  EXPECT_EQ(materials(10).size(), 10U);
  const auto many = materials(4000);
  ASSERT_EQ(many.size(), 1U);
  EXPECT_EQ(many.front().name, "inputs.list");
}

TEST(ResultStatement, ThatCannotBeReadIsNotSigned) {
  verify::ResultAttestation attestation = with_inputs(0);
  attestation.outputs.front().name = std::string(2000, 'x');
  const auto signed_result = sign_result(attestation, base::SigningKey::generate());
  ASSERT_FALSE(signed_result);
  EXPECT_EQ(signed_result.error().code, core::ErrorCode::unsupported);
}

}  // namespace nexa::worker::result_statement_test
