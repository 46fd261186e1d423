#pragma once

#include <phantomdb/exec/vector/spill/deferred_rows.hpp>

namespace phantomdb::exec {

namespace {

std::vector<sql_type> deferred_types(keyed_layout const& input) {
    std::vector<sql_type> types = input.columns;
    if (!input.keys_lead) types.insert(types.end(), input.keys.begin(), input.keys.end());
    types.push_back({type_id::int8});
    return types;
}

}  // namespace

deferred_rows::deferred_rows(keyed_layout const& input, std::vector<sql_type> const& result_types,
                             storage::spill_account* account)
    : input_(input),
      stored_types_(deferred_types(input)),
      encoder_(stored_types_),
      result_encoder_(result_types),
      rows_(std::in_place, account),
      results_(account) {}

void deferred_rows::defer(keyed_chunk const& input, std::size_t row) {
    std::size_t const width = input_.columns.size(), last = stored_types_.size() - 1;
    auto const cell_of = [&](std::size_t i) -> nullable_datum {
        if (i == last) return datum{next_position()};
        return cell_at(i < width ? input.rows.columns[i] : input.keys[i - width], row);
    };
    rows_->add(hash_sort_key(input.key(row).hash).view(), encoder_.encode(cell_of));
}

void deferred_rows::replay(dynamic_context& context, function_ref<void(dynamic_context&, keyed_chunk const&)> take,
                           function_ref<void(dynamic_context&)> end_batch) {
    arena scratch;
    dynamic_context inner = context.with_memory(scratch);
    std::vector<std::uint64_t> hashes;
    auto sink = [&](chunk& rows) {
        auto const keys = std::span<column_vector const>(rows.columns)
                              .subspan(input_.keys_lead ? 0 : input_.columns.size(), input_.keys.size());
        hash_keys(keys, input_.keys, rows, hashes);
        take(inner, {rows, keys, hashes});
        return flow_signal::more;
    };
    chunk_builder rows(stored_types_);
    chunk_output output(inner, rows, sink);
    std::size_t batch_bytes = 0;
    auto const finish_batch = [&] {
        output.flush();
        end_batch(inner);
        scratch.reset();
        batch_bytes = 0;
    };
    std::uint32_t last_hash = 0;
    for (storage::slice record; rows_->next(record); batch_bytes += record.value.size() + 256) {
        auto const hash = codec::load_fixed<std::uint32_t>(&record.key.front());
        if (std::exchange(last_hash, hash) != hash && batch_bytes > std::size_t{256} << 10) finish_batch();
        output.put_encoded(record.value, !rows_->has_spilled());
    }
    finish_batch();
    rows_.reset();
}

void deferred_rows::add_encoded_result(std::int64_t position, std::string_view row) {
    std::uint64_t const key = codec::to_big(static_cast<std::uint64_t>(position));
    results_.add({reinterpret_cast<char const*>(&key) + 1, sizeof key - 1}, row);  // Seven bytes are one radix key.
}

}  // namespace phantomdb::exec
