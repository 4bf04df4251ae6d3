#include "base/os/text_source.hpp"

#include <lzma.h>
#include <zstd.h>

#include <algorithm>
#include <cstring>
#include <string_view>
#include <utility>

namespace nexa::base {
namespace {

using core::Result;
using namespace std::string_view_literals;

constexpr std::size_t text_chunk_bytes = std::size_t{64} << 10;

/// Converts another source chunk by chunk.
class ConvertedSource : public ByteSource {
 public:
  explicit ConvertedSource(std::unique_ptr<ByteSource> source) : source_(std::move(source)) {}

  Result<std::size_t> read(std::span<char> buffer) final {
    while (!buffer.empty()) {
      if (rest_.size() < least_input && !has_ended_) {
        input_ = std::string(rest_);
        const std::size_t kept = input_.size();
        input_.resize(kept + text_chunk_bytes);
        const auto count = source_->read(std::span(input_).subspan(kept));
        if (!count) return count;
        rest_ = std::string_view(input_).substr(0, kept + *count);
        has_ended_ = *count == 0;
        continue;
      }
      const std::size_t before = rest_.size();
      const auto count = convert(rest_, buffer, has_ended_);
      if (!count || *count != 0 || (has_ended_ && rest_.size() == before)) return count;
    }
    return std::size_t{0};
  }
  [[nodiscard]] const std::string& name() const final { return source_->name(); }
  [[nodiscard]] std::uint64_t size_hint() const final { return source_->size_hint(); }

 protected:
  static constexpr std::size_t least_input = 4;

  /// Consumes from `input`, which has `least_input` bytes unless it `is_last`.
  virtual Result<std::size_t> convert(std::string_view& input, std::span<char> output,
                                      bool is_last) = 0;

  [[nodiscard]] core::Error damaged(const std::string& format) const {
    return core::make_error(core::ErrorCode::corrupt,
                            "the " + format + " data of '" + name() + "' are corrupt or incomplete",
                            "check it with '" + format + " -t', and copy it again", {name(), 0, 0});
  }

 private:
  std::unique_ptr<ByteSource> source_;
  std::string input_;
  std::string_view rest_;
  bool has_ended_ = false;
};

class XzSource final : public ConvertedSource {
 public:
  explicit XzSource(std::unique_ptr<ByteSource> source)
      : ConvertedSource(std::move(source)),
        status_(lzma_stream_decoder(&stream_, std::uint64_t{1} << 31U, LZMA_CONCATENATED)) {}
  XzSource(const XzSource&) = delete;
  XzSource& operator=(const XzSource&) = delete;
  ~XzSource() override { lzma_end(&stream_); }

 private:
  Result<std::size_t> convert(std::string_view& input, std::span<char> output,
                              bool is_last) override {
    if (status_ == LZMA_STREAM_END) return std::size_t{0};
    stream_.next_in = reinterpret_cast<const std::uint8_t*>(input.data());
    stream_.avail_in = input.size();
    stream_.next_out = reinterpret_cast<std::uint8_t*>(output.data());
    stream_.avail_out = output.size();
    if (status_ == LZMA_OK) status_ = lzma_code(&stream_, is_last ? LZMA_FINISH : LZMA_RUN);
    input.remove_prefix(input.size() - stream_.avail_in);
    const std::size_t count = output.size() - stream_.avail_out;
    if (status_ == LZMA_STREAM_END || (status_ == LZMA_OK && (count != 0 || !is_last)))
      return count;
    return damaged("xz");
  }

  lzma_stream stream_ = LZMA_STREAM_INIT;
  lzma_ret status_;
};

class ZstdSource final : public ConvertedSource {
 public:
  using ConvertedSource::ConvertedSource;

 private:
  Result<std::size_t> convert(std::string_view& input, std::span<char> output,
                              bool is_last) override {
    if (is_last && input.empty() && is_between_frames_) return std::size_t{0};
    ZSTD_inBuffer from{input.data(), input.size(), 0};
    ZSTD_outBuffer to{output.data(), output.size(), 0};
    const std::size_t status = ZSTD_decompressStream(stream_.get(), &to, &from);
    input.remove_prefix(from.pos);
    is_between_frames_ = status == 0;
    const bool is_cut = is_last && input.empty() && to.pos == 0 && !is_between_frames_;
    if (ZSTD_isError(status) != 0 || is_cut) return damaged("zstd");
    return to.pos;
  }

  std::unique_ptr<ZSTD_DStream, decltype(&ZSTD_freeDStream)> stream_{ZSTD_createDStream(),
                                                                     ZSTD_freeDStream};
  bool is_between_frames_ = false;
};

class Utf16Source final : public ConvertedSource {
 public:
  Utf16Source(std::unique_ptr<ByteSource> source, bool is_big_endian)
      : ConvertedSource(std::move(source)), high_byte_(is_big_endian ? 0 : 1) {}

