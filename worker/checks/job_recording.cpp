#include "worker/checks/job_recording.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include "formats/job/sbatch_outputs.hpp"
#include "isolation/native/acting_as.hpp"
#include "isolation/observe/access.hpp"
#include "worker/checks/user_key.hpp"

namespace nexa::worker::checks {

bool asks_for_replay(const PluginMessage& task) {
  return formats::job::sbatch_wish(task.variables, "CHECK") == "replay" &&
         task.variable("SLURM_JOB_NUM_NODES") == "1";
}

JobRecording::JobRecording(const isolation::observe::Launch& launch, const std::string& node)
    : user_(launch.user),
      directory_(isolation::readings::directory_beside(launch.script)),
      recording_(directory_, {node}) {
  remove();  // that of an earlier run, whose observer was killed
  if (isolation::observe::room_in(isolation::observe::parent_of(directory_)) <
          isolation::readings::record_bytes ||
      ::mkdir(directory_.c_str(), S_IRWXU) != 0 ||
      ::lchown(directory_.c_str(), user_.uid, user_.gid) != 0)
    return;
  const isolation::native::ActingAs acting(user_);
  if (acting.is_user() && !recording_.prepare(isolation::readings::Mode::record_job, {}))
    isolation::native::remove_tree(directory_);
}

void JobRecording::remove() const {
  if (const isolation::native::ActingAs acting(user_); acting.is_user())
    isolation::native::remove_tree(directory_);
  ::rmdir(directory_.c_str());
}

void JobRecording::store(isolation::observe::JobTrace& trace,
                         const isolation::observe::BlobDirectory& blobs) const {
  isolation::readings::Record record;
  if (const isolation::native::ActingAs acting(user_); acting.is_user())
    record = recording_.collect();
  // The library stays out of a real job's containers.
  if (record.process_ids.empty() || trace.ran_container()) return;
  trace.notes = {
      .mode = isolation::readings::Mode::record_job,
      .ids = std::move(record.process_ids),
      .readings = blobs.add_text(sealed_readings(trace, record.streams)).value_or(std::string())};
}

}  // namespace nexa::worker::checks
