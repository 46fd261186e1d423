/// @file Defines `fixture`: rows made from a schema and a seed, put into a database.
///
///     pdb::testing::fixture rows(db, 7);
///     rows.add<artists>(10);
///     auto albums_of_1999 = rows.add<albums>(30, [](album& one) { one.year = 1999; });   // each by one of the ten
///
/// Headers alone: it needs `phantomdb::phantomdb`, and works on any database, also a `world`'s.
#pragma once

#include <phantomdb/database/database.hpp>
#include <phantomdb/query/verbs.hpp>
#include <phantomdb/testing/sample.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb::testing {

namespace detail {

template <class Table>
inline constexpr auto all_rows = from<Table>;

/// The table that foreign key `Key` of `Table` refers to.
template <class Schema, class Table, std::size_t Key, class... Tables>
auto parent_among(type_list<Tables...>)
    -> std::tuple_element_t<phantomdb::detail::referenced_table(Schema::shapes, Table::foreign_keys[Key]),
                            std::tuple<Tables...>>;
template <class Schema, class Table, std::size_t Key>
using parent_of = decltype(parent_among<Schema, Table, Key>(typename Schema::tables{}));

constexpr bool is_in_unique_key(table_shape const& table, std::size_t member) {
    for (key_shape const& key : table.keys) {
        for (std::int16_t const column : key.columns) {
            if (key.unique && static_cast<std::size_t>(column) == member) return true;
        }
    }
    return false;
}

template <std::size_t Member, class Record, class Use>
void with_member(Record& record, Use use) {
    each_member(record, [&](auto ordinal, auto& member) {
        if constexpr (decltype(ordinal)::value == Member) use(member);
    });
}

}  // namespace detail

/// The same seed and calls on the same content give the same rows. One thread at a time.
template <class Schema>
class fixture {
public:
    fixture(database<Schema> db, std::uint64_t seed) : db_(std::move(db)), random_(seed) {}

    /// Inserts `count` rows in one transaction, and returns them.
    ///
    /// - Members get values of `sample`; a primary key of one integer counts 1, 2, 3, and a `generated` member is numbered as always.
    /// - A foreign key refers to a row that is there. If there is none, or none is left for a unique one, a parent is made, too.
    /// - `adjust(row)` comes last, and may change anything.
    /// - A row that a unique key or a CHECK refuses is made again.
    ///
    /// Throws that refusal (23505, 23514) after 1,000 tries for one row, and 42P17 for required foreign keys that form a circle; then
    /// nothing is inserted. Reads the table and its parents whole.
    template <class Table, class Adjust>
    std::vector<typename Table::record> add(std::size_t count, Adjust adjust) {
        static_assert(Schema::template has<Table>, "phantomdb: this table is not part of the schema of this database");
        session work{db_.begin()};
        std::vector<typename Table::record> rows;
        while (rows.size() < count) rows.push_back(insert_one<Table>(work, adjust));
        work.tx.commit();
        return rows;
    }
    template <class Table>
    std::vector<typename Table::record> add(std::size_t count) {
        return add<Table>(count, [](auto&) {});
    }
    /// `count` rows in every table, in the schema's order.
    void fill(std::size_t count) {
        [&]<class... Tables>(type_list<Tables...>) { (add<Tables>(count), ...); }(typename Schema::tables{});
    }

private:
    template <class Table>
    struct known_rows {
        std::vector<typename Table::record> rows{};
        bool is_read = false, is_being_made = false;
    };
    template <class... Tables>
    static std::tuple<known_rows<Tables>...> all_known(type_list<Tables...>);
    struct session {
        unit_of_work<Schema> tx;
        decltype(all_known(typename Schema::tables{})) known{};
    };

    static constexpr int most_tries = 1000, tries_with_old_parents = 20;

    template <class Table>
    static known_rows<Table>& rows_of(session& work) {
        auto& known = std::get<known_rows<Table>>(work.known);
        if (std::exchange(known.is_read, true)) return known;
        for (auto const& row : work.tx.template run<detail::all_rows<Table>>()) known.rows.push_back(row);
        return known;
    }

