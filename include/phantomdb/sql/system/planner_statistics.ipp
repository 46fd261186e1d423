#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/sql/statistics/column_group.hpp>
#include <phantomdb/sql/statistics/table_statistics.hpp>
#include <phantomdb/sql/system/planner_statistics.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/text_io.hpp>

#include <array>
#include <cmath>

namespace phantomdb::sql {

namespace {

bool may_see_any_column(session_context const& session, schema::table_descriptor const& table) {
    for (std::size_t i = 0; i < table.columns.size(); ++i) {
        if (!table.columns[i].dropped && may_see_values(session, table.id, {static_cast<std::int16_t>(i)})) return true;
    }
    return false;
}

/// The sample of a table, taken now if it is due. None if it has no rows or columns have got other types since.
table_statistics::sample shown_sample(system_rows& rows, schema::table_descriptor const& table) {
    session_context& session = rows.session;
    if (table.id < schema::first_user_id || !may_see_any_column(session, table)) return nullptr;
    auto const committed = committed_rows(session, table.id);
    table_statistics& all = *session.shared.statistics;
    auto sample = committed ? all.shown(session.core(), *session.layouts.of(rows.catalog.table(table.id)), *committed)
                            : all.known(table.id);
    if (!sample || sample->looked_at == 0 || sample->columns.size() > table.columns.size()) return nullptr;
    for (std::size_t i = 0; i < sample->columns.size(); ++i) {
        if (sample->table->columns[i].type != table.columns[i].type) return nullptr;
    }
    return sample;
}

void add_as_text(array_builder& list, system_rows& rows, sql_type type, nullable_datum cell) {
    if (cell.null) return list.add({});
    std::string const text = to_text(type, cell.value, rows.session.settings.active().formats);
    list.add(datum{std::string_view(text)});
}

std::optional<std::string> list_or_null(array_builder const& list) {
    return list.size() == 0 ? std::nullopt : std::optional(list.take());
}

double rounded_to_float4(double number) { return static_cast<float>(number); }

/// A column's statistics in PostgreSQL's terms.
struct shown_statistics {
    double null_share, distinct;
    std::int64_t width;
    std::optional<std::string> common_values, common_shares, histogram;
    nullable_datum correlation;

