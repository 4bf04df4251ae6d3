// How fast a tree of outputs is hashed, against the library's SHA-256 of as many bytes that lie in
// memory already, in turn and with as many threads. The tree is hard links to one file, so that
// 10 GiB need neither a disk of that size nor its speed: the file stays in the page cache.
//
// usage: tree_hash FOLDER [GIB]
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/tree/output_tree.hpp"

namespace {

using namespace nexa;
using Clock = std::chrono::steady_clock;
namespace fs = std::filesystem;

constexpr std::size_t file_bytes = std::size_t{256} << 20;
constexpr std::size_t files_per_gib = 4;
constexpr int rounds = 3;

double seconds_since(Clock::time_point start) {
  return std::chrono::duration<double>(Clock::now() - start).count();
}

std::string make_bytes(std::size_t count) {
  std::string bytes(count, '\0');
  std::uint32_t state = 1;
  for (char& byte : bytes) {
    state = state * 1664525U + 1013904223U;  // Numerical Recipes, 7.1
    byte = static_cast<char>(state >> 24U);
  }
  return bytes;
}

bool make_tree(const fs::path& folder, std::size_t files) {
  fs::create_directories(folder);
  const std::string bytes = make_bytes(file_bytes);
  std::ofstream(folder / "0", std::ios::binary) << bytes;
  std::error_code error;
  for (std::size_t number = 1; number < files && !error; ++number) {
    fs::create_hard_link(folder / "0", folder / std::to_string(number), error);
  }
  return !error && fs::file_size(folder / "0") == file_bytes;
}

/// Each thread hashes its share of the bytes, from a piece that fits into the second-level cache.
double hash_memory(std::size_t bytes, unsigned threads) {
  const std::string piece = make_bytes(std::size_t{256} << 10);
  const auto start = Clock::now();
  std::vector<std::thread> all;
  for (unsigned thread = 0; thread < threads; ++thread) {
    all.emplace_back([&] {
      base::Sha256Stream stream;
      for (std::size_t done = 0; done < bytes / threads; done += piece.size()) {
        stream.add(piece);
      }
      static_cast<void>(stream.finish());
    });
  }
  for (std::thread& thread : all) thread.join();
  return seconds_since(start);
}

double median(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  return values[values.size() / 2];
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) {
    std::fputs("usage: tree_hash FOLDER [GIB]\n", stderr);
    return 2;
  }
  const fs::path folder = fs::path(argv[1]) / "tree";
  const std::size_t gib = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 10;
  const unsigned threads = std::max(1U, std::thread::hardware_concurrency());
  if (gib == 0 || !make_tree(folder, gib * files_per_gib)) {
    std::fputs("tree_hash: cannot make the tree\n", stderr);
    return 1;
  }
  std::vector<double> tree;
  std::vector<double> memory;
  for (int round = 0; round < rounds; ++round) {
    memory.push_back(hash_memory(gib << 30U, threads));
    const auto start = Clock::now();
    const auto hashed = base::hash_tree(folder.string(), {"."});
    if (!hashed) {
      std::fprintf(stderr, "tree_hash: %s\n", hashed.error().message.c_str());
      return 1;
    }
    tree.push_back(seconds_since(start));
  }
  fs::remove_all(folder);
  std::printf(
      "{\"gib\": %zu, \"threads\": %u, \"tree_s\": %.3f, \"memory_s\": %.3f, \"ratio\": %.3f}\n",
      gib, threads, median(tree), median(memory), median(memory) / median(tree));
  return 0;
}
