/// @file Defines what sql/monitor/index_advice.hpp declares.
#pragma once

#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/index_trial.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/monitor/search_candidates.hpp>

#include <fmt/format.h>

namespace phantomdb::sql::monitor {

void scan_evidence::offer(statement_key const& key, compiled_query const& query,
                          std::span<exec::operator_counters const> counters, parameter_values parameters) noexcept try {
    constexpr std::size_t least_rows = 10'000, most_queries = 200, most_expressions = 2000, most_text_bytes = 64 << 10;
    if (std::ranges::any_of(query.bound.query.relations, query::is_secured_scan))
        return;  // The advice would count hidden rows.
    std::vector<scanning_query::scan> scans;
    for (std::size_t i = 0; i < counters.size(); ++i) {
        std::uint64_t const read = std::max(counters[i].unfiltered, counters[i].rows);
        if (read >= least_rows && query.plan.nodes[i].kind == plan::operator_kind::table_scan)
            scans.push_back({query.plan.nodes[i].relation, read, counters[i].rows});
    }
    query::query_builder const& rewritten = query.bound.query;
    if (scans.empty() || rewritten.expressions.size() > most_expressions ||
        parameters.size() != rewritten.parameters.size())
        return;
    std::int64_t const now = moment_now();
    std::lock_guard const hold(mutex_);
    auto const known = queries_.find(key);
    if (known != queries_.end() && now - known->second->at < minute_us && known->second->tables == query.bound.tables)
        return;

    std::vector<value> values;
    std::size_t text_bytes = rewritten.text.size();
    for (std::size_t i = 0; i < parameters.size() && text_bytes <= most_text_bytes; ++i) {
        sql_type const type = rewritten.parameters[i].type;
        if (!parameters[i].null && physical_of(type.id) == physical::text) text_bytes += parameters[i].value.t.size();
        values.push_back(parameters[i].null ? value(type) : value(type, parameters[i].value));
    }
    if (text_bytes > most_text_bytes) return;
    queries_.insert_or_assign(
        key, std::make_shared<scanning_query const>(scanning_query{rewritten, query.bound.tables, std::move(values),
                                                                   std::move(scans), now, !query.literals.empty()}));
    if (queries_.size() > most_queries)
        queries_.erase(std::ranges::min_element(queries_, {}, [](auto const& entry) { return entry.second->at; }));
} catch (std::exception const&) {  // out of memory
}

void scan_evidence::reset(statement_key const& pattern) {
    std::lock_guard const hold(mutex_);
    std::erase_if(queries_, [&](auto const& entry) { return entry.first.matches(pattern); });
}

scan_evidence::by_statement scan_evidence::all() const {
    std::lock_guard const hold(mutex_);
    return queries_;
}

namespace {

class index_advisor {
public:
    explicit index_advisor(session_core& session) : session_(session) {}

    std::vector<index_advice> run() && {
        for (auto const& [key, subject] : session_.shared.monitored->large_scans.all()) {
            if (key.database == session_.database && sees_role(session_, key.role) &&
                index_trial::is_possible(session_.catalog(), *subject))
                try_indexes(key, *subject);
        }
        for (auto const& [id, table] : session_.catalog().tables()) {
            if (!is_advised_on(*table)) continue;
            for (auto const& index : table->indexes) {
                if (std::string reason = why_needless(*table, index); !reason.empty())
                    advice_.push_back({table, index, std::move(reason)});
            }
        }
        return std::move(advice_);
    }

private:
    bool is_advised_on(schema::table_descriptor const& table) const {
        auto const home = session_.catalog().schema(table.schema);
        return home && home->database == session_.database && !schema::is_temporary_schema(home->id, home->name);
    }
    /// Returns whether one proposed index makes another unnecessary.
    static bool subsumes(schema::index_descriptor const& whole, schema::index_descriptor const& start) {
        auto const is_same = [](schema::index_key const& a, schema::index_key const& b) {
            return is_same_search_key(a, b) && a.operator_class == b.operator_class;
        };
        if (whole.search_method != start.search_method || whole.method != start.method) return false;
        if (!whole.is_search() && !whole.is_columnar())
            return std::ranges::mismatch(start.keys, whole.keys, is_same).in1 == start.keys.end();
        return std::ranges::all_of(start.keys, [&](auto const& key) {
            return std::ranges::any_of(whole.keys, [&](auto const& other) { return is_same(key, other); });
        });
    }

