/// @file Defines how the hash tables of typed sets, aggregates and joins continue in an `overflow`.
///
/// What is in memory stays there, and the rest is out of line. Rows are passed to it by value, so that the fused loops
/// can keep them in registers.
#pragma once

#include <phantomdb/exec/typed/row_flow.hpp>

namespace phantomdb::exec {

/// Prepares a table that has stopped growing for `find`.
template <class Table>
void freeze(Table& table) {
    if constexpr (requires { table.settle(); }) table.settle();
}

template <class Table>
class spilling_set {
public:
    Table const& resident() const { return resident_; }

    /// Returns whether the key is new.
    template <class Key>
    bool insert(call_context const& call, Key const& key) {
        if (overflow_.is_active()) [[unlikely]]
            return insert_beyond(key);
        if (!resident_.insert(key).second) return false;
        if (!overflow_.has_room(call, resident_.policy().bytes())) freeze(resident_);
        return true;
    }
    template <class Key>
    bool contains(Key const& key) const {
        return resident_.find(key) != Table::none || (overflow_.is_active() && has_beyond(key));
    }

private:
    template <class Key>
    [[gnu::noinline, gnu::cold]] bool insert_beyond(Key key) {
        if (resident_.find(key) != Table::none) return false;
        resident_.policy().encode(overflow_.new_key(), key);
        return overflow_.insert_key();
    }
    template <class Key>
    [[gnu::noinline, gnu::cold]] bool has_beyond(Key key) const {
        resident_.policy().encode(overflow_.new_key(), key);
        return overflow_.has_key();
    }

    Table resident_;
    overflow overflow_;
};

/// The `Overflow` of `hash_aggregate`. The rows of further groups are sorted by key, and aggregated in batches.
template <class Row>
class deferred_groups {
public:
    static constexpr overflow_kind kind = overflow_kind::extends_table;

    bool is_active() const { return overflow_.is_active(); }

    template <class Table, class States>
    void note_group(call_context const& call, Table& groups, States const& states) {
        if (!overflow_.has_room(call, groups.policy().bytes() + states.bytes())) freeze(groups);
    }

    /// Returns the number of the group, or defers the row and returns `none`.
    template <class Table, class Key>
    [[gnu::noinline, gnu::cold]] std::uint32_t find_or_defer(Table const& groups, Key key, Row row) {
        if (std::uint32_t const group = groups.find(key); group != Table::none) return group;
        groups.policy().encode(overflow_.new_key(), key);
        pack_row(overflow_.new_row(), row);
        overflow_.add_keyed_row();
        return Table::none;
    }

    /// Replaces the groups by those of the next batch, and returns whether there are any.
    template <class Context, class Keys, class Table, class States>
    [[gnu::noinline, gnu::cold]] bool load_batch(Context& context, Keys& keys, Table& groups, States& states) {
        groups = keys.make_table();
        states = States{};
        for (std::string_view bytes; !(bytes = overflow_.next_in_batch()).empty();) {
            context.call.memory.reset();
            Row const row = unpack_row<Row>(bytes);
            states.assign(row, groups.insert(keys.get(context, row)).first);
            states.grow(groups.size());
            states.add(context, row);
        }
        return groups.size() != 0;
    }

private:
    overflow overflow_;
};

/// The `Overflow` of `hash_join`. Further right rows go to a sorted file, in which each left row looks up its key.
template <class Row>
class indexed_partners {
public:
    using store = typename row_flow<Row>::row_store;
    struct recipe {
        static constexpr overflow_kind kind = overflow_kind::extends_table;

        template <class Context>
        static indexed_partners make(Context&) {
            return {};
        }
    };

    /// `is_listed` also adds the row to `rows`, for a join that returns right rows without a partner.
    template <class Table, class Key>
    [[gnu::noinline, gnu::cold]] static void add(store& rows, Table const& groups, Key key, Row row, bool is_listed) {
        std::size_t const number = rows.size();
        if (is_listed) rows.spill(row);
        groups.policy().encode(rows.beyond().new_key(), key);
        pack_row(rows.beyond().new_row().append(reinterpret_cast<char const*>(&number), sizeof number), row);
        rows.beyond().add_keyed_row();
    }

    /// Returns null if the key has no further row.
    template <class Table, class Key>
    [[gnu::noinline, gnu::cold]] Row const* next(store& rows, Table const& groups, Key key, bool is_first) {
        if (is_first) {
            groups.policy().encode(rows.beyond().new_key(), key);
            rows.beyond().seek_key();
        }
        std::string_view const bytes = rows.beyond().next_of_key();
        if (bytes.empty()) return nullptr;
        std::memcpy(&number_, &bytes.front(), sizeof number_);
        return ::new (row_) Row(unpack_row<Row>(bytes.substr(sizeof number_)));
    }
    std::size_t number() const { return number_; }

private:
    alignas(Row) unsigned char row_[sizeof(Row)]{};
    std::size_t number_ = 0;
};

}  // namespace phantomdb::exec
