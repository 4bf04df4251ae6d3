#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/os/subprocess.hpp"
#include "core/result.hpp"
#include "validator/compare/numbers.hpp"
#include "verify/compare/block_walk.hpp"
#include "verify/compare/result_file.hpp"

/// The content of a file as a stream of blocks. The reader runs in a process of its own, with
/// limits, because format libraries crash or exhaust memory on damaged files.
namespace nexa::verify::compare {

using validator::compare::NumberType;

enum class BlockKind : std::uint8_t {
  section,  ///< a variable, a table or the like begins; the data describe its type and shape
  shape,    ///< of the next numbers of a part: its extent, then the extent of one block
  text,     ///< lines
  numbers,
  error,  ///< the data are the message
  end,
};

struct ContentBlock {
  BlockKind kind = BlockKind::end;
  NumberType type = NumberType::u8;
  std::string part;       ///< such as `/group/variable` or `/variable@attribute`
  std::string_view data;  ///< valid until the next block
};

/// The reader's end. Equal content must give equal blocks.
class BlockWriter {
 public:
  static constexpr std::size_t block_bytes = std::size_t{1} << 20;

  BlockWriter(int socket, char* slots) : socket_(socket), slots_(slots) {}

  void section(const std::string& part, std::string_view description);
  /// A section for an array, whose numbers follow in the order of a `BlockWalk`.
  void array(const std::string& part, std::string_view type, const Extent& size,
             const Extent& block);
  /// A text that exceeds one block is replaced by its digest.
  void text(const std::string& part, std::string_view lines);
  /// Room for `block_bytes`, for the next call of `numbers`.
  [[nodiscard]] char* buffer();
  void numbers(const std::string& part, NumberType type, std::size_t count);
  void finish(const core::Result<void>& outcome);

 private:
  void send(BlockKind kind, const std::string& part, NumberType type, std::size_t bytes);
  void send_copy(BlockKind kind, const std::string& part, std::string_view data);

  int socket_;
  char* slots_;
  std::uint64_t sent_ = 0;
  std::uint64_t released_ = 0;
};

/// Writes the content of a file. An error has the part in `where.file`.
using ContentReader = std::function<core::Result<void>(const ResultFile&, BlockWriter&)>;

core::Error damaged_part(std::string part, std::string message);

/// The comparer's end.
class ReaderProcess {
 public:
  /// Errors: `io`.
  static core::Result<std::unique_ptr<ReaderProcess>> start(const ResultFile& file,
                                                            const ContentReader& reader);
  ReaderProcess(const ReaderProcess&) = delete;
  ReaderProcess& operator=(const ReaderProcess&) = delete;
  ~ReaderProcess();

  /// A reader that crashes or exceeds a limit gives an `error` block.
  ContentBlock next();

 private:
  ReaderProcess() = default;
  ContentBlock failure();

  base::FileDescriptor socket_;
  char* slots_ = nullptr;
  std::optional<base::Subprocess> child_;
  std::uint64_t received_ = 0;
  std::string last_part_;
  std::string problem_;
};

}  // namespace nexa::verify::compare
