#pragma once

namespace nexa::base {

/// Asks the kernel to back the next 2 GiB of the heap with transparent huge pages, which saves page
/// faults and TLB misses. Freed memory then stays with the process, so this suits only one that
/// computes and exits. Call it before any thread starts. It may have no effect.
void use_huge_pages_for_heap();

}  // namespace nexa::base
