#pragma once

#include <phantomdb/exec/vector/join/external_join.hpp>
#include <phantomdb/exec/vector/spill/row_buffer.hpp>

#include <bit>

namespace phantomdb::exec {

/// A stored right row has its number, its keys and its columns.
class external_join::spilled_sides {
public:
    spilled_sides(recipe const& shape, storage::spill_account* account, std::size_t filter_bytes)
        : shape_(shape),
          account_(account),
          encoder_(stored_types(shape.right)),
          sorted_(std::in_place, account),
          partners_(account),
          in_order_(shape.right.columns, account),
          filter_(shape.right.keys.empty() ? 0 : std::bit_floor(filter_bytes / 8)),
          cells_(shape.right.columns.size()) {}

    void take_over(tuple_store const& rows) {
        right_rows_ = rows.size();
        for (std::size_t number = 0; number < rows.size(); ++number) {
            auto const cell_of = [&](std::size_t i) { return rows.at(number, i); };
            if (shape_.keeps_right) in_order_.push_cells(cell_of);
            store(number, 0, hashed_key{}, cell_of);
        }
    }

    void add_right(keyed_chunk const& input, std::span<std::size_t const> positions) {
        if (shape_.keeps_right && right_rows_ + input.rows.count >= UINT32_MAX)
            raise(errc::program_limit_exceeded, "the inner side of an outer join has more than 4294967294 rows");
        chunk_flow::for_each(input.rows, [&](chunk_row const& row) {
            auto const cell_of = [&](std::size_t i) { return row.at(positions.empty() ? i : positions[i]); };
            if (shape_.keeps_right) in_order_.push_cells(cell_of);
            std::size_t const number = shape_.keeps_right ? right_rows_++ : 0;
            if (hashed_key const key = input.key(row.number); !chunk_flow::key_reader::is_null(key))
                store(number, key.hash, key, cell_of);
        });
    }

    flow_signal merge(dynamic_context& context, any_operator& left, probe_keys& keys, join_recipe const& pairing,
                      chunk_joiner& pairs, chunk_sink sink) {
        has_next_ = sorted_->next(next_);  // This frees the sorter's buffer for the left side.
        bool const may_drop = pairs.needs_right();
        if (!has_next_ && may_drop) return flow_signal::more;
        std::vector<sql_type> const& types = pairs.passes_left_units() ? shape_.left.columns : pairing.columns;
        deferred_rows deferred(shape_.left, types, account_);
        chunk needed{std::vector<column_vector>(shape_.left.columns.size(), null_vector({}))};
        left.run(context, [&](chunk& unit) {
            keys.prepare_filtered(context, unit, [&](std::uint64_t hash) {
                return !may_drop || (~filter_word(hash) & filter_bits(hash)) == 0;
            });
            for (std::size_t const column : pairing.left_columns) needed.columns[column] = unit.columns[column];
            keyed_chunk const input = keys.reader.keyed(pairs.passes_left_units() ? unit : needed);
            for (std::size_t i = 0; i < unit.count; ++i) deferred.defer(input, unit.row(i));
            return flow_signal::more;
        });
        flow_signal signal = flow_signal::more;
        auto const take = [&](dynamic_context& inner, keyed_chunk const& input) {
            auto collect = [&](chunk& joined) {
                if (!shape_.keeps_order) {
                    joined.columns.resize(types.size());
                    signal = sink(joined);
                    context.call.memory.reset();
                    return signal;
                }
                chunk_flow::for_each(joined, [&](chunk_row const& row) {
                    deferred.add_result(deferred_rows::position_of(input.rows, pairs.left_row_of(row.number)), row);
                });
                return flow_signal::more;
            };
            if (signal == flow_signal::more) pair(inner, input, pairs, collect);
        };
        deferred.replay(context, take, [](dynamic_context&) {});
        sorted_.reset();
        if (!shape_.keeps_order) return signal;
        chunk_builder rows(types);
        chunk_output output(context, rows, sink);
        deferred.pass_results(output);
        return output.signal();
    }

    flow_signal pair(dynamic_context& context, keyed_chunk const& input, chunk_joiner& pairs, chunk_sink sink) {
        pairs.begin(input.rows);
        for (std::size_t i = 0; i < input.rows.count; ++i) {
            chunk_row const row{&input.rows, input.rows.row(i)};
            hashed_key const key = input.key(row.number);
            if (chunk_flow::key_reader::is_null(key)) continue;
            if (key.size() != 0) load_partners(hash_sort_key(key.hash));
            for (std::size_t k = 0; k < partners_.size() && pairs.wants_more(row); ++k, pace_.step(16)) {
                row_decoder partner(partners_.at(k));
                auto const number = static_cast<std::size_t>(partner.next().value.i);
                if (!has_key(partner, key)) continue;
                partner.read(cells_);
                if (pairs.candidate(context, row, decoded_row{cells_}, number, sink) == flow_signal::stop)
                    return flow_signal::stop;
            }
        }
        return pairs.end(context, sink);
    }

