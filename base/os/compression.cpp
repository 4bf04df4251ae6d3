#include "base/os/compression.hpp"

#include <zstd.h>

#include <memory>

#include "core/assert.hpp"

namespace nexa::base {

constexpr std::string_view frame_magic = "\x28\xb5\x2f\xfd";

std::string compress(std::string_view bytes) {
  thread_local const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(),
                                                                                  ZSTD_freeCCtx);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
  std::string frame(ZSTD_compressBound(bytes.size()), '\0');
  const std::size_t size =
      ZSTD_compress2(context.get(), frame.data(), frame.size(), bytes.data(), bytes.size());
  NEXA_ASSERT(ZSTD_isError(size) == 0, "there is memory to compress a record");
  frame.resize(size);
  frame.shrink_to_fit();
  return frame;
}

bool is_compressed(std::string_view bytes) {
  return bytes.starts_with(frame_magic);
}

std::string_view find_frame(std::string_view bytes) {
  for (std::size_t at = bytes.find(frame_magic); at != std::string_view::npos;
       at = bytes.find(frame_magic, at + 1)) {
    const std::string_view rest = bytes.substr(at);
    const std::size_t size = ZSTD_findFrameCompressedSize(rest.data(), rest.size());
    if (ZSTD_isError(size) == 0) return rest.substr(0, size);
  }
  return {};
}

core::Result<std::string> decompress(std::string_view frame, std::size_t most_bytes) {
  thread_local const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(),
                                                                                  ZSTD_freeDCtx);
  // The values for an error and for an unknown size are above any limit.
  const auto size = ZSTD_getFrameContentSize(frame.data(), frame.size());
  if (size <= most_bytes) {
    std::string bytes(size, '\0');
    if (ZSTD_decompressDCtx(context.get(), bytes.data(), bytes.size(), frame.data(),
                            frame.size()) == size)
      return bytes;
  }
  return core::make_error(core::ErrorCode::corrupt, "the checksum does not match");
}

}  // namespace nexa::base
