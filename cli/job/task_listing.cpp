#include "cli/job/task_listing.hpp"

#include <utility>

#include "base/crypto/sha256.hpp"
#include "cli/job/job_outputs.hpp"
#include "cli/job/job_selection.hpp"
#include "formats/job/task_names.hpp"
#include "verify/attest/assurance.hpp"

namespace nexa::cli {
namespace {

core::Result<formats::job::TaskTable> table_without_values(protocol::Client& client,
                                                           const std::string& selector) {
  const auto array = show_array(client, selector);
  if (!array) return array.error();
  formats::job::TaskTable table;
  table.array = static_cast<std::uint32_t>(number_in(*array, "array").value_or(0));
  for (const Answered& task : rows_in(*array, "tasks")) {
    const auto index = static_cast<std::uint32_t>(number_in(task, "index").value_or(0));
    const auto job = static_cast<std::uint32_t>(number_in(task, "job").value_or(0));
    table.rows.push_back({index, std::to_string(index), job, text_in(task, "state"), "", {}});
  }
  return table;
}

/// It stays the same while each directory stands for the same task of the same array.
std::string series_of(const formats::job::TaskTable& table) {
  std::string text = std::to_string(table.array);
  for (const formats::job::TaskRow& row : table.rows) {
    text += '\0' + row.directory;
    for (const std::string& value : row.values) text += '\0' + value;
  }
  return core::to_hex(base::sha256(text));
}

}  // namespace

core::Result<formats::job::TaskTable> fetch_task_table(protocol::Client& client,
                                                       const std::string& selector) {
  formats::job::TaskTable table;
  Answered with{{"tasks", selector}};
  while (true) {
    const auto page = client.call("array.table", with);
    if (!page && page.error().code == core::ErrorCode::not_found)
      return table_without_values(client, selector);
    if (!page) return page.error();
    table.variables.clear();
    const auto read = base::read_json(page->result, "the response", [&](base::JsonRecord& json) {
      task_table_fields(json, table);
    });
    if (!read) return read.error();
    if (table.next_cursor.empty()) return table;
    with["cursor"] = std::exchange(table.next_cursor, {});
  }
}

std::map<std::uint32_t, Answered> ended_jobs(const Answered& waited) {
  std::map<std::uint32_t, Answered> ended;
  for (const Answered& job : member(waited, "jobs"))
    ended[static_cast<std::uint32_t>(number_in(job, "job").value_or(0))] = job;
  return ended;
}

void note_end(const Answered& ended, formats::job::TaskRow& row) {
  row.state = text_in(ended, "state");
  if (row.state == "accepted" && member(member(ended, "purged"), "outputs") == true)
    row.state = formats::job::purged_state;
  row.assurance =
      formats::job::assurance_word(verify::assurance_in(ended).value_or(core::Assurance{}));
}

core::Result<void> write_task_table(const formats::job::TaskTable& table,
                                    const std::string& directory) {
  return write_new_output(directory, formats::job::task_table_name, to_csv(table),
                          series_of(table));
}

}  // namespace nexa::cli