    template <class Table, class Adjust>
    typename Table::record insert_one(session& work, Adjust const& adjust) {
        known_rows<Table>& known = rows_of<Table>(work);
        if (std::exchange(known.is_being_made, true)) {
            throw error(sqlstate{"42P17"}, "table \"" + std::string(Table::shape.name) +
                                               "\" is its own ancestor by foreign keys that cannot be null")
                .with_hint("Make one of them optional.");
        }
        for (int tries = 0;; ++tries) {
            auto row = draft<Table>(known.rows.size() + 1, tries);
            [&]<std::size_t... Key>(std::index_sequence<Key...>) {
                (refer<Table, Key>(work, row, tries), ...);
            }(std::make_index_sequence<Table::foreign_keys.size()>{});
            adjust(row);
            try {
                if constexpr (Table::numbered.empty()) work.tx.template insert<Table>(row);
                else row.*Table::generated_member = work.tx.template insert<Table>(row);
                known.is_being_made = false;
                return known.rows.emplace_back(std::move(row));
            } catch (error& refusal) {
                if (refusal.code != errc::unique_violation && refusal.code != errc::check_violation) throw;
                refusal.hint =
                    "No made-up row got in. Ask for fewer, or set these members in the function given to add.";
                if (tries + 1 == most_tries) throw;
            }
        }
    }

    template <class Table>
    typename Table::record draft(std::size_t number, int tries) {
        typename Table::record row{};
        each_member(row, [&](auto ordinal, auto& member) {
            using type = std::remove_reference_t<decltype(member)>;
            constexpr table_shape const& shape = Table::shape;
            constexpr auto column = static_cast<std::int16_t>(decltype(ordinal)::value);
            constexpr bool is_key = detail::is_in_unique_key(shape, decltype(ordinal)::value);
            if constexpr (std::is_integral_v<type> && !std::is_same_v<type, bool>) {
                if (!shape.generated.empty() && shape.generated[0].column == column) return void(member = 0);
                bool const is_id =
                    shape.has_primary_key() && shape.keys[0].columns.size() == 1 && shape.keys[0].columns[0] == column;
                if (is_id && tries < most_tries / 2) return void(member = static_cast<type>(number));
            }
            member = sample<type>::make({random_, shape.column_name(ordinal), is_key});
        });
        return row;
    }

    template <class Table, std::size_t Key>
    void refer(session& work, typename Table::record& row, int tries) {
        using parent = detail::parent_of<Schema, Table, Key>;
        constexpr auto from = static_cast<std::size_t>(Table::foreign_keys[Key].columns[0]);
        constexpr auto to = static_cast<std::size_t>(Table::foreign_keys[Key].referenced_columns[0]);
        constexpr bool is_required = Table::shape.record->members[from].not_null;
        constexpr bool is_key = detail::is_in_unique_key(Table::shape, from);
        auto const& parents = rows_of<parent>(work).rows;
        auto const point_to = [&](typename parent::record const& target) {
            detail::with_member<to>(target, [&](auto const& value) {
                std::string memory;
                nullable_datum const cell = to_nullable(value, &memory);
                detail::with_member<from>(row, [&](auto& member) {
                    member = from_nullable<std::remove_reference_t<decltype(member)>>(cell);
                });
            });
        };
        bool const wants_new = parents.empty() || (is_key && tries == tries_with_old_parents);
        if (!is_required && (wants_new || random_.chance(1, 5)))
            return detail::with_member<from>(row, [](auto& member) { member = {}; });
        if constexpr (std::is_same_v<parent, Table>) {
            if (wants_new) return point_to(typename Table::record(row));  // a root is its own parent
        } else {
            if (wants_new) return point_to(insert_one<parent>(work, leave_as_is{}));
        }
        // A unique key goes through the parents in turn, so that it finds the free ones.
        std::size_t const turn = rows_of<Table>(work).rows.size();
        point_to(parents[is_key && tries == 0 ? turn % parents.size() : random_.below(parents.size())]);
    }
    struct leave_as_is {
        void operator()(auto&) const {}
    };

    database<Schema> db_;
    sim::random_source random_;
};

}  // namespace phantomdb::testing
