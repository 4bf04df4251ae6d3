#include "journal/ledger_opening.hpp"

#include <bit>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <span>
#include <system_error>
#include <utility>
#include <vector>

#include "base/text/hex.hpp"
#include "base/text/json_record.hpp"
#include "base/text/source.hpp"
#include "base/text/strict_json.hpp"
#include "core/bytes/hex.hpp"
#include "journal/ledger_line.hpp"

namespace nexa::journal {
namespace {

using core::ErrorCode;
using core::Result;

constexpr std::string_view opening_front = R"({"schema":"nexa.ledger-opening/)";
constexpr std::string_view opening_schema = "nexa.ledger-opening/1";
constexpr std::size_t longest_opening_header = 8192;

void opening_fields(base::JsonRecord& json, LedgerOpening& opening) {
  constexpr std::uint64_t most = std::uint64_t{1} << 60;
  std::string schema(opening_schema);
  std::uint64_t entries = opening.chain.size();
  core::Duration time = opening.time.time_since_epoch();
  core::Digest head = opening.chain.head();
  std::vector<std::string> texts;
  for (const core::Digest& one : opening.chain.tree().subtrees())
    texts.push_back(core::to_hex(one));
  json.field("schema", schema);
  json.field("ledger", opening.origin);
  json.field("entries", entries, 1, most);
  json.field("bytes", opening.bytes, 1, most);
  json.field("t_us", time);
  json.field("head", head);
  json.field("subtrees", texts);
  json.field("body_bytes", opening.body_bytes, 0, most);
  json.field("body_sha256", opening.body_digest);
  // The hash chain and the checkpoints vouch for the other members.
  const core::Digest expected = base::sha256(opening.origin + ' ' + std::to_string(time.count()));
  core::Digest stored = expected;
  if (json.has("name_and_time_sha256", true)) json.field("name_and_time_sha256", stored);
  if (!json.is_reading()) return;
  json.require(stored == expected, "name_and_time_sha256", "the digest of 'ledger' and 't_us'");
  std::vector<core::Digest> subtrees;
  for (const std::string& text : texts) {
    if (const auto digest = base::digest_of_hex(text)) subtrees.push_back(*digest);
  }
  json.require(
      subtrees.size() == texts.size() && std::cmp_equal(texts.size(), std::popcount(entries)),
      "subtrees", "a digest for each bit of 'entries'");
  opening.time = core::Time{time};
  opening.chain = {base::sha256_of_parts, {base::sha256_of_parts, entries, subtrees}, head};
}

core::Error damaged_opening(const std::string& path) {
  return core::make_error(ErrorCode::corrupt, "the opening of the ledger is damaged", {},
                          {.file = path, .line = 0, .column = 0});
}

bool take_account_line(std::string_view line, const LedgerLines::TakeAccount& take) {
  const std::size_t first = line.find(' ');
  const std::size_t second = line.find(' ', first + 1);
  if (second == std::string_view::npos) return false;
  const auto debits = ledger::parse_amount(line.substr(0, first));
  const auto credits = ledger::parse_amount(line.substr(first + 1, second - first - 1));
  if (!debits || !credits) return false;
  take(line.substr(second + 1), {.debits_posted = *debits, .credits_posted = *credits});
  return true;
}

}  // namespace

std::string LedgerOpening::header() const {
  return base::write_json(
             [this](base::JsonRecord& json) { opening_fields(json, base::for_writing(*this)); }) +
         '\n';
}

Result<LedgerOpening> parse_opening(std::string_view front, const std::string& path) {
  LedgerOpening opening;
  if (!front.starts_with(opening_front)) return opening;
  const std::string_view line = front.substr(0, front.find('\n'));
  if (!line.substr(opening_front.size()).starts_with("1\"")) {
    return core::make_error(ErrorCode::unsupported,
                            "the opening of the ledger is newer than this release can read", {},
                            {.file = path, .line = 1, .column = 1});
  }
  const auto json = base::parse_strict_json(line, path);
  const auto fields = [&](base::JsonRecord& record) { opening_fields(record, opening); };
  if (!json || !base::read_json(*json, path, fields)) return damaged_opening(path);
  opening.header_bytes = line.size() + 1;
  return opening;
}

Result<LedgerOpening> read_opening(base::StorageFile& file, const std::string& path) {
  std::string front(longest_opening_header, '\0');
  std::size_t size = 0;
  while (size < front.size()) {
    const auto count = file.read(size, std::span(front).subspan(size));
    if (!count) return count.error();
    if (*count == 0) break;
    size += *count;
  }
  return parse_opening(std::string_view(front).substr(0, size), path);
}

Result<LedgerOpening> read_opening(base::Storage& storage, const std::string& path) {
  const auto file = storage.open(path, base::Storage::Mode::read);
  if (!file) return file.error();
  return read_opening(**file, path);
}

Result<void> require_whole_ledger(const std::string& path) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return {};
  const auto opening = read_opening(base::posix_storage(), path);
  if (!opening || opening->is_empty()) return {};
  return core::make_error(ErrorCode::invalid_argument,
                          "the first " + std::to_string(opening->chain.size()) + " entries of " +
                              base::in_quotes(path) + " have been archived",
                          "'nexa backup --archive-ledger DIR' brings the archive up to date; then "
                          "use DIR/ledger.jsonl, which has all entries");
}

LedgerLines::LedgerLines(std::string path, std::unique_ptr<base::ByteSource> source)
    : path_(std::move(path)), lines_(std::move(source), longest_ledger_line) {}

Result<LedgerLines> LedgerLines::open(const std::string& path) {
  auto source = base::open_bytes(path);
  if (!source) return source.error();
  LedgerLines lines(path, std::move(*source));
  const auto more = lines.lines_.next(lines.first_);
  if (!more) return more.error();
  auto opening = parse_opening(lines.first_, path);
  if (!opening) return opening.error();
  lines.opening_ = std::move(*opening);
  lines.has_first_ = *more && lines.opening_.is_empty();
  return lines;
}

Result<void> LedgerLines::read_body(const TakeAccount& take_account,
                                    const TakePending& take_pending) {
  if (opening_.is_empty()) return {};
  base::Sha256Stream digest;
  Result<void> taken;  // damage explains its error, and takes precedence
  std::string line;
  for (std::uint64_t bytes = 0; bytes < opening_.body_bytes; bytes += line.size() + 1) {
    const auto more = lines_.next(line);
    if (!more) return more.error();
    if (!*more) return damaged_opening(path_);
    digest.add(line);
    digest.add("\n");
    if (line.starts_with('{')) {
      if (taken && take_pending) taken = take_pending(line);
    } else if (take_account && !take_account_line(line, take_account)) {
      return damaged_opening(path_);
    }
  }
  if (digest.finish() != opening_.body_digest) return damaged_opening(path_);
  return taken;
}

Result<bool> LedgerLines::next(std::string& line) {
  if (!std::exchange(has_first_, false)) return lines_.next(line);
  line = std::move(first_);
  return true;
}

}  // namespace nexa::journal
