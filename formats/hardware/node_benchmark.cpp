#include "formats/hardware/node_benchmark.hpp"

#include <Eigen/Core>
#include <algorithm>
#include <barrier>
#include <chrono>
#include <cmath>
#include <ctime>
#include <numeric>
#include <thread>
#include <vector>

namespace nexa::formats {
namespace {

/// In `MatrixProduct`, which is built for the architecture's baseline instruction set.
constexpr double reference_core_flops = 10e9;
constexpr std::size_t benchmark_rounds = 4;
constexpr std::chrono::milliseconds benchmark_round{150};

/// Dense matrices of doubles that fit into a core's cache.
class MatrixProduct {
 public:
  explicit MatrixProduct(Eigen::Index size)
      : a_(Eigen::MatrixXd::Constant(size, size, 0.5)), b_(a_), c_(a_) {}

  /// Returns the number of floating-point operations.
  double operator()() {
    c_.noalias() += a_ * b_;
    return 2.0 * static_cast<double>(a_.size() * a_.rows());
  }

 private:
  Eigen::MatrixXd a_, b_, c_;
};

/// The triad of the STREAM benchmark.
class Triad {
 public:
  explicit Triad(Eigen::Index size) : a_(Eigen::VectorXd::Ones(size)), b_(a_), c_(a_) {}

  /// Returns the number of bytes read and written.
  double operator()() {
    a_ = b_ + 3.0 * c_;
    a_.swap(b_);
    return 3.0 * sizeof(double) * static_cast<double>(a_.size());
  }

 private:
  Eigen::VectorXd a_, b_, c_;
};

double thread_seconds() {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
}

/// Work per second of all threads together. Each thread allocates its own data, so that it lies on
/// the thread's NUMA node.
template <class Kernel>
double best_rate(std::uint32_t threads, Eigen::Index size) {
  using Stopwatch = std::chrono::steady_clock;
  std::vector<std::vector<double>> rates(benchmark_rounds, std::vector<double>(threads));
  std::barrier start(threads);
  const auto work = [&](std::uint32_t thread) {
    Kernel kernel(size);
    for (std::vector<double>& round : rates) {
      start.arrive_and_wait();
      const Stopwatch::time_point begin = Stopwatch::now();
      const double used_before = thread_seconds();
      double done = 0;
      while (Stopwatch::now() - begin < benchmark_round) done += kernel();
      const double elapsed = std::chrono::duration<double>(Stopwatch::now() - begin).count();
      // One core's rate is by processor time, so that other programs do not lower a node's tier.
      round[thread] = done / (threads == 1 ? thread_seconds() - used_before : elapsed);
    }
  };
  std::vector<std::thread> pool;
  pool.reserve(threads);
  for (std::uint32_t thread = 0; thread < threads; ++thread) pool.emplace_back(work, thread);
  for (std::thread& thread : pool) thread.join();
  double best = 0;
  for (const auto& round : rates) best = std::max(best, std::reduce(round.begin(), round.end()));
  return best;
}

/// Four times all caches and at least 256 MiB, but at most a quarter of the memory.
std::uint64_t triad_bytes(const tier::Profile& profile) {
  std::uint64_t cache_kib = 0;
  for (const tier::Cache& cache : profile.caches) cache_kib += cache.size_kib * cache.count;
  return 1024 * std::min(std::max<std::uint64_t>(4 * cache_kib, 256 << 10), profile.memory_kib / 4);
}

std::int64_t at_least_1(double value) {
  return std::max<std::int64_t>(1, std::llround(value));
}

}  // namespace

void run_node_benchmark(tier::Profile& profile) {
  constexpr Eigen::Index matrix_size = 128;
  const std::uint32_t cores = std::max(profile.physical_cores, 1U);
  const auto elements =
      static_cast<Eigen::Index>(triad_bytes(profile) / 3 / sizeof(double) / cores);
  profile.benchmark =
      at_least_1(1000 * best_rate<MatrixProduct>(1, matrix_size) / reference_core_flops);
  profile.gflops = at_least_1(best_rate<MatrixProduct>(cores, matrix_size) / 1e9);
  profile.memory_bandwidth = at_least_1(best_rate<Triad>(cores, elements) / 1e9);
}

}  // namespace nexa::formats
