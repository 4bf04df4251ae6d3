#include "formats/hardware/gpu_ids.hpp"

#include <algorithm>
#include <span>

namespace nexa::formats {
namespace {

struct GpuIdRange {
  std::uint16_t vendor;
  std::uint16_t first;
  std::uint16_t last;
  std::string_view name;
};

constexpr std::uint16_t nvidia_id = 0x10de;
constexpr std::uint16_t amd_id = 0x1002;
constexpr std::uint16_t intel_id = 0x8086;

constexpr GpuIdRange gpu_models_by_id[] = {
    {nvidia_id, 0x1021, 0x1021, "Tesla K20Xm"},
    {nvidia_id, 0x1023, 0x1023, "Tesla K40m"},
    {nvidia_id, 0x1028, 0x1028, "Tesla K20m"},
    {nvidia_id, 0x102d, 0x102d, "Tesla K80"},
    {nvidia_id, 0x13bd, 0x13bd, "Tesla M10"},
    {nvidia_id, 0x13f2, 0x13f2, "Tesla M60"},
    {nvidia_id, 0x17fd, 0x17fd, "Tesla M40"},
    {nvidia_id, 0x15f7, 0x15f9, "Tesla P100"},
    {nvidia_id, 0x1b38, 0x1b38, "Tesla P40"},
    {nvidia_id, 0x1bb3, 0x1bb3, "Tesla P4"},
    {nvidia_id, 0x1bb4, 0x1bb4, "Tesla P6"},
    {nvidia_id, 0x1db0, 0x1db8, "Tesla V100"},
    {nvidia_id, 0x1df6, 0x1df6, "Tesla V100S"},
    {nvidia_id, 0x1eb4, 0x1eb4, "T4G"},
    {nvidia_id, 0x1eb8, 0x1eb8, "Tesla T4"},
    {nvidia_id, 0x20b0, 0x20b5, "A100"},
    {nvidia_id, 0x20b7, 0x20b7, "A30"},
    {nvidia_id, 0x20b8, 0x20b8, "A100X"},
    {nvidia_id, 0x20b9, 0x20b9, "A30X"},
    {nvidia_id, 0x20bd, 0x20bd, "A800"},
    {nvidia_id, 0x20f0, 0x20f2, "A100"},
    {nvidia_id, 0x20f3, 0x20f6, "A800"},
    {nvidia_id, 0x2235, 0x2235, "A40"},
    {nvidia_id, 0x2236, 0x2236, "A10"},
    {nvidia_id, 0x2237, 0x2237, "A10G"},
    {nvidia_id, 0x2238, 0x2238, "A10M"},
    {nvidia_id, 0x230c, 0x230e, "H20"},
    {nvidia_id, 0x2313, 0x2313, "H100"},
    {nvidia_id, 0x2321, 0x2321, "H100"},
    {nvidia_id, 0x2322, 0x2324, "H800"},
    {nvidia_id, 0x2328, 0x232c, "H20"},
    {nvidia_id, 0x2330, 0x2331, "H100"},
    {nvidia_id, 0x2335, 0x2335, "H200"},
    {nvidia_id, 0x2336, 0x2339, "H100"},
    {nvidia_id, 0x233a, 0x233a, "H800"},
    {nvidia_id, 0x233b, 0x233b, "H200"},
    {nvidia_id, 0x233d, 0x233d, "H100"},
    {nvidia_id, 0x2342, 0x2342, "GH200"},
    {nvidia_id, 0x2348, 0x2348, "GH200"},
    {nvidia_id, 0x26b5, 0x26b5, "L40"},
    {nvidia_id, 0x26b7, 0x26b7, "L20"},
    {nvidia_id, 0x26b8, 0x26b8, "L40G"},
    {nvidia_id, 0x26b9, 0x26b9, "L40S"},
    {nvidia_id, 0x26ba, 0x26ba, "L20"},
    {nvidia_id, 0x26bb, 0x26bb, "L30"},
    {nvidia_id, 0x26f5, 0x26f5, "L40"},
    {nvidia_id, 0x27b6, 0x27b6, "L2"},
    {nvidia_id, 0x27b7, 0x27b7, "L16"},
    {nvidia_id, 0x27b8, 0x27b8, "L4"},
    {nvidia_id, 0x2901, 0x2909, "B200"},
    {nvidia_id, 0x2920, 0x2920, "B100"},
    {nvidia_id, 0x2941, 0x2941, "GB200"},
    {nvidia_id, 0x29bc, 0x29bc, "B100"},
    {nvidia_id, 0x3182, 0x3182, "B300"},
    {nvidia_id, 0x31a1, 0x31a1, "GB300"},
    {nvidia_id, 0x31c2, 0x31c3, "GB300"},
    {nvidia_id, 0x2bb5, 0x2bb5, "RTX PRO 6000 Blackwell Server Edition"},
    {nvidia_id, 0x2c3a, 0x2c3a, "RTX PRO 4500 Blackwell Server Edition"},
    {nvidia_id, 0x2e12, 0x2e12, "GB10"},
    {nvidia_id, 0x2203, 0x2203, "GeForce RTX 3090 Ti"},
    {nvidia_id, 0x2204, 0x2204, "GeForce RTX 3090"},
    {nvidia_id, 0x2206, 0x2206, "GeForce RTX 3080"},
    {nvidia_id, 0x2230, 0x2230, "RTX A6000"},
    {nvidia_id, 0x2231, 0x2231, "RTX A5000"},
    {nvidia_id, 0x2484, 0x2484, "GeForce RTX 3070"},
    {nvidia_id, 0x24b0, 0x24b0, "RTX A4000"},
    {nvidia_id, 0x2503, 0x2504, "GeForce RTX 3060"},
    {nvidia_id, 0x2684, 0x2684, "GeForce RTX 4090"},
    {nvidia_id, 0x26b1, 0x26b1, "RTX 6000 Ada"},
    {nvidia_id, 0x2704, 0x2704, "GeForce RTX 4080"},
    {nvidia_id, 0x2786, 0x2786, "GeForce RTX 4070"},
    {nvidia_id, 0x2882, 0x2882, "GeForce RTX 4060"},
    {nvidia_id, 0x2b85, 0x2b85, "GeForce RTX 5090"},
    {nvidia_id, 0x2bb1, 0x2bb1, "RTX PRO 6000 Blackwell"},
    {nvidia_id, 0x2c02, 0x2c02, "GeForce RTX 5080"},
    {nvidia_id, 0x2c05, 0x2c05, "GeForce RTX 5070 Ti"},
    {nvidia_id, 0x2f04, 0x2f04, "GeForce RTX 5070"},
    {amd_id, 0x6860, 0x6860, "Instinct MI25"},
    {amd_id, 0x738c, 0x738e, "Instinct MI100"},
    {amd_id, 0x7408, 0x7408, "Instinct MI250X"},
    {amd_id, 0x740c, 0x740c, "Instinct MI250"},
    {amd_id, 0x740f, 0x740f, "Instinct MI210"},
    {amd_id, 0x74a0, 0x74a0, "Instinct MI300A"},
    {amd_id, 0x74a1, 0x74a1, "Instinct MI300X"},
    {amd_id, 0x74a2, 0x74a2, "Instinct MI308X"},
    {amd_id, 0x74a5, 0x74a5, "Instinct MI325X"},
    {amd_id, 0x74a9, 0x74a9, "Instinct MI300X"},
    {amd_id, 0x74b5, 0x74b5, "Instinct MI300X"},
    {amd_id, 0x74b9, 0x74b9, "Instinct MI325X"},
    {amd_id, 0x74bd, 0x74bd, "Instinct MI300X"},
    {amd_id, 0x75a0, 0x75a0, "Instinct MI350X"},
    {amd_id, 0x75a3, 0x75a3, "Instinct MI355X"},
    {amd_id, 0x7362, 0x7362, "Radeon PRO V520"},
    {amd_id, 0x73a1, 0x73a1, "Radeon PRO V620"},
    {amd_id, 0x73ae, 0x73ae, "Radeon PRO V620"},
    {amd_id, 0x7460, 0x7461, "Radeon PRO V710"},
    {amd_id, 0x744c, 0x744c, "Radeon RX 7900"},
    {amd_id, 0x7550, 0x7550, "Radeon RX 9070"},
    {amd_id, 0x7551, 0x7551, "Radeon AI PRO R9700"},
    {intel_id, 0x0bd4, 0x0bd6, "Data Center GPU Max 1550"},
    {intel_id, 0x0bd7, 0x0bd8, "Data Center GPU Max 1350"},
    {intel_id, 0x0bd9, 0x0bdb, "Data Center GPU Max 1100"},
    {intel_id, 0x56c0, 0x56c0, "Data Center GPU Flex 170"},
    {intel_id, 0x56c1, 0x56c1, "Data Center GPU Flex 140"},
    {intel_id, 0x56a0, 0x56a0, "Arc A770"},
    {intel_id, 0x56a1, 0x56a1, "Arc A750"},
    {intel_id, 0xe20b, 0xe20b, "Arc B580"},
    {intel_id, 0xe20c, 0xe20c, "Arc B570"},
};

/// Makers number the models of a chip consecutively. The first range that matches counts.
constexpr GpuIdRange gpu_families_by_id[] = {
    {nvidia_id, 0x25b6, 0x25b6, "Ampere [Data Center GPU]"},
    {nvidia_id, 0x15f0, 0x15ff, "Pascal [Data Center GPU]"},
    {nvidia_id, 0x1db0, 0x1dff, "Volta [Data Center GPU]"},
    {nvidia_id, 0x2080, 0x20ff, "Ampere [Data Center GPU]"},
    {nvidia_id, 0x2300, 0x237f, "Hopper [Data Center GPU]"},
    {nvidia_id, 0x2900, 0x29ff, "Blackwell [Data Center GPU]"},
    {nvidia_id, 0x3180, 0x33ff, "Blackwell [Data Center GPU]"},
    {nvidia_id, 0x1340, 0x143f, "Maxwell [GeForce or Quadro]"},
    {nvidia_id, 0x17c0, 0x17ff, "Maxwell [GeForce or Quadro]"},
    {nvidia_id, 0x1b00, 0x1d7f, "Pascal [GeForce or Quadro]"},
    {nvidia_id, 0x1e00, 0x1fff, "Turing [GeForce or Quadro]"},
    {nvidia_id, 0x2180, 0x21ff, "Turing [GeForce or Quadro]"},
    {nvidia_id, 0x2200, 0x227f, "Ampere [GeForce or RTX]"},
    {nvidia_id, 0x2400, 0x25ff, "Ampere [GeForce or RTX]"},
    {nvidia_id, 0x2680, 0x28ff, "Ada [GeForce or RTX]"},
    {nvidia_id, 0x2b80, 0x2f7f, "Blackwell [GeForce or RTX]"},
    {amd_id, 0x1586, 0x1586, "Strix Halo [Radeon]"},
    {amd_id, 0x66a0, 0x66a1, "Vega [Instinct]"},
    {amd_id, 0x7388, 0x739f, "CDNA [Instinct]"},
    {amd_id, 0x7408, 0x7410, "CDNA [Instinct]"},
    {amd_id, 0x74a0, 0x74bf, "CDNA [Instinct]"},
    {amd_id, 0x75a0, 0x75bf, "CDNA [Instinct]"},
    {amd_id, 0x66a2, 0x66af, "Vega [Radeon]"},
    {amd_id, 0x67c0, 0x67ff, "Polaris [Radeon]"},
    {amd_id, 0x6860, 0x687f, "Vega [Radeon]"},
    {amd_id, 0x7310, 0x759f, "Navi [Radeon]"},
    {intel_id, 0x0b69, 0x0b6e, "Ponte Vecchio"},
    {intel_id, 0x0bd0, 0x0bdb, "Ponte Vecchio"},
    {intel_id, 0x56c0, 0x56cf, "Data Center GPU Flex"},
    {intel_id, 0x5690, 0x56bf, "Alchemist [Arc]"},
    {intel_id, 0xe200, 0xe22f, "Battlemage [Arc]"},
};

std::string_view name_in(std::span<const GpuIdRange> table, std::uint16_t vendor,
                         std::uint16_t device) {
  const auto found = std::find_if(table.begin(), table.end(), [&](const GpuIdRange& range) {
    return range.vendor == vendor && range.first <= device && device <= range.last;
  });
  return found == table.end() ? "" : found->name;
}

}  // namespace

KnownGpu known_gpu(std::uint16_t vendor, std::uint16_t device) {
  const std::string_view model = name_in(gpu_models_by_id, vendor, device);
  if (!model.empty()) return {model, true, tier::GpuForm::card};
  const std::string_view family = name_in(gpu_families_by_id, vendor, device);
  if (!family.empty()) return {family, false, tier::GpuForm::card};
  const bool is_amd_apu = vendor == amd_id && device < 0x2000;
  return {"", false, is_amd_apu ? tier::GpuForm::integrated : tier::GpuForm::unknown};
}

}  // namespace nexa::formats
