// The keys of a job's inputs and outputs.

#include <algorithm>
#include <string>

#include "formats/fields/field_helpers.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/key_codecs.hpp"
#include "formats/job/rules.hpp"

namespace nexa::formats::job {
namespace {

/// A value that is a text where only its first key matters, and a mapping otherwise.
template <class T>
KeyCodec<T> short_or_long(const KeyTable<T>& table, std::string T::*member,
                          const base::Codec<std::string>& short_form, const std::string& expected) {
  KeyCodec<T> codec({}, table.codec().json);
  codec.shape.kind = base::ShapeKind::one_of;
  codec.shape.expected = expected;
  codec.shape.parts = {short_form.shape, table.yaml.shape()};
  codec.decode = [table = table.yaml, member, decode = short_form.decode,
                  wanted = codec.shape.expected](const base::Cursor& at, T& out) {
    if (at.node().kind == base::YamlKind::mapping) {
      table.decode(at, out);
    } else if (at.node().kind == base::YamlKind::scalar && !at.node().text.empty()) {
      decode(at, out.*member);
    } else {
      at.mismatch(wanted);
    }
  };
  return codec;
}

KeyTable<core::TaskList> task_list_table() {
  using N = core::TaskNaming;
  const auto names = base::list_of(base::text("a name"), "a list of names", {0, Limits::variables});
  KeyTable<N> naming("a mapping");
  naming.add("variables", &N::variables, names, "variables of the tasks")
      .add("name_by", &N::name_by, names, "parts of their names")
      .add("digits", &N::digits, number({0, 10}), "width of a padded index");
  KeyTable<core::TaskList> table("a mapping");
  table.add("indexes", &core::TaskList::indexes, base::text("ranges"), "indexes of the tasks")
      .add("jobs", &core::TaskList::jobs, base::text("ranges"), "their job IDs")
      .add("naming", &core::TaskList::naming, naming.codec(), "how they are named");
  return table;
}

KeyCodec<core::JobInput> input_codec() {
  using I = core::JobInput;
  KeyTable<I> table("a mapping that describes an input");
  table
      .add("from", &I::source, base::text("a path or a URL"),
           "source of the input: a path relative to the job file, or https://, s3://, "
           "ipfs://, job://ID/OUTPUT",
           key::required)
      .add("name", &I::name, any_text("a relative path"),
           "path under /input in the sandbox; default: the last component of 'from'", key::always)
      .add_optional("sha256", &I::sha256, sha256(),
                    "expected digest of the file; required for network inputs")
      .add("executable", &I::executable, base::boolean(), "whether the job may execute the file",
           key::always)
      .add("packed", &I::packed, base::boolean(), "set by clients: the file is a packed directory")
      .add("gathered", &I::gathered, task_list_table().codec(),
           "set by nexad: the tasks that a selector stood for");
  KeyCodec<I> codec =
      short_or_long(table, &I::source, base::text("a path"), "a path, or a mapping with 'from'");
  codec.decode = [decode = codec.decode](const base::Cursor& at, I& out) {
    decode(at, out);
    const auto& entries = at.node().entries;
    const bool named =
        std::any_of(entries.begin(), entries.end(),
                    [](const base::YamlEntry& entry) { return entry.key == "name"; });
    if (named) return;
    const auto earlier = parse_job_source(out.source);
    const bool is_of_many = earlier && !earlier->tasks.empty() && !earlier->is_one_task;
    out.name = is_of_many ? earlier->tasks : last_part(out.source);
  };
  return codec;
}

KeyCodec<core::JobOutput> output_codec() {
  using O = core::JobOutput;
  KeyTable<O> table("a mapping that describes an output");
  table
      .add("path", &O::path, base::text("a relative path"),
           "file, directory or glob pattern, relative to the job's working directory",
           key::required)
      .add("comparator", &O::comparator, base::text("a comparator such as absrel:rtol=1e-6"),
           "how the output is compared between replicas; `nexa result comparators` lists the "
           "choices",
           key::always)
      .add("optional", &O::optional, base::boolean(),
           "whether a result is valid without this output", key::always)
      .add("compare", &O::compare, base::boolean(),
           "false: the output is delivered, but not compared and not verified")
      .add("unpack", &O::unpack, base::boolean(),
           "compare the content of a tar, zip or compressed file, without its metadata")
      .add("print", &O::print, base::text("a command such as samtools view"),
           "command that prints the file, given as {} or as its last argument; it runs in a "
           "sandbox, and its output is compared")
      .add("ignore_lines", &O::ignore_lines,
           base::list_of(base::text("a regular expression"), "a list of regular expressions",
                         {0, Limits::line_patterns}),
           "lines that match one of these are not compared and not verified");
  return short_or_long(table, &O::path, base::text("a relative path"),
                       "a path, or a mapping with 'path'");
}

}  // namespace

KeyCodec<std::vector<core::JobInput>> inputs_codec() {
  return key_list(input_codec(), "a list of inputs", {0, Limits::inputs});
}

KeyCodec<std::vector<core::JobOutput>> outputs_codec() {
  return key_list(output_codec(), "a list of outputs", {0, Limits::outputs});
}

}  // namespace nexa::formats::job
