#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/yaml/codec.hpp"
#include "base/yaml/diagnostics.hpp"
#include "base/yaml/document.hpp"
#include "core/result.hpp"

namespace nexa::formats {

/// One component of a policy text, `easy:order=saf`.
struct PolicyComponent {
  std::string slot;  ///< `order`, `filter`, `score` or `backfill`; empty where the text named none
  std::string text;
  base::Place place;
};

/// A choice of policies in the text form of the command line, `sjf+easy:order=saf`, with the places
/// of its parts for error messages. Names and parameters are not checked here, since the scheduler
/// knows them.
struct PolicyText {
  std::string text;
  base::Place place;
  std::vector<PolicyComponent> components;
  /// A policy file that is still to be read; then there are no text and components yet.
  std::string file;
  /// The policy file that was read, for its `validation` and `credits`: see policy_sections.hpp.
  std::shared_ptr<const base::YamlDocument> document;
  /// The file has only those sections, so the text is that of the default policy.
  bool has_only_sections = false;
};

/// `fcfs+easy`.
PolicyText default_policy();

/// A policy as typed on the command line: the text form, or the name of a policy YAML.
core::Result<PolicyText> load_policy(const std::string& text_or_file,
                                     base::Diagnostics& diagnostics);

/// Decodes a policy file that is already in memory: a mapping from extension points to policies,
/// with optional `name`, `description`, `provenance`, `validation` and `credits`.
core::Result<PolicyText> decode_policy(const base::SourcePtr& source,
                                       base::Diagnostics& diagnostics);

/// Splits the text form at its `+`. `place` is where the text stands.
PolicyText split_policy(std::string_view text, const base::Place& place);

/// One policy, written as `easy:order=saf` or as `{name: easy, order: saf}`, in the first form.
/// `slot` is the key under which it stands. Errors go to the cursor.
std::string component_text(const base::Cursor& at, std::string_view slot,
                           std::string_view expected);
base::Shape single_component_shape(std::string_view expected);

/// Under the key `score`, `formula` stands for `formula_score`, and likewise for the other kinds.
std::string policy_name_in(std::string_view slot, std::string_view name);

/// True for text that names a policy file.
bool is_policy_file(std::string_view text);

/// Says whether a component, or with an empty slot a whole policy text, is valid.
using PolicyCheck = std::function<core::Result<void>(const PolicyComponent&)>;

/// Reports what `check` says about the components, each at its place, and if they are all valid,
/// about the whole.
void check_policy(const PolicyText& policy, const PolicyCheck& check,
                  base::Diagnostics& diagnostics);

/// A policy inside another file: the text form, the name of a policy file, or a mapping.
base::Codec<PolicyText> policy_codec();

/// The keys of a policy file, without `validation` and `credits`.
base::Shape policy_file_shape();

}  // namespace nexa::formats
