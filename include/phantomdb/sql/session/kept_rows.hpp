/// @file Defines `kept_rows`, the results of a cursor, a suspended portal or a RETURNING list until they are sent.
#pragma once

#include <phantomdb/exec/vector/spill/row_buffer.hpp>
#include <phantomdb/sql/session.hpp>

namespace phantomdb::sql {

/// The session's thread uses it. The rows spill within the session's account, which may be null.
class kept_rows {
public:
    explicit kept_rows(storage::spill_account* account) : account_(account) {}

    std::size_t rows() const { return rows_ ? rows_->size() : 0; }
    std::size_t bytes() const { return bytes_; }

    void clear() {
        rows_.reset();
        bytes_ = 0;
    }

    void append(row_block const& block, std::vector<result_column> const& columns) {
        if (!rows_) {
            width_ = columns.size();
            std::vector<sql_type> types(width_);
            for (std::size_t c = 0; c < width_; ++c) types[c] = columns[c].type;
            encoder_.emplace(types);
            rows_.emplace(account_);
        }
        for (std::size_t i = 0; i < block.rows; ++i) {
            std::string_view const row = encoder_->encode(
                [&](std::size_t c) { return block.nulls[c][i] != 0 ? nullable_datum() : block.columns[c][i]; });
            rows_->append(row);
            bytes_ += row.size() + sizeof(std::string_view);
        }
    }

    /// Sends the rows [from, from + count) to the sink in blocks. Returns false if the sink has stopped.
    bool hand_over(std::size_t from, std::size_t count, result_sink& sink) const {
        std::size_t const end = std::min(rows(), from + count), capacity = std::min<std::size_t>(count, 256);
        if (from >= end) return true;
        std::vector<datum> values(width_ * capacity);
        std::vector<std::uint8_t> nulls(values.size());
        row_block block{0, std::vector<datum const*>(width_), std::vector<std::uint8_t const*>(width_)};
        for (std::size_t c = 0; c < width_; ++c) {
            block.columns[c] = &values[c * capacity];
            block.nulls[c] = &nulls[c * capacity];
        }
        while (from < end) {
            arena copies;
            for (block.rows = 0; from < end && block.rows < capacity && copies.reserved() < std::size_t{1} << 20;
                 ++from, ++block.rows) {
                exec::row_decoder cells(rows_->is_resident(from) ? rows_->at(from) : copies.copy(rows_->at(from)));
                for (std::size_t place = block.rows; place < values.size(); place += capacity)
                    cells.read({&values[place], 1}, {&nulls[place], 1});
            }
            if (!sink.rows(block)) return false;
        }
        return true;
    }

private:
    storage::spill_account* account_;
    std::optional<exec::row_encoder> encoder_;
    mutable std::optional<storage::record_buffer> rows_;
    std::size_t width_ = 0, bytes_ = 0;
};

}  // namespace phantomdb::sql
