/// @file Defines `stored_chunks`, which turns stored rows into chunks, and `late_columns`, by which a filter or a join directly above
/// the scan decodes a column only for the rows that get as far as needing it.
#pragma once

#include <phantomdb/exec/flow.hpp>
#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/dynamic_context.hpp>
#include <phantomdb/exec/vector/narrow/operations.hpp>
#include <phantomdb/exec/vector/operator_observer.hpp>
#include <phantomdb/exec/vector/simd/word_kernels.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace phantomdb::exec {

struct chunk_flow;
class column_decoder;

/// Turns stored rows into chunks of the columns a statement needs.
class stored_chunks {
public:
    using flow = chunk_flow;

    /// A column ordinal equal to the number of columns means the row key.
    stored_chunks(std::vector<std::size_t> columns, std::vector<sql_type> types)
        : columns_(std::move(columns)),
          types_(std::move(types)),
          buffers_(columns_.size()),
          is_decoded_(columns_.size()) {}

    codec::wanted_values wanted() const {
        auto values = codec::wanted_values::none();
        for (std::size_t const column : columns_) values.add(column);
        return values;
    }

    static sql_view const& view(dynamic_context& context) { return context.shared.view; }

    template <class Sink>
    flow_signal pass(dynamic_context& context, schema::table_layout const& layout, std::span<storage::slice const> rows,
                     Sink& sink) {
        vectors_ = nullptr;
        layout_ = &layout;
        rows_ = rows;
        if (!columns_.empty()) survey_ = layout.rows.survey(rows.size(), [&](std::size_t r) { return rows[r].value; });
        begin(context, nullptr, rows.size());
        return sink(unit_);
    }

    /// Does the same for the selected rows of the decoder's current vectors.
    template <class Sink>
    flow_signal pass(dynamic_context& context, column_decoder& vectors, chunk const& rows, Sink& sink) {
        vectors_ = &vectors;
        begin(context, rows.selection, rows.count);
        return sink(unit_);
    }

private:
    friend class late_columns;

    void begin(dynamic_context const& context, std::uint16_t const* selection, std::size_t count) {
        unit_.columns.resize(columns_.size());
        unit_.selection = selection;
        unit_.count = count;
        std::ranges::fill(is_decoded_, false);
        operator_observer const* const observer = context.shared.observer;
        if (late_readers_ == 0 || (observer != nullptr && observer->reads_rows())) decode_all(unit_);
    }

    void decode_all(chunk const& unit) {
        for (std::size_t i = 0; i < columns_.size(); ++i) decode(unit, i);
    }
    /// A selection only shrinks on its way up, so a column that was decoded for an earlier one has all that is asked for.
    void decode(chunk const& unit, std::size_t position) {
        if (!std::exchange(is_decoded_[position], true)) decode_column(unit, position);
    }
    // These two are defined in exec/vector/scan/stored_chunks.ipp. They set the vector in `unit_`.
    void decode_column(chunk const& unit, std::size_t position);
    bool decode_narrow(chunk const& unit, std::size_t position);

    std::vector<std::size_t> columns_;
    std::vector<sql_type> types_;
    std::vector<column_buffer> buffers_;
    int late_readers_ = 0;

    // Of the chunk in flight.
    column_decoder* vectors_ = nullptr;  // It is null for stored rows.
    schema::table_layout const* layout_ = nullptr;
    std::span<storage::slice const> rows_;
    codec::row_survey survey_;
    std::vector<std::uint8_t> is_decoded_;
    chunk unit_;
};

/// The duty to decode the columns of a scan's chunks, taken over by an operator that gets these chunks as they are, but for their
/// selection. It calls `decode` for the columns that it reads, and `finish` before it reads others or passes rows on.
/// Without a scan, all calls do nothing.
class late_columns {
public:
    late_columns() = default;
    /// `scan` may be null; it must outlive this. Operators take the duty over from the bottom up.
    explicit late_columns(stored_chunks* scan) : scan_(scan), level_(scan == nullptr ? 0 : ++scan->late_readers_) {}

    void decode(chunk const& unit, std::span<std::size_t const> positions) const {
        if (scan_ == nullptr) return;
        for (std::size_t position : positions) scan_->decode(unit, position);
    }
    /// Decodes the other columns, unless an operator further up has taken that over.
    void finish(chunk const& unit) const {
        if (scan_ != nullptr && level_ == scan_->late_readers_) scan_->decode_all(unit);
    }
    /// Decodes all columns again, for a selection that has grown back.
    void start_over(chunk const& unit) const {
        if (scan_ == nullptr) return;
        std::ranges::fill(scan_->is_decoded_, false);
        scan_->decode_all(unit);
    }

    /// Returns whether the chunk comes from the vectors of a columnar table. `restrict` requires that.
    bool has_stored_vectors() const { return scan_ != nullptr && scan_->vectors_ != nullptr; }
    /// See `column_decoder` for these two.
    bool restrict(std::size_t position, vector_operation comparison, column_vector const& constant,
                  simd::row_mask& mask) const;
    bool excludes(std::size_t position, word_range range) const;

private:
    stored_chunks* scan_ = nullptr;
    int level_ = 0;
};

}  // namespace phantomdb::exec
