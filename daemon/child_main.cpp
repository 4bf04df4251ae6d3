#include "daemon/child_main.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>

#include "base/os/read_file.hpp"
#include "daemon/api/relay.hpp"
#include "daemon/store/replica_seal.hpp"
#include "daemon/verify/examination.hpp"
#include "daemon/verify/examiners.hpp"
#include "daemon/verify/result_findings.hpp"
#include "daemon/verify/result_stage.hpp"
#include "protocol/replica_task.hpp"
#include "worker/child_main.hpp"
#include "worker/executor.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::daemon {
namespace {

constexpr std::size_t largest_examination = std::size_t{8} << 20;
constexpr int exit_may_pass = 1;

#if defined(__SANITIZE_ADDRESS__)
#define NEXA_HAS_SHADOW_MEMORY 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define NEXA_HAS_SHADOW_MEMORY 1
#endif
#endif
#ifdef NEXA_HAS_SHADOW_MEMORY
constexpr rlim_t most_examiner_memory = RLIM_INFINITY;  // sanitizers reserve terabytes
#else
constexpr rlim_t most_examiner_memory = std::uint64_t{16} << 30;
#endif

constexpr int examiner_niceness = 10;

int run_examiner(const std::string& folder) {
  // What strangers have made may be made to break a reader, or to keep it busy for ever.
  const rlimit memory{most_examiner_memory, most_examiner_memory};
  const rlimit time{3600, 3600};
  const rlimit core{0, 0};
  ::setrlimit(RLIMIT_AS, &memory);
  ::setrlimit(RLIMIT_CPU, &time);
  ::setrlimit(RLIMIT_CORE, &core);
  // Nodes wait until nexad has taken their results, and must not wait for examinations of others.
  static_cast<void>(::nice(examiner_niceness));
  const auto text = base::read_file(folder + "/examination.json", largest_examination);
  if (!text) {
    std::fprintf(stderr, "%s\n", text.error().message.c_str());
    return 1;
  }
  const auto wanted = parse_examination(*text);
  if (!wanted) {
    std::fprintf(stderr, "%s\n", wanted.error().message.c_str());
    return 1;
  }
  const auto stage = ResultStage::enter(*wanted);
  if (!stage) {
    std::fprintf(stderr, "%s\n", stage.error().message.c_str());
    return 1;
  }
  const auto examined = examine(*wanted, *stage);
  if (!examined) {
    std::fprintf(stderr, "%s\n", examined.error().message.c_str());
    return examined.error().code == core::ErrorCode::io ? exit_may_pass : exit_will_not_pass;
  }
  if (const auto done = worker::write_record(folder + "/examined.json", to_json(*examined));
      !done) {
    std::fprintf(stderr, "%s\n", done.error().message.c_str());
    return 1;
  }
  // After the answer, so that a failure here cannot affect the verdict.
  if (!examined->proven) return 0;
  if (const auto done = write_findings(*wanted, *examined, *stage); !done) {
    std::fprintf(stderr, "no diagnosis: %s\n", done.error().message.c_str());
  }
  return 0;
}

}  // namespace

std::optional<int> run_child(std::string_view mode, const std::string& folder) {
  if (mode == examine_result_mode) return run_examiner(folder);
  if (mode == relay_mode) return run_relay(folder);
  const auto status = worker::run_child(mode, folder);
  // Without a seal the replica counts all the same.
  if (mode == worker::execute_replica_mode && status == 0)
    static_cast<void>(seal_replica(folder).has_value());
  return status;
}

}  // namespace nexa::daemon
