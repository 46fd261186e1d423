/// @file Defines `chunk_output`, which collects the rows that an operator has kept into chunks for its sink.
#pragma once

#include <phantomdb/exec/vector/any_operator.hpp>
#include <phantomdb/exec/vector/spill/row_codec.hpp>
#include <phantomdb/storage/spill/record_buffer.hpp>
#include <phantomdb/storage/spill/record_sorter.hpp>

namespace phantomdb::exec {

/// Lives for one run of an operator, and borrows its arguments. Each member returns whether more rows are wanted.
class chunk_output {
public:
    /// With `resets_memory`, it resets the context's arena after each full chunk, which requires that the operators below
    /// have finished.
    chunk_output(dynamic_context& context, chunk_builder& rows, chunk_sink sink, bool resets_memory = true)
        : context_(context), rows_(rows), sink_(sink), resets_memory_(resets_memory) {
        rows_.clear();
    }

    /// The row's text must stay valid until `flush`.
    template <class Row>
    bool put(Row const& row) {
        for (std::size_t i = 0; i < rows_.width(); ++i) rows_.put(i, row.at(i));
        return end_row();
    }
    /// Adds the first columns of an encoded row. It copies a row that is not valid until `flush`.
    bool put_encoded(std::string_view row, bool is_lasting);
    /// These two flush at the end.
    bool put_all(storage::record_sorter& rows);
    bool put_all(storage::record_buffer& rows);
    bool flush();

    flow_signal signal() const { return signal_; }

    std::int64_t wanted_rows = -1;  ///< It counts down, and is negative if all rows are wanted.

private:
    bool end_row() {
        rows_.next_row();
        if (--wanted_rows != 0 && !rows_.full() && copied_bytes_ < std::size_t{1} << 20) return true;
        bool const wants_more = flush();
        if (resets_memory_) context_.call.memory.reset();
        return wants_more;
    }

    dynamic_context& context_;
    chunk_builder& rows_;
    chunk_sink sink_;
    bool resets_memory_;
    flow_signal signal_ = flow_signal::more;
    arena copies_;
    std::size_t copied_bytes_ = 0;
};

}  // namespace phantomdb::exec
