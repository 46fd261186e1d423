/// @file Defines `halves_of`: an aggregate as two, one for the rows of each piece and one for what the pieces give.
#pragma once

#include <phantomdb/exec/spread/cells.hpp>
#include <phantomdb/exec/spread/piece_scan.hpp>
#include <phantomdb/exec/vector/chunk_aggregates.hpp>
#include <phantomdb/functions/numeric_aggregates.hpp>
#include <phantomdb/plan/fragments.hpp>

#include <map>
#include <type_traits>

namespace phantomdb::exec {

struct aggregate_halves {
    aggregate_kernel partial;  ///< its result is a state, as bytes
    aggregate_kernel merging;  ///< takes those, and gives the aggregate's result
};

namespace detail {

template <class Aggregate>
struct travelling_state {
    using state = typename Aggregate::state;

    static nullable_datum save(call_context& context, std::byte const* place) {
        if constexpr (std::is_trivially_copyable_v<state>) {
            return datum{context.memory.copy(std::string_view(reinterpret_cast<char const*>(place), sizeof(state)))};
        } else {
            auto const& from = *reinterpret_cast<state const*>(place);
            std::string bytes;
            append_cell(bytes, type_id::int8, datum{from.count});
            append_cell(bytes, type_id::numeric, datum{from.sum.get()});
            if constexpr (requires { from.squares; }) append_cell(bytes, type_id::numeric, datum{from.squares.get()});
            return datum{context.memory.copy(bytes)};
        }
    }

    static void add(state& into, std::string_view bytes) {
        state other;
        if constexpr (std::is_trivially_copyable_v<state>) {
            if (bytes.size() != sizeof other) raise(errc::data_corrupted, "a value from another node is cut short");
            std::memcpy(static_cast<void*>(&other), bytes.data(), sizeof other);
        } else {
            other.count = take_cell(bytes, type_id::int8).value.i;
            other.sum.set(take_cell(bytes, type_id::numeric).value.n);
            if constexpr (requires { other.squares; }) other.squares.set(take_cell(bytes, type_id::numeric).value.n);
        }
        Aggregate::merge(into, other);
    }
};

template <aggregate_id Id>
void add_halves(std::map<aggregate_id, aggregate_halves>& all) {
    if constexpr (plan::merging_of(Id) == plan::merging::by_state) {
        using travelling = travelling_state<aggregate<Id>>;
        aggregate_halves& halves = all[Id] = {aggregate_kernel_of(Id), aggregate_kernel_of(Id)};
        halves.partial.finish = &travelling::save;
        halves.merging.add = aggregate_add<travelling, true>(&travelling::add);
    }
}

}  // namespace detail

/// Null unless the aggregate is merged by state.
inline aggregate_halves const* halves_of(aggregate_id id) {
    static auto const* const all = [] {  // never destroyed: threads may outlive `main`
        auto* const halves = new std::map<aggregate_id, aggregate_halves>;
#define X(enumerator, ...) detail::add_halves<aggregate_id::enumerator>(*halves);
        PHANTOMDB_NUMERIC_AGGREGATES(X)
#undef X
        return halves;
    }();
    auto const entry = all->find(id);
    return entry != all->end() ? &entry->second : nullptr;
}

/// These are `chunk_aggregates` that tell the piece how many groups they have, and where each began.
struct counted_aggregates {
    chunk_aggregates recipe;
    piece_run* piece;
    int key_position;  ///< The input has the driver's key in this column. It is -1 if there is none.

    struct states : chunk_aggregates::states {
        explicit states(counted_aggregates& from)
            : chunk_aggregates::states(from.recipe),
              piece(from.piece),
              key_position(from.piece->order.has_keys ? from.key_position : -1) {}
        void grow(std::size_t count) { chunk_aggregates::states::grow(piece->groups = count); }
        void assign(chunk_row const& row, std::uint32_t group) {
            if (key_position >= 0 && group == piece->first_keys.size())
                piece->first_keys.emplace_back(row.at(static_cast<std::size_t>(key_position)).value.t);
            chunk_aggregates::states::assign(row, group);
        }

        piece_run* piece;
        int key_position;
    };
    states make() { return states(*this); }
};

}  // namespace phantomdb::exec