 private:
  Result<std::size_t> convert(std::string_view& input, std::span<char> output,
                              bool is_last) override {
    const auto unit_at = [&](std::size_t at) -> std::uint32_t {
      return static_cast<unsigned char>(input[at + high_byte_]) * 256U +
             static_cast<unsigned char>(input[at + 1 - high_byte_]);
    };
    while (pending_.size() < output.size() && input.size() >= (is_last ? 2 : least_input)) {
      std::uint32_t point = unit_at(0);
      if (point >> 10U == 0x36 && input.size() >= 4 && unit_at(2) >> 10U == 0x37) {
        point = 0x10000 + ((point & 0x3ffU) << 10U) + (unit_at(2) & 0x3ffU);
        input.remove_prefix(2);
      }
      input.remove_prefix(2);
      const unsigned more = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
      pending_ += static_cast<char>((more == 0 ? 0 : 0xff80U >> more) | point >> 6 * more);
      for (unsigned i = more; i-- != 0;)
        pending_ += static_cast<char>(0x80U | (point >> 6 * i & 0x3fU));
    }
    const std::size_t count = pending_.copy(output.data(), output.size());
    pending_.erase(0, count);
    return count;
  }

  std::size_t high_byte_;
  std::string pending_;
};

/// Repeats what was read to look at the start of a source.
class RewoundSource final : public ByteSource {
 public:
  RewoundSource(TextSource text, bool converts_returns)
      : text_(std::move(text)), converts_returns_(converts_returns) {}

  Result<std::size_t> read(std::span<char> buffer) override {
    Result<std::size_t> count = text_.head.copy(buffer.data(), buffer.size(), used_);
    used_ += *count;
    if (*count == 0) count = text_.bytes->read(buffer);
    if (count && converts_returns_) std::replace(buffer.data(), buffer.data() + *count, '\r', '\n');
    return count;
  }
  [[nodiscard]] const std::string& name() const override { return text_.bytes->name(); }
  [[nodiscard]] std::uint64_t size_hint() const override { return text_.bytes->size_hint(); }

 private:
  TextSource text_;
  bool converts_returns_;
  std::size_t used_ = 0;
};

/// `is_text`: also drops a byte order mark and converts line ends.
Result<TextSource> with_head(std::unique_ptr<ByteSource> source, bool is_text) {
  std::string head(text_chunk_bytes, '\0');
  std::size_t size = 0;
  for (std::size_t more = 1; more != 0 && size < head.size(); size += more) {
    const auto count = source->read(std::span(head).subspan(size));
    if (!count) return count.error();
    more = *count;
  }
  head.resize(size);
  if (is_text && head.starts_with("\xef\xbb\xbf")) head.erase(0, 3);
  const bool has_returns = is_text && head.find('\n') == std::string::npos;
  if (has_returns) std::replace(head.begin(), head.end(), '\r', '\n');
  const bool converts = has_returns && head.find('\n') + 1 < head.size();
  return TextSource{std::make_unique<RewoundSource>(TextSource{std::move(source), head}, converts),
                    head};
}

}  // namespace

Result<TextSource> open_text(std::unique_ptr<ByteSource> source) {
  auto text = with_head(std::move(source), false);
  if (text && text->head.starts_with("\xfd"
                                     "7zXZ\0"sv)) {
    text = with_head(std::make_unique<XzSource>(std::move(text->bytes)), false);
  } else if (text && text->head.starts_with("\x28\xb5\x2f\xfd")) {
    text = with_head(std::make_unique<ZstdSource>(std::move(text->bytes)), false);
  }
  if (!text) return text;
  const std::string_view head = text->head;
  const auto has_zeros_at = [head](std::size_t at) {
    return head.size() >= 4 && head[at] == 0 && head[at + 2] == 0 && head[1 - at] != 0 &&
           head[3 - at] != 0;
  };
  const bool is_big_endian = head.starts_with("\xfe\xff") || has_zeros_at(0);
  const bool is_little_endian =
      (head.starts_with("\xff\xfe") && !head.starts_with("\xff\xfe\0\0"sv)) || has_zeros_at(1);
  if (is_big_endian || is_little_endian) {
    text->bytes = std::make_unique<Utf16Source>(std::move(text->bytes), is_big_endian);
  }
  return with_head(std::move(text->bytes), true);
}

Result<TextSource> open_text(const std::string& path) {
  auto source = open_bytes(path);
  if (!source) return source.error();
  return open_text(std::move(*source));
}

}  // namespace nexa::base
