#include "worker/result_statement.hpp"

#include <gtest/gtest.h>

#include <span>
#include <string>
#include <variant>

#include "io/crypto/sha256.hpp"

namespace nexa::worker::result_statement_test {

io::ResultAttestation with_inputs(int count) {
  io::ResultAttestation attestation;
  attestation.outputs = {{.name = "out", .sha256 = io::sha256("out")}};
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
  const io::SigningKey key = io::SigningKey::generate();
  const io::PublicKey signer = key.public_key();
  const auto materials = [&](int inputs) {
    const std::string line = sign_result(with_inputs(inputs), key).value();
    const auto payload =
        io::verify_envelope(io::parse_envelope(line, "envelope").value(), std::span(&signer, 1));
    return std::get<io::ResultAttestation>(io::parse_statement(*payload, "statement").value())
        .materials;
  };
  EXPECT_EQ(materials(10).size(), 10U);
  const auto many = materials(4000);
  ASSERT_EQ(many.size(), 1U);
  EXPECT_EQ(many.front().name, "inputs.list");
}

TEST(ResultStatement, ThatCannotBeReadIsNotSigned) {
  io::ResultAttestation attestation = with_inputs(0);
  attestation.outputs.front().name = std::string(2000, 'x');
  const auto signed_result = sign_result(attestation, io::SigningKey::generate());
  ASSERT_FALSE(signed_result);
  EXPECT_EQ(signed_result.error().code, core::ErrorCode::unsupported);
}

}  // namespace nexa::worker::result_statement_test