    shown_statistics(system_rows& rows, column_statistics const& column, double table_rows)
        : null_share(rounded_to_float4(column.null_share)),
          // A number that grows with the table is given as a share of the rows.
          distinct(rounded_to_float4(column.distinct > table_rows / 10 ? -column.distinct / table_rows
                                                                       : std::round(column.distinct))),
          width(static_cast<std::int64_t>(column.width)) {
        std::vector<common_value const*> by_share;
        for (common_value const& entry : column.common) by_share.push_back(&entry);
        std::ranges::sort(by_share, {},
                          [](common_value const* entry) { return std::pair(-entry->share, entry->share_before); });
        array_builder values(type_id::text), shares(type_id::float4), bounds(type_id::text);
        for (common_value const* entry : by_share) {
            add_as_text(values, rows, column.type, entry->content.get());
            shares.add(datum{entry->share});
        }
        for (value const& bound : column.histogram) add_as_text(bounds, rows, column.type, bound.get());
        common_values = list_or_null(values);
        common_shares = list_or_null(shares);
        histogram = list_or_null(bounds);
        if (column.correlation) correlation = datum{rounded_to_float4(*column.correlation)};
    }
};

template <class Visit>
void each_sampled_column(system_rows& rows, Visit const& visit) {
    rows.each_table([&](schema::table_descriptor const& table) {
        auto const sample = shown_sample(rows, table);
        for (std::size_t i = 0; sample && i < sample->columns.size(); ++i) {
            if (table.columns[i].dropped || !may_see_values(rows.session, table.id, {static_cast<std::int16_t>(i)}))
                continue;
            visit(table, i, shown_statistics(rows, *sample->columns[i], static_cast<double>(sample->rows)));
        }
    });
}

/// The id of the operator between two values of a type; 0 if the type has none of its own.
schema::object_id operator_between(std::string_view symbol, type_id type) {
    if (type == type_id::varchar) type = type_id::text;
    for (std::size_t i = 0; i < function_table.size(); ++i) {
        function_signature const& entry = function_table[i];
        if (entry.arguments[0] == type && entry.arguments[1] == type && entry.name == symbol)
            return object_id_of(static_cast<function_id>(i));
    }
    return 0;
}

struct statistic_slot {
    int kind = 0;
    schema::object_id operation = 0, collation = 0;
    std::optional<std::string> numbers, values;
};

std::array<statistic_slot, 3> statistic_slots(shown_statistics const& column, type_id type) {
    constexpr schema::object_id default_collation = 100;
    bool const is_collated = type == type_id::text || type == type_id::varchar || type == type_id::bpchar;
    schema::object_id const collation = is_collated ? default_collation : 0, less = operator_between("<", type);
    std::array<statistic_slot, 3> result;
    auto next = result.begin();
    if (column.common_values)
        *next++ = {1, operator_between("=", type), collation, column.common_shares, column.common_values};
    if (column.histogram) *next++ = {2, less, collation, {}, column.histogram};
    if (!column.correlation.null) {
        array_builder number(type_id::float4);
        number.add(column.correlation);
        *next = {3, less, collation, number.take(), {}};
    }
    return result;
}

std::string kinds_array(schema::statistics_descriptor const& object) {
    array_builder kinds(type_id::char_);
    for (char const& letter : object.kinds) kinds.add(datum{std::string_view(&letter, 1)});
    return kinds.take();
}

void add_column_group(system_rows& rows, schema::table_descriptor const& table,
                      schema::statistics_descriptor const& object, table_sample const& sample) {
    auto const column_at = [&](std::size_t place) -> auto const& {
        return table.columns[static_cast<std::size_t>(object.columns[place])];
    };
    array_builder names(type_id::name), values(type_id::text), nulls(type_id::boolean), shares(type_id::float8),
        independent(type_id::float8);
    for (std::size_t place = 0; place < object.columns.size(); ++place) {
        if (!is_comparable(column_at(place).type.id)) return;
        names.add(datum{std::string_view(column_at(place).name)});
    }
    schema::table_layout const layout(sample.table);
    column_group const group(layout, sample.kept, object.columns);
    std::size_t const most = !object.has('m')    ? 0
                             : object.target < 0 ? sample.target
                                                 : static_cast<std::size_t>(object.target);
    for (common_combination const& entry : group.common_combinations(most)) {
        for (std::size_t place = 0; place < entry.cells.size(); ++place) {
            add_as_text(values, rows, column_at(place).type, entry.cells[place]);
            nulls.add(datum{std::int64_t{entry.cells[place].null}});
        }
        shares.add(datum{entry.share});
        independent.add(datum{entry.independent_share});
    }
    array_dimension const shape[] = {{static_cast<std::int32_t>(shares.size())},
                                     {static_cast<std::int32_t>(names.size())}};
    auto const matrix = [&](array_builder const& cells) {
        return cells.size() == 0 ? std::nullopt : std::optional(cells.take(shape));
    };
    auto const text_or_null = [](std::string const& text) { return text.empty() ? std::nullopt : std::optional(text); };
    rows.add(table.schema_name, table.name, rows.catalog.schema(object.schema)->name, object.name,
             rows.owner_name(table), names.take(), nullptr, kinds_array(object), false,
             text_or_null(object.has('d') ? group.distinct_counts() : ""),
             text_or_null(object.has('f') ? group.dependencies() : ""), matrix(values), matrix(nulls),
             list_or_null(shares), list_or_null(independent));
}

}  // namespace

void fill_stats(system_rows& rows) {
    each_sampled_column(
        rows, [&](schema::table_descriptor const& table, std::size_t ordinal, shown_statistics const& column) {
            rows.add(table.schema_name, table.name, table.columns[ordinal].name, false, column.null_share, column.width,
                     column.distinct, column.common_values, column.common_shares, column.histogram, column.correlation,
                     nullptr, nullptr, nullptr);
        });
}

void fill_statistic(system_rows& rows) {
    if (!rows.session.is_superuser()) refuse_access("table", "pg_statistic");
    each_sampled_column(rows, [&](schema::table_descriptor const& table, std::size_t ordinal,
                                  shown_statistics const& column) {
        auto const [a, b, c] = statistic_slots(column, table.columns[ordinal].type.id);
        rows.add(table.id, ordinal + 1, false, column.null_share, column.width, column.distinct, a.kind, b.kind, c.kind,
                 0, 0, a.operation, b.operation, c.operation, 0, 0, a.collation, b.collation, c.collation, 0, 0,
                 a.numbers, b.numbers, c.numbers, nullptr, nullptr, a.values, b.values, c.values, nullptr, nullptr);
    });
}

void fill_statistic_ext(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        for (schema::statistics_descriptor const& object : table.statistics) {
            array_builder numbers(type_id::int2);
            for (std::int16_t column : object.columns) numbers.add(datum{std::int64_t{column + 1}});
            rows.add(object.id, table.id, object.name, object.schema, guarded_object_of(rows.catalog, table).owner,
                     object.target, numbers.take(0), kinds_array(object), nullptr);
        }
    });
}

void fill_stats_ext(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        if (table.statistics.empty() || !owns(rows.catalog, rows.session.role, guarded_object_of(rows.catalog, table)))
            return;
        auto const sample = shown_sample(rows, table);
        if (!sample) return;
        for (schema::statistics_descriptor const& object : table.statistics) {
            bool const was_sampled =
                std::ranges::count(sample->table->statistics, object.id, &schema::statistics_descriptor::id) > 0;
            if (was_sampled && object.target != 0) add_column_group(rows, table, object, *sample);
        }
    });
}

}  // namespace phantomdb::sql
