#include "formats/results/row_table.hpp"

namespace nexa::formats::hdf5 {

void Columns::create(const Handle& file, const std::string& group, std::uint64_t rows) {
  chunk_ = rows_per_chunk(rows);
  core::Result<Handle> made = create_group(file, group);
  if (made) {
    group_ = std::move(*made);
  } else {
    status_ = made.error();
  }
}

void Columns::add_column(const ColumnText& text, std::size_t bytes, core::Result<Handle> type) {
  if (!status_) return;
  core::Result<Handle> dataset =
      type ? create_column(group_, text, *type, chunk_) : core::Result<Handle>(type.error());
  if (!dataset) {
    status_ = dataset.error();
    return;
  }
  columns_.push_back(
      {std::move(*type), std::move(*dataset), bytes, std::vector<std::uint8_t>(bytes * chunk_)});
}

void Columns::push(std::size_t column, std::uint64_t value) {
  const std::size_t bytes = columns_[column].bytes;
  std::uint8_t* const little_endian = &columns_[column].pending[pending_ * bytes];
  for (std::size_t i = 0; i < bytes; ++i)
    little_endian[i] = static_cast<std::uint8_t>(value >> (8 * i));
}

core::Result<void> Columns::end_row() {
  return ++pending_ < chunk_ ? core::Result<void>() : flush();
}

core::Result<void> Columns::flush() {
  const std::uint64_t count = std::exchange(pending_, 0);
  for (const Column& column : columns_) {
    auto done = append_rows(column.dataset, column.type, written_, count, column.pending.data());
    if (!done) return done;
  }
  written_ += count;
  return {};
}

}  // namespace nexa::formats::hdf5
