#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "formats/results/table.hpp"

namespace nexa::formats::hdf5 {

/// Columns of integers in one group, which grow a chunk at a time.
class Columns {
 public:
  /// `rows` is the expected length, which sets the size of the chunks.
  void create(const Handle& file, const std::string& group, std::uint64_t rows);
  /// The first error of `create` and of adding columns.
  [[nodiscard]] const core::Result<void>& status() const { return status_; }
  /// Writes the rows that are pending. Call it once, at the end: a chunk that is written twice is
  /// compressed twice.
  core::Result<void> flush();

 protected:
  void add_column(const ColumnText& text, std::size_t bytes, core::Result<Handle> type);
  void push(std::size_t column, std::uint64_t value);
  core::Result<void> end_row();

 private:
  struct Column {
    Handle type;
    Handle dataset;
    std::size_t bytes = 0;  ///< of a value
    std::vector<std::uint8_t> pending;
  };

  Handle group_;
  std::vector<Column> columns_;
  std::uint64_t chunk_ = chunk_rows;
  std::uint64_t written_ = 0;
  std::uint64_t pending_ = 0;
  core::Result<void> status_;
};

/// A table in which one statement gives a column's name, type and value.
template <class Row>
class RowTable : public Columns {
 public:
  /// A column of type `T`. `value` takes a `Row`.
  template <class T, class Value>
  void number(const ColumnText& text, Value value) {
    add<T>(text, scalar_type(scalar_of(T{})), value);
  }
  /// A column of an enumeration or of `flag_type`.
  template <class Value>
  void choice(const std::string& name, const std::string& description, core::Result<Handle> type,
              const Value& value) {
    add<std::int8_t>({name, "", description}, std::move(type), value);
  }

  core::Result<void> append(const Row& row) {
    for (std::size_t i = 0; i < values_.size(); ++i) push(i, values_[i](row));
    return end_row();
  }

 private:
  template <class T, class Value>
  void add(const ColumnText& text, core::Result<Handle> type, const Value& value) {
    static_assert(std::is_integral_v<T>);
    add_column(text, sizeof(T), std::move(type));
    values_.emplace_back(
        [value](const Row& row) { return static_cast<std::uint64_t>(std::invoke(value, row)); });
  }

  std::vector<std::function<std::uint64_t(const Row&)>> values_;
};

}  // namespace nexa::formats::hdf5
