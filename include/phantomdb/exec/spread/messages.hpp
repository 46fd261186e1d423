/// @file Defines what a node asks a holder, and what it gets: one page of a fragment's rows for one piece.
///
///     question   u64 `build_fingerprint` · archive of `fragment_request`
///     answer     archive of `fragment_page`; or nothing: the holder declines, and the asker reads the rows itself
///
/// Plans travel as the bytes that they are in memory, so only between nodes with the same fingerprint.
#pragma once

#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/exec/spread/piece_scan.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/plan/fragments.hpp>
#include <phantomdb/schema/catalog_archive.hpp>
#include <phantomdb/value/format_settings.hpp>

#include <bit>
#include <cstring>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <vector>

namespace phantomdb::exec {

/// To be raised with any change to these messages, to the states of aggregates, or to what a member of the IR or of a plan means.
inline constexpr int fragment_format = 4;

/// Differs between builds that could understand a plan differently: by their version, their lists of functions, or their collations.
inline std::uint64_t build_fingerprint() {
    static std::uint64_t const fingerprint = [] {
        std::string facts =
            codec::pack(std::tuple(fragment_format, std::string(version_text), type_count, sizeof(query::relation),
                                   sizeof(query::expression), sizeof(plan::plan_node), std::endian::native));
        auto const add = [&](function_signature const& one) {
            facts.append(one.name).append(reinterpret_cast<char const*>(one.arguments), one.argument_count);
        };
        for (auto const& table : {function_table, aggregate_table}) std::ranges::for_each(table, add);
        for (auto id = static_cast<unsigned>(first_packed_function);
             auto* one = packed_signature(static_cast<function_id>(id)); ++id)
            add(*one);
        if (linked_collations != nullptr) facts += linked_collations->version("und");
        return codec::hash64(facts);
    }();
    return fingerprint;
}

/// The arrays of a query and its plan.
struct plan_image {
    std::vector<std::string> arrays;

    plan_image() = default;
    plan_image(query::query_view const& query, plan::plan_view const& plan) {
        each_array(query, plan, [&](auto const& array) {
            static_assert(std::is_trivially_copyable_v<std::remove_cvref_t<decltype(array[0])>>);
            auto const* const bytes = reinterpret_cast<char const*>(array.data());
            arrays.emplace_back(bytes, bytes + array.size() * sizeof(array[0]));
        });
    }
    /// Without the roots.
    void restore(query::query_builder& query, plan::plan& plan) const {
        std::size_t next = 0;
        each_array(query, plan, [&](auto& array) {
            std::string const& bytes = arrays.at(next++);
            array.resize(bytes.size() / sizeof(array[0]));
            if (!array.empty())
                std::memcpy(static_cast<void*>(array.data()), bytes.data(), array.size() * sizeof(array[0]));
        });
    }
    static std::size_t size_of(query::query_view const& query, plan::plan_view const& plan) {
        std::size_t bytes = 0;
        each_array(query, plan, [&](auto const& array) { bytes += array.size() * sizeof(array[0]); });
        return bytes;
    }

private:
    template <class Query, class Plan, class Visit>
    static void each_array(Query& q, Plan& p, Visit const& visit) {
        [&](auto&... array) { (visit(array), ...); }(q.relations, q.expressions, q.lists, q.sort_keys, q.literals,
                                                     q.sources, q.columns, q.text, p.nodes, p.lists);
    }
};

/// What a fragment is, for all runs of its plan.
struct fragment_code {
    plan_image image;
    plan::fragment fragment;
    std::vector<std::pair<query::node, query::node>> columns;  ///< (source, column) of its rows
    /// By ordinal, as the asker knows them: the holder's catalog may be newer than the rows that it is to read.
    std::map<query::node, schema::table_descriptor> tables;
    std::map<query::node, type_id> parameters;  ///< those that it uses

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & image.arrays & fragment.root & fragment.form & fragment.driver & fragment.is_paged;
        archive & fragment.cut_scans & fragment.interleaves & columns & tables & parameters;
    }
};

struct fragment_request {
    std::string code;        ///< archive of `fragment_code`
    std::string parameters;  ///< cells
    page_order order;
    std::string zone;
    format_settings formats;  ///< but for its pointers
    std::int64_t transaction_timestamp = 0, statement_timestamp = 0;
    std::optional<operator_clock> timing;  ///< nothing: operators need not count

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & code & parameters & order & zone & transaction_timestamp & statement_timestamp & timing;
        archive & formats.now & formats.extra_float_digits & formats.bytea_output & formats.order & formats.dates &
            formats.intervals & formats.refuses_array_nulls & formats.quotes_all_identifiers & formats.localized &
            formats.requires_xml_documents;
    }
};

struct fragment_page {
    /// The error of a row, which comes after the rows before it. A LIMIT may have enough by then.
    struct row_failure {
        std::string code, message, detail, hint, context;

        [[noreturn]] void raise() const {
            sqlstate state;
            code.copy(state.code, 5);
            throw error(state, message).with_detail(detail).with_hint(hint).with_context(context);
        }
        template <class Archive>
        void serialize(Archive& archive, unsigned) {
            archive & code & message & detail & hint & context;
        }
    };
    /// What the holder has counted; the asker adds it to its own counts.
    struct operator_count {
        query::node plan_node = query::none;
        operator_counters counted;

        template <class Archive>
        void serialize(Archive& archive, unsigned) {
            archive & plan_node & counted.rows & counted.loops & counted.unfiltered & counted.nanoseconds &
                counted.startup_nanoseconds;
        }
    };
    struct relation_count {
        schema::object_id relation = 0;
        relation_usage counted;

        template <class Archive>
        void serialize(Archive& archive, unsigned) {
            archive & relation & counted.scans & counted.rows_read & counted.hits & counted.reads;
        }
    };

    std::uint64_t rows = 0;
    std::string cells;                 ///< row after row: exec/spread/cells.hpp and `page_order::has_keys`
    std::optional<piece_bounds> rest;  ///< nothing: this is the piece's last page
    std::optional<row_failure> failure;
    std::vector<operator_count> operators;
    std::vector<relation_count> relations;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & rows & cells & rest & failure & operators & relations;
    }
};

}  // namespace phantomdb::exec
