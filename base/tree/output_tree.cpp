#include "base/tree/output_tree.hpp"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/run_on_threads.hpp"
#include "base/tree/file_digest.hpp"
#include "base/tree/tree_walk.hpp"
#include "core/bytes/big_endian.hpp"

namespace nexa::base {
namespace {

using core::Digest;
using core::Error;
using core::Result;

constexpr std::string_view tree_domain{"nexapod/tree/v1\0", 16};
// A thread that has less to do takes longer to start than it saves.
constexpr std::uint64_t bytes_per_thread = std::uint64_t{1} << 20;
constexpr std::uint64_t files_per_thread = 64;

/// Hashes files with several threads, the largest first, so that none has a large one left when
/// the others are done.
class TreeHashing {
 public:
  TreeHashing(const TreeWalk& walk, std::vector<WalkedEntry>& walked)
      : walk_(walk), walked_(walked) {
    for (std::size_t i = 0; i < walked_.size(); ++i) {
      if (walked_[i].entry.kind != TreeEntryKind::file) continue;
      files_.push_back(i);
      bytes_ += walked_[i].entry.bytes;
    }
    std::stable_sort(files_.begin(), files_.end(), [&](std::size_t a, std::size_t b) {
      return walked_[a].entry.bytes > walked_[b].entry.bytes;
    });
  }

  Result<void> run(unsigned most_threads) {
    const std::uint64_t useful =
        1 + std::max(bytes_ / bytes_per_thread, files_.size() / files_per_thread);
    const std::uint64_t threads =
        std::min<std::uint64_t>({std::max(most_threads, 1U), useful, files_.size()});
    run_on_threads(threads, [this] { work(); });
    if (failure_) return *failure_;
    return {};
  }

 private:
  void work() {
    FileHasher hasher;
    while (!failed_.load(std::memory_order_relaxed)) {
      const std::size_t turn = next_.fetch_add(1, std::memory_order_relaxed);
      if (turn >= files_.size()) return;
      WalkedEntry& walked = walked_[files_[turn]];
      const Result<FileDescriptor> file = walk_.open_file(walked);
      if (!file) return fail(turn, file.error());
      const Result<Digest> digest =
          hasher.hash(*file, walked.state, walk_.path_of(walked.entry.name));
      if (!digest) return fail(turn, digest.error());
      walked.entry.sha256 = *digest;
    }
  }

  /// Of several failures the one of the largest file is told.
  void fail(std::size_t turn, const Error& error) {
    const std::lock_guard<std::mutex> guard(mutex_);
    if (!failure_ || turn < failed_turn_) {
      failure_ = error;
      failed_turn_ = turn;
    }
    failed_.store(true, std::memory_order_relaxed);
  }

  const TreeWalk& walk_;
  std::vector<WalkedEntry>& walked_;
  std::vector<std::size_t> files_;
  std::uint64_t bytes_ = 0;
  std::atomic<std::size_t> next_{0};
  std::atomic<bool> failed_{false};
  std::mutex mutex_;
  std::optional<Error> failure_;
  std::size_t failed_turn_ = 0;
};

char letter_of(const TreeEntry& entry) {
  switch (entry.kind) {
    case TreeEntryKind::folder:
      return 'd';
    case TreeEntryKind::link:
      return 'l';
    case TreeEntryKind::file:
      break;
  }
  return entry.executable ? 'x' : 'f';
}

std::string_view text_of(const auto& bytes) {
  // A byte may be looked at as a char by the rules of the language.
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

}  // namespace

Digest digest_of(const std::vector<TreeEntry>& entries) {
  Sha256Stream stream;
  stream.add(tree_domain);
  std::string record;
  for (const TreeEntry& entry : entries) {
    record.assign(1, letter_of(entry));
    record += text_of(core::big_endian(static_cast<std::uint32_t>(entry.name.size())));
    record += entry.name;
    record += text_of(entry.sha256.bytes);
    stream.add(record);
  }
  return stream.finish();
}

Result<OutputTree> hash_tree(const std::string& folder, const std::vector<std::string>& paths,
                             const TreeLimits& limits) {
  const Result<TreePaths> normal = normal_tree_paths(paths);
  if (!normal) return normal.error();
  Result<TreeWalk> walk = TreeWalk::open(folder, limits);
  if (!walk) return walk.error();
  Result<std::vector<WalkedEntry>> walked = walk->walk(*normal);
  if (!walked) return walked.error();
  std::sort(walked->begin(), walked->end(),
            [](const WalkedEntry& a, const WalkedEntry& b) { return a.entry.name < b.entry.name; });
  const unsigned threads =
      limits.threads != 0 ? limits.threads : std::thread::hardware_concurrency();
  if (const Result<void> done = TreeHashing(*walk, *walked).run(threads); !done) {
    return done.error();
  }
  OutputTree tree;
  tree.entries.reserve(walked->size());
  for (WalkedEntry& found : *walked) {
    if (found.entry.kind == TreeEntryKind::folder) {
      if (const Result<void> same = walk->check_folder(found); !same) return same.error();
    }
    tree.bytes += found.entry.bytes;
    tree.entries.push_back(std::move(found.entry));
  }
  tree.digest = digest_of(tree.entries);
  return tree;
}

}  // namespace nexa::base
