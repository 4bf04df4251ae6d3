#include "base/os/huge_pages.hpp"

#include <malloc.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <cstddef>
#include <cstdlib>
#include <memory>

namespace nexa::base {

void use_huge_pages_for_heap() {
  constexpr std::size_t page_bytes = std::size_t{2} << 20U;
  // Untouched memory counts against these limits too.
  for (const auto resource : {RLIMIT_AS, RLIMIT_DATA}) {
    rlimit limit{};
    if (::getrlimit(resource, &limit) != 0 || limit.rlim_cur != RLIM_INFINITY) return;
  }
  // NOLINTNEXTLINE(concurrency-mt-unsafe): there is only one thread yet.
  if (::mallopt(M_MMAP_MAX, 0) != 1 || ::mallopt(M_TRIM_THRESHOLD, -1) != 1) return;
  // Later allocations are carved from this block once it is freed.
  std::size_t size = 1024 * page_bytes;
  void* const block = std::malloc(size);
  if (void* start = block; start != nullptr && std::align(page_bytes, 1, start, size) != nullptr)
    ::madvise(start, size - size % page_bytes, MADV_HUGEPAGE);
  std::free(block);
}

}  // namespace nexa::base