    void try_indexes(statement_key const& key, scanning_query const& subject) {
        index_trial trial(session_, subject);
        // This comes before the first plan, because it restores the constants by which existing indexes match.
        std::vector<index_advice> candidates;
        for (auto const& scan : subject.scans) add_candidates(trial, subject, scan, candidates);
        double cost = trial.cost(used_);
        for (std::size_t round = 0; round < subject.scans.size(); ++round) {
            auto best = best_index(trial, candidates, cost);
            if (!best) return;
            trial.assume(best->table->id, best->index);
            cost = best->cost_after;
            best->statements.insert(key);
            merge(*std::move(best));
        }
    }

    void add_candidates(index_trial& trial, scanning_query const& subject, scanning_query::scan const& scan,
                        std::vector<index_advice>& candidates) const {
        query::query_view const q = subject.rewritten.view();
        query::relation const& scanned = q.relations[scan.relation];
        auto const table = session_.catalog().table(subject.tables[static_cast<std::size_t>(scanned.table)]->id);
        if (!is_advised_on(*table)) return;
        std::string const reason = scan.kept < scan.read
                                       ? fmt::format("A scan read {} rows and kept {}.", scan.read, scan.kept)
                                       : fmt::format("A scan read {} rows to join or sort them.", scan.read);
        for (index_columns const& columns : candidate_indexes(q, scanned.source)) {
            // An index on a collated column holds sort keys, which the trial does not model.
            if (std::ranges::any_of(columns, [&](std::size_t c) { return !table->columns[c].collation.is_default(); }))
                continue;
            schema::index_descriptor index;
            for (std::int16_t const column : columns) index.keys.emplace_back().column = column;
            candidates.push_back({table, std::move(index), reason});
        }
        for (schema::index_descriptor& index : search_candidates(session_, trial, *table, scanned.source).list())
            candidates.push_back({table, std::move(index), reason});
        if (auto index = columnar_candidate(q, *table, scan)) {
            std::string const why =
                fmt::format("A scan read {} rows for {} of their columns.", scan.read, index->keys.size());
            candidates.push_back({table, *std::move(index), why});
        }
    }

    /// Every write pays for a copy, so it is proposed only for large scans that keep too many rows for another index.
    std::optional<schema::index_descriptor> columnar_candidate(query::query_view const& q,
                                                               schema::table_descriptor const& table,
                                                               scanning_query::scan const& scan) const {
        constexpr std::uint64_t least_rows = 500'000, least_kept_percent = 1, most_columns = 32;
        if (scan.read < least_rows || scan.kept * 100 < scan.read * least_kept_percent || table.is_partitioned() ||
            table.method == schema::engine::columnar || !table.reservable.empty() ||
            !session_.shared.shard->store().has_engines())
            return std::nullopt;
        std::set<query::node> columns;
        for (query::expression const& e : q.expressions) {
            if (e.kind == query::expression_kind::column && e.source == q.relations[scan.relation].source)
                columns.insert(e.column);
        }
        if (columns.empty() || columns.size() > most_columns ||
            std::cmp_greater_equal(*columns.rbegin(), table.columns.size()))
            return std::nullopt;
        schema::index_descriptor index;
        index.method = schema::engine::columnar;
        for (query::node const column : columns) index.keys.emplace_back().column = static_cast<std::int16_t>(column);
        return index;
    }

