#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/result.hpp"
#include "validator/compare/comparison.hpp"
#include "validator/compare/parameters.hpp"
#include "validator/compare/text_tokens.hpp"
#include "verify/compare/result_file.hpp"

/// Comparisons of files that have no structure that a library would know. They read each file once,
/// from front to end, in constant memory. `name` is what the pair of files is called in places; it
/// may be empty. Errors: `io`.
namespace nexa::verify::compare {

using validator::compare::Comparison;

/// Byte for byte; reads no further than to the first difference, and nothing where sizes differ.
core::Result<Comparison> compare_bytes(ResultFile a, ResultFile b, const std::string& name);

/// As arrays of little-endian numbers without anything around them. Files of equal size that hold
/// no whole number of them are unreadable.
core::Result<Comparison> compare_arrays(ResultFile a, ResultFile b, const std::string& name,
                                        validator::compare::NumberType type,
                                        const validator::compare::Tolerance& tolerance);

/// By the number of a `ColumnCounter`, in place of the text's tolerance. None: not compared.
using ColumnTolerances = std::map<std::uint64_t, std::optional<validator::compare::Tolerance>>;

/// As text: numbers within the tolerance, all other words, separators and cells exactly, line by
/// line. Two integers get `atol` only; an integer and another number are compared as binary64.
/// What can be read in two ways, like `0,5`, must be equal in both. The first place where one text
/// has a word and the other none ends the comparison.
core::Result<Comparison> compare_texts(
    ResultFile a, ResultFile b, const std::string& name,
    const validator::compare::Tolerance& tolerance,
    validator::compare::DecimalMark mark = validator::compare::DecimalMark::point,
    ColumnTolerances columns = {});

/// As whatever `format` says.
core::Result<Comparison> compare_numbers(ResultFile a, ResultFile b, const std::string& name,
                                         validator::compare::FileFormat format,
                                         const validator::compare::Tolerance& tolerance);

/// Where a number of an array stands: `name[index]`, or `number index` of a nameless one.
std::string index_place(const std::string& name, std::uint64_t index);

/// Text of a result for a person: in quotes, cut where it is long, odd bytes as `\xNN`.
std::string shown(std::string_view text, std::size_t most_shown = 40);

}  // namespace nexa::verify::compare
