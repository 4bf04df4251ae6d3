#pragma once

#include <nlohmann/json.hpp>
#include <set>
#include <string>

#include "daemon/events/keys.hpp"
#include "daemon/state/check_record.hpp"
#include "daemon/store/check_files.hpp"

namespace nexa::daemon {

/// What the deciding replica has compared, and its diagnosis. Null if there is none, or not any
/// more.
nlohmann::ordered_json details_of(const CheckRecord& check, const CheckFiles& files);

struct CheckAttestation {
  std::string text;  ///< the statements of the nodes and nexad's verdict, one envelope per line
  std::set<std::string> node_keys;
};

/// The verdict is on the job's files if it is confirmed, and on the replicas' if they agree against
/// it. Errors: `conflict` for another outcome; `not_found` if the statements have been deleted.
core::Result<CheckAttestation> attestation_of(const CheckRecord& check, const Cluster& cluster,
                                              const Keys& keys, const CheckFiles& files);

}  // namespace nexa::daemon