    std::optional<index_advice> best_index(index_trial& trial, std::span<index_advice const> candidates,
                                           double cost) const {
        constexpr double worthwhile = 0.7;  // of the cost without the index, or with one that is cheaper to maintain
        auto const write_cost = [](index_advice const& advice) {
            return std::pair(advice.index.is_search() || advice.index.is_columnar(), advice.index.keys.size());
        };
        std::optional<index_advice> best;
        for (index_advice const& candidate : candidates) {
            session_.cancel.check();
            double const after = trial.cost_with(candidate.table->id, candidate.index);
            double const to_beat =
                !best ? cost * worthwhile
                      : best->cost_after * (write_cost(candidate) > write_cost(*best) ? worthwhile : 1);
            if (after >= to_beat) continue;
            best = candidate;
            best->cost_before = cost;
            best->cost_after = after;
        }
        return best;
    }

    /// A wide index absorbs every proposal that it subsumes.
    void merge(index_advice more) {
        for (auto known = advice_.begin(); known != advice_.end();) {
            if (known->table == more.table && subsumes(known->index, more.index)) more.index = known->index;
            if (known->table != more.table || !subsumes(more.index, known->index)) {
                ++known;
                continue;
            }
            more.statements.merge(known->statements);
            more.cost_before += known->cost_before;
            more.cost_after += known->cost_after;
            known = advice_.erase(known);
        }
        advice_.push_back(std::move(more));
    }

    /// Whether `other` holds the INCLUDE columns of `index`. A primary key holds the whole row.
    static bool has_included_columns(schema::index_descriptor const& other, schema::index_descriptor const& index) {
        return other.primary || std::ranges::all_of(index.included, [&](std::int16_t column) {
                   return std::ranges::count(other.included, column) > 0 ||
                          std::ranges::count(other.keys, column, &schema::index_key::column) > 0;
               });
    }

    /// Whether `other` serves all that `index` does. Of two equal indexes, the older one stays.
    static bool replaces(schema::index_descriptor const& other, schema::index_descriptor const& index) {
        if (!other.is_plain() || other.method != index.method || other.keys.size() < index.keys.size()) return false;
        if (!has_included_columns(other, index)) return false;
        if (other.keys.size() == index.keys.size()
                ? !other.unique && other.id >= index.id && has_included_columns(index, other)
                : other.method == codec::engine::hash)
            return false;
        return std::equal(index.keys.begin(), index.keys.end(), other.keys.begin(), [](auto const& a, auto const& b) {
            return a.column == b.column && a.descending == b.descending && a.nulls_first == b.nulls_first;
        });
    }

    /// Empty if the index should stay.
    std::string why_needless(schema::table_descriptor const& table, schema::index_descriptor const& index) const {
        constexpr std::uint64_t least_changes = 100'000, least_scans = 1000;
        if (index.unique || index.constraint || !index.is_plain()) return {};
        usage_statistics const& usage = *session_.shared.usage;
        std::uint64_t scans = usage.relation(table.id).scans;
        bool is_replacement = false;
        for (auto const& other : table.indexes) {
            if (replaces(other, index))
                return fmt::format("The index \"{}\" begins with the same columns.", other.name);
            is_replacement |= replaces(index, other);
            scans += usage.relation(other.id).scans;
        }
        bool const serves_reference = std::ranges::any_of(table.foreign_keys, [&](auto const& reference) {
            return std::ranges::count(reference.columns, index.keys.front().column) > 0;
        });
        if (is_replacement || serves_reference || used_.contains(index.id) || usage.relation(index.id).scans > 0)
            return {};
        if (scans < least_scans || usage.changes(table.id) < least_changes) return {};
        return fmt::format("Of {} scans of the table by SQL on this node none used it, and {} rows were written.",
                           scans, usage.changes(table.id));
    }

    session_core& session_;
    std::vector<index_advice> advice_;
    std::set<schema::object_id> used_;  ///< indexes that the queries would use now
};

}  // namespace

std::vector<index_advice> advise(session_core& session) { return index_advisor(session).run(); }

}  // namespace phantomdb::sql::monitor
