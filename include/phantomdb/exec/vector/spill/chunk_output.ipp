#pragma once

#include <phantomdb/exec/vector/spill/chunk_output.hpp>

namespace phantomdb::exec {

bool chunk_output::put_encoded(std::string_view row, bool is_lasting) {
    if (!is_lasting) {
        row = copies_.copy(row);
        copied_bytes_ += row.size();
    }
    row_decoder cells(row);
    for (std::size_t i = 0, width = rows_.width(); i < width; ++i) rows_.put(i, cells.next());
    return end_row();
}

bool chunk_output::put_all(storage::record_sorter& rows) {
    for (storage::slice record; rows.next(record);) {
        if (!put_encoded(record.value, !rows.has_spilled())) return false;
    }
    return flush();
}

bool chunk_output::put_all(storage::record_buffer& rows) {
    for (std::size_t i = 0; i < rows.size(); ++i) {
        if (!put_encoded(rows.at(i), rows.is_resident(i))) return false;
    }
    return flush();
}

bool chunk_output::flush() {
    context_.call.check_cancelled();
    if (rows_.size() != 0) signal_ = sink_(rows_.take());
    rows_.clear();
    copies_.reset();
    copied_bytes_ = 0;
    return signal_ == flow_signal::more && wanted_rows != 0;
}

}  // namespace phantomdb::exec
