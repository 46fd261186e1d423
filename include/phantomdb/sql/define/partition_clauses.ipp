/// @file Implements the clauses PARTITION BY and FOR VALUES.
#pragma once

#include <phantomdb/functions/typed_hash.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/partitions/partition_map.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <cctype>

namespace phantomdb::sql::ddl {

namespace {

/// Splits the first parenthesized list at or after `from` into `count` items.
std::vector<std::string_view> listed_clauses(std::string_view text, std::size_t from, std::size_t count) {
    std::string_view const list = parenthesized(text, from);
    std::vector<std::string_view> items;
    for (std::size_t at = 0; items.size() < count;) {
        items.push_back(clause_text(list, at));
        at = token_reader(list, static_cast<std::size_t>(items.back().data() - list.data()) + items.back().size())
                 .next()
                 .end();
    }
    return items;
}

schema::partition_strategy strategy_named(std::string name) {
    for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (name != "range" && name != "list" && name != "hash")
        throw error(errc::invalid_parameter_value, "unrecognized partitioning strategy \"" + name + "\"");
    return static_cast<schema::partition_strategy>(name[0]);
}

void require_usable_key(session_context& session, schema::table_descriptor const& table, schema::index_key const& key) {
    schema::index_descriptor alone;
    alone.keys = {key};
    auto const columns = columns_used(table, alone);
    if (columns.empty())
        throw error(errc::invalid_object_definition, "cannot use constant expression as partition key");
    for (auto const ordinal : columns) {
        schema::column_descriptor const& column = table.columns[static_cast<std::size_t>(ordinal)];
        if (column.generated != schema::generation::always_stored) continue;
        throw error(errc::invalid_object_definition, "cannot use generated column in partition key")
            .with_detail("Column \"" + column.name + "\" is a generated column.");
    }
    sql_type const type = schema::type_of_key(table, key);
    bool const is_bytewise =
        (key.collation.is_default() ? session.catalog().database(session.database)->collation : key.collation)
            .is_bytewise();
    // The encoded keys of these values are not in the order of their comparison operators.
    bool const has_other_order =
        type.id == type_id::hstore || (!is_bytewise && !is_string(type.id) && is_collatable(type.id));
    bool const is_usable = table.partitioned_by == schema::partition_strategy::hash
                               ? has_postgres_hash(type.id) && key.collation.deterministic
                               : !has_other_order;
    if (!is_usable || holds_records(type.id))  // ALTER TYPE would not rewrite the bounds.
        throw error(errc::feature_not_supported,
                    "this partition key of type " + format_type(session.names(), type) + " is not supported");
}

/// Reads the FOR VALUES clause of one partition. It borrows its arguments.
class bound_reader {
public:
    bound_reader(session_context& session, schema::table_descriptor const& parent, ast specification,
                 std::string_view text)
        : session_(session), parent_(parent), specification_(specification), text_(text) {}

    schema::partition_bound read() const {
        using enum schema::partition_strategy;
        schema::partition_strategy const strategy = parent_.partitioned_by;
        schema::partition_bound bound;
        bound.is_default = specification_.flag("is_default");
        if (bound.is_default && strategy == hash)
            throw invalid("a hash-partitioned table may not have a default partition");
        if (bound.is_default) return bound;
        if (!specification_.text("strategy").starts_with(static_cast<char>(strategy))) {
            throw invalid(std::string("invalid bound specification for a ") +
                          (strategy == hash   ? "hash"
                           : strategy == list ? "list"
                                              : "range") +
                          " partition")
                .at(character_position(text_, specification_.location()));
        }
        if (strategy == hash) read_hash(bound);
        if (strategy == list) read_list(bound);
        if (strategy != range) return bound;
        bound.lower = read_limit("FROM", specification_.list("lowerdatums"), place_of(specification_));
        bound.upper =
            read_limit("TO", specification_.list("upperdatums"), after_word(text_, place_of(specification_), "to"));
        return bound;
    }

private:
    static error invalid(std::string const& message) { return {errc::invalid_table_definition, message}; }

    value evaluate(std::size_t column, ast expression, std::string_view written) const {
        refuse_subqueries(expression, text_, "partition bound expression", false);
        sql_type const type = schema::type_of_key(parent_, parent_.partition_key.keys[column]);
        value result(type);
        try {
            parsed_script const probe =
                parse("SELECT WHERE (" + std::string(written) + ") IS NULL");  // WHERE allows no aggregates or sets.
            static_cast<void>(sql::bind(probe.statements().front().node, probe.text(), session_.binding()));
            session_.query_all_rows("SELECT (" + std::string(written) + ")",
                                    [&](std::span<nullable_datum const> row) { result.assign(type, row[0]); }, {type});
        } catch (error& failure) {
            if (failure.position != 0) failure.position = character_position(text_, expression.location());
            throw;
        }
        return result;
    }

