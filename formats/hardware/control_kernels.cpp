#include "formats/hardware/control_kernels.hpp"

#include <zlib.h>

#include <Eigen/Core>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/crypto/sha256.hpp"

namespace nexa::formats {
namespace {

/// The finalizer of SplitMix64 (Steele, Lea, Flood, OOPSLA 2014). It is a bijection, so a wrong bit
/// cannot disappear in it.
constexpr std::uint64_t scrambled(std::uint64_t word) {
  word = (word ^ (word >> 30U)) * 0xbf58476d1ce4e5b9U;
  word = (word ^ (word >> 27U)) * 0x94d049bb133111ebU;
  return word ^ (word >> 31U);
}

/// The input generator and the checksum of one kernel.
class KernelData {
 public:
  KernelData(const core::Digest& seed, std::string_view kernel) {
    const core::Digest key = base::sha256(core::to_hex(seed) + std::string(kernel));
    for (std::size_t i = 0; i < sizeof state_; ++i) state_ = state_ << 8U | key.bytes.at(i);
  }

  std::uint64_t next() { return scrambled(state_ += 0x9e3779b97f4a7c15U); }
  void add(std::uint64_t word) { checksum_ = scrambled(checksum_ + 1) ^ word; }
  void add(const core::Digest& digest) {
    for (const std::uint8_t byte : digest.bytes) add(byte);
  }
  [[nodiscard]] std::uint64_t checksum() const { return checksum_; }

 private:
  std::uint64_t state_ = 0;
  std::uint64_t checksum_ = 0;
};

/// Multiplies matrices of integers whose magnitude is at most 2^`bits`. Every partial sum is an
/// integer that `Real` holds exactly, so neither the order of summation nor fused multiply-add can
/// change the result.
template <class Real>
void multiply_exactly(KernelData& data, unsigned bits) {
  using Matrix = Eigen::Matrix<Real, Eigen::Dynamic, Eigen::Dynamic>;
  constexpr Eigen::Index order = 128;
  std::array<Matrix, 2> factors{Matrix(order, order), Matrix(order, order)};
  for (Matrix& factor : factors) {
    for (Eigen::Index i = 0; i < factor.size(); ++i) {
      const auto value = static_cast<std::int64_t>(data.next() >> (63U - bits));
      factor.data()[i] = static_cast<Real>(value - (std::int64_t{1} << bits));
    }
  }
  Matrix product(order, order);
  product.noalias() = factors[0] * factors[1];
  for (Eigen::Index i = 0; i < product.size(); ++i) {
    const auto value = static_cast<double>(product.data()[i]);
    data.add(value == 0 ? 0 : std::bit_cast<std::uint64_t>(value));  // the sign of zero may differ
  }
}

void algebra_kernel(KernelData& data) {
  multiply_exactly<double>(data, 23);  // 2 * 23 + log2(order) = 53 bits
  multiply_exactly<float>(data, 8);    // 23 bits
}

void integer_kernel(KernelData& data) {
  __extension__ using DoubleWord = unsigned __int128;
  constexpr int rounds = 200'000;
  std::uint64_t value = data.next();
  for (int round = 0; round < rounds; ++round) {
    const std::uint64_t operand = data.next();
    const std::uint64_t divisor = (operand >> (operand & 63U)) | 1U;
    const DoubleWord product = DoubleWord{value} * operand;
    value = std::rotl(static_cast<std::uint64_t>(product >> 64U), std::popcount(operand)) +
            static_cast<std::uint64_t>(product % divisor) + value / divisor;
    data.add(value);
  }
}

/// Random bytes with repeated passages, so that deflate emits both literals and matches.
std::string compressible_bytes(KernelData& data, std::size_t size) {
  std::string bytes;
  bytes.reserve(size);
  while (bytes.size() < size) {
    const std::uint64_t word = data.next();
    const std::size_t length = 4 + (word >> 8U & 31U);
    const std::size_t distance = length + (word >> 16U & 8191U);
    if ((word & 1U) != 0 && distance <= bytes.size()) {
      bytes += bytes.substr(bytes.size() - distance, length);
    } else {
      for (unsigned shift = 8; shift < 64; shift += 8) bytes += static_cast<char>(word >> shift);
    }
  }
  return bytes;
}

void hashing_kernel(KernelData& data) {
  constexpr int rounds = 64;
  std::string bytes = compressible_bytes(data, std::size_t{64} << 10U);
  for (int round = 0; round < rounds; ++round) {
    const core::Digest digest = base::sha256(bytes);
    data.add(digest);
    bytes.insert(0, core::to_hex(digest));
  }
}

/// Only the round trip counts: the compressed bytes depend on the zlib implementation.
void compression_kernel(KernelData& data) {
  const std::string original = compressible_bytes(data, std::size_t{512} << 10U);
  uLongf packed_size = ::compressBound(original.size());
  std::vector<Bytef> packed(packed_size);
  const int deflated = ::compress(packed.data(), &packed_size,
                                  reinterpret_cast<const Bytef*>(original.data()), original.size());
  std::string restored(original.size(), '\0');
  uLongf restored_size = restored.size();
  auto* const target = reinterpret_cast<Bytef*>(restored.data());
  const int inflated = ::uncompress(target, &restored_size, packed.data(), packed_size);
  data.add(deflated == Z_OK && inflated == Z_OK ? restored_size : 0);
  data.add(::crc32_z(0, target, restored.size()));
  data.add(base::sha256(restored));
}

/// Writes a pattern, inverts it in descending order, updates it at random addresses, and reads it.
void memory_kernel(KernelData& data) {
  constexpr std::size_t words = std::size_t{1} << 21U;
  std::vector<std::uint64_t> buffer(words);
  volatile std::uint64_t* const memory = buffer.data();
  const std::uint64_t stride = data.next() | 1U;
  for (std::size_t i = 0; i < words; ++i) memory[i] = (i + 1) * stride;
  for (std::size_t i = words; i-- > 0;) memory[i] = ~memory[i];
  for (std::size_t i = 0; i < words / 16; ++i) {
    const std::uint64_t word = data.next();
    memory[word % words] = memory[word % words] ^ word;
  }
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < words; ++i) sum = (sum ^ (sum >> 29U)) * stride + memory[i];
  data.add(sum);
}

struct ControlKernel {
  std::string_view name;
  void (*run)(KernelData& data);
};

}  // namespace

std::string run_control_kernels(const core::Digest& seed) {
  constexpr std::array<ControlKernel, 5> kernels{{{"algebra", algebra_kernel},
                                                  {"integer", integer_kernel},
                                                  {"hashing", hashing_kernel},
                                                  {"compression", compression_kernel},
                                                  {"memory", memory_kernel}}};
  std::string text;
  for (const ControlKernel& kernel : kernels) {
    KernelData data(seed, kernel.name);
    kernel.run(data);
    text += std::string(kernel.name) + ' ' + core::to_hex(data.checksum()) + '\n';
  }
  return text;
}

}  // namespace nexa::formats