    flow_signal pass_unmatched(dynamic_context& context, join_recipe const& pairing, chunk_joiner const& pairs,
                               chunk_sink sink) {
        chunk_builder rows(pairing.columns);
        chunk_output output(context, rows, sink);
        std::string padded;
        for (std::size_t number = 0; number < in_order_.size(); ++number) {
            if (!pairs.keeps_right(number)) continue;
            padded.assign(pairing.left_columns.size(), static_cast<char>(cell_form::null)).append(in_order_.at(number));
            if (!output.put_encoded(padded, false)) return output.signal();
        }
        output.flush();
        return output.signal();
    }

private:
    struct decoded_row {
        static constexpr bool is_borrowed = true;
        std::span<nullable_datum const> cells;

        nullable_datum at(std::size_t column) const { return cells[column]; }
    };

    static std::vector<sql_type> stored_types(keyed_layout const& right) {
        std::vector<sql_type> types = right.keys;
        types.insert(types.begin(), sql_type{type_id::int8});
        types.insert(types.end(), right.columns.begin(), right.columns.end());
        return types;
    }

    std::uint64_t& filter_word(std::uint64_t hash) { return filter_[hash >> 32 & (filter_.size() - 1)]; }
    static std::uint64_t filter_bits(std::uint64_t hash) {
        return 1ULL << (hash & 63) | 1ULL << (hash >> 6 & 63) | 1ULL << (hash >> 12 & 63);
    }

    template <class Key, class CellOf>
    void store(std::size_t number, std::uint64_t hash, Key const& key, CellOf const& cell_of) {
        std::string_view const row = encoder_.encode([&](std::size_t i) -> nullable_datum {
            if (i == 0) return datum{static_cast<std::int64_t>(number)};
            return i <= key.size() ? key[i - 1] : cell_of(i - 1 - key.size());
        });
        if (filter_.empty()) return partners_.append(row);
        filter_word(hash) |= filter_bits(hash);
        sorted_->add(hash_sort_key(hash).view(), row);
    }

    void load_partners(hash_sort_key const& hash) {
        if (loaded_ && loaded_->view() == hash.view()) return;
        loaded_ = hash;
        partners_.clear();
        for (; has_next_ && next_.key <= hash.view(); has_next_ = sorted_->next(next_)) {
            if (next_.key == hash.view()) partners_.append(next_.value);
        }
    }

    bool has_key(row_decoder& partner, hashed_key const& key) const {
        for (std::size_t i = 0; i < key.size(); ++i) {
            type_id const type = shape_.right.keys[i].id;
            datum const stored = partner.next().value, wanted = key[i].value;
            if (physical_of(type) == physical::integer ? stored.i != wanted.i : compare(type, stored, wanted) != 0)
                return false;
        }
        return true;
    }

    recipe const& shape_;
    storage::spill_account* account_;
    row_encoder encoder_;
    std::optional<storage::record_sorter> sorted_;
    storage::record_buffer partners_;
    row_buffer in_order_;  // It has all right rows, if those without a partner matter.
    std::vector<std::uint64_t> filter_;
    std::vector<nullable_datum> cells_;
    std::size_t right_rows_ = 0;
    std::optional<hash_sort_key> loaded_;
    storage::slice next_;
    bool has_next_ = false;
    long_loop pace_;
};

external_join::external_join(recipe const& shape, storage::spill_account* account)
    : shape_(shape), account_(account), grant_(account) {}

external_join::~external_join() = default;

void external_join::activate(std::size_t bytes) {
    sides_ = std::make_unique<spilled_sides>(shape_, account_, bytes / 8);
}

void external_join::release_memory(std::size_t bytes) {
    grant_.release();
    grant_.covers(bytes / 8);  // This is for the Bloom filter.
}

void external_join::add_right(keyed_chunk const& input, std::span<std::size_t const> positions) {
    sides_->add_right(input, positions);
}

bool external_join::takes(chunk const& input, chunk_flow::row_store& rows) {
    if (sides_ == nullptr) {
        std::size_t const bytes = rows.tuples().bytes() + 2048;
        if (has_room(bytes)) return false;
        activate(bytes);
        sides_->take_over(rows.tuples());
        rows.clear();
        release_memory(bytes);
    }
    add_right({input, {}, {}}, shape_.right_positions);
    return true;
}

flow_signal external_join::finish(dynamic_context& context, any_operator& left, probe_keys* keys, join_recipe& pairing,
                                  chunk_sink sink) {
    chunk_joiner pairs(pairing);
    auto const pair_with_all = [&](chunk& unit) { return sides_->pair(context, {unit, {}, {}}, pairs, sink); };
    flow_signal const signal =
        keys != nullptr ? sides_->merge(context, left, *keys, pairing, pairs, sink) : left.run(context, pair_with_all);
    return signal == flow_signal::stop ? signal : sides_->pass_unmatched(context, pairing, pairs, sink);
}

}  // namespace phantomdb::exec