    void read_hash(schema::partition_bound& bound) const {
        bound.modulus = static_cast<std::uint32_t>(specification_.number("modulus"));
        bound.remainder = static_cast<std::uint32_t>(specification_.number("remainder"));
        if (bound.modulus == 0) throw invalid("modulus for hash partition must be an integer value greater than zero");
        if (bound.remainder >= bound.modulus) throw invalid("remainder for hash partition must be less than modulus");
        for (schema::object_id const id : parent_.children) {
            std::uint32_t const other = session_.edit().now().table(id)->bound->modulus;
            if (std::max(other, bound.modulus) % std::min(other, bound.modulus) != 0)
                throw error(errc::invalid_object_definition,
                            "every hash partition modulus must be a factor of the next larger modulus");
        }
    }

    void read_list(schema::partition_bound& bound) const {
        ast_list const items = specification_.list("listdatums");
        auto const written = listed_clauses(text_, place_of(specification_), items.size());
        std::set<std::string> seen;
        for (std::size_t i = 0; i < items.size(); ++i) {
            value next = evaluate(0, items[i], written[i]);
            std::string key;
            codec::append_key(key, next.type().id, next.get());
            if (seen.insert(key).second) bound.listed.push_back(std::move(next));
        }
    }

    schema::range_limit read_limit(std::string const& clause, ast_list items, std::size_t from) const {
        if (items.size() != parent_.partition_key.keys.size())
            throw invalid(clause + " must specify exactly one value per partitioning column");
        auto const written = listed_clauses(text_, from, items.size());
        schema::range_limit limit;
        std::string_view open_end;
        for (std::size_t i = 0; i < items.size(); ++i) {
            std::string_view const word =
                items[i].is("ColumnRef") && items[i].list("fields").size() == 1 ? items[i].names("fields")[0] : "";
            if (!open_end.empty() && word != open_end) {
                throw error(errc::datatype_mismatch, open_end == "maxvalue"
                                                         ? "every bound following MAXVALUE must also be MAXVALUE"
                                                         : "every bound following MINVALUE must also be MINVALUE")
                    .at(character_position(text_, items[i].location()));
            }
            if (word == "minvalue" || word == "maxvalue") open_end = word;
            else if (limit.values.emplace_back(evaluate(i, items[i], written[i])).is_null())
                throw error(errc::invalid_object_definition, "cannot specify NULL in range bound");
        }
        limit.ends_with_maximum = open_end == "maxvalue";
        return limit;
    }

    session_context& session_;
    schema::table_descriptor const& parent_;
    ast specification_;
    std::string_view text_;
};

}  // namespace

void set_partition_key(session_context& session, schema::object_id id, ast specification, std::string_view text) {
    schema::table_descriptor table = *session.edit().now().table(id);
    table.partitioned_by = strategy_named(std::string(specification.text("strategy")));
    ast_list const elements = specification.list("partParams");
    if (elements.size() > 32) throw error(errc::too_many_columns, "cannot partition using more than 32 columns");
    if (elements.size() > 1 && table.partitioned_by == schema::partition_strategy::list)
        throw error(errc::invalid_object_definition,
                    "cannot use \"list\" partition strategy with more than one column");
    for (ast element : elements) {
        if (element["expr"]) refuse_subqueries(element["expr"], text, "partition key expression");
        else if (table.find_column(element.text("name")) < 0)
            throw error(errc::undefined_column,
                        "column \"" + std::string(element.text("name")) + "\" named in partition key does not exist")
                .at(character_position(text, element.location()));
    }
    table.partition_key =
        read_partition_key(session, table, elements, listed_clauses(text, place_of(specification), elements.size()));
    for (schema::index_key const& key : table.partition_key.keys) require_usable_key(session, table, key);
    session.edit().put(std::move(table));
}

schema::partition_bound read_partition_bound(session_context& session, schema::table_descriptor const& parent,
                                             std::string const& name, ast specification, std::string_view text) {
    schema::partition_bound bound = bound_reader(session, parent, specification, text).read();
    schema::catalog const& catalog = session.edit().now();
    auto const conflict = [&](std::string const& how, schema::object_id other) {
        return error(errc::invalid_object_definition,
                     "partition \"" + name + "\" " + how + " partition \"" + catalog.table(other)->name + "\"");
    };
    if (bound.is_default) {
        if (auto const other = schema::default_partition(catalog, parent))
            throw conflict("conflicts with existing default", other->id);
        return bound;
    }
    exec::partition_map const siblings(catalog, parent);
    if (parent.partitioned_by == schema::partition_strategy::range && siblings.is_empty_range(bound))
        throw error(errc::invalid_object_definition, "empty range bound specified for partition \"" + name + "\"");
    if (auto const other = siblings.overlap(bound)) throw conflict("would overlap", parent.children[*other]);
    return bound;
}

}  // namespace phantomdb::sql::ddl
