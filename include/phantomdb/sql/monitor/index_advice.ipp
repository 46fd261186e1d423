/// @file Defines what sql/monitor/index_advice.hpp declares.
#pragma once

#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/monitor/index_trial.hpp>
#include <phantomdb/sql/monitor/records.hpp>

#include <fmt/format.h>

namespace phantomdb::sql::monitor {

void scan_evidence::offer(statement_key const& key, compiled_query const& query,
                          std::span<exec::operator_counters const> counters, parameter_values parameters) noexcept try {
    constexpr std::size_t least_rows = 10'000, most_queries = 200, most_expressions = 2000, most_text_bytes = 64 << 10;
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
    queries_.insert_or_assign(key, std::make_shared<scanning_query const>(scanning_query{
                                       rewritten, query.bound.tables, std::move(values), std::move(scans), now}));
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
                    advice_.push_back({table, columns_of(index), index.name, std::move(reason)});
            }
        }
        return std::move(advice_);
    }

private:
    bool is_advised_on(schema::table_descriptor const& table) const {
        auto const home = session_.catalog().schema(table.schema);
        return home && home->database == session_.database && !schema::is_temporary_schema(home->id, home->name);
    }
    static index_columns columns_of(schema::index_descriptor const& index) {
        index_columns columns;
        for (auto const& key : index.keys) columns.push_back(key.column);
        return columns;
    }
    static bool begins_with(index_columns const& whole, index_columns const& start) {
        return std::ranges::mismatch(start, whole).in1 == start.end();
    }

    void try_indexes(statement_key const& key, scanning_query const& subject) {
        index_trial trial(session_, subject);
        double cost = trial.cost(used_);
        for (std::size_t round = 0; round < subject.scans.size(); ++round) {
            auto best = best_index(trial, subject, cost);
            if (!best) return;
            trial.assume(best->table->id, best->columns);
            cost = best->cost_after;
            merge(key, *std::move(best));
        }
    }

    std::optional<index_advice> best_index(index_trial& trial, scanning_query const& subject, double cost) const {
        constexpr double worthwhile = 0.7;  // of the cost without the index, or with a narrower one
        query::query_view const q = subject.rewritten.view();
        std::optional<index_advice> best;
        for (auto const& scan : subject.scans) {
            query::relation const& scanned = q.relations[scan.relation];
            auto const table = session_.catalog().table(subject.tables[static_cast<std::size_t>(scanned.table)]->id);
            if (!is_advised_on(*table)) continue;
            for (index_columns const& columns : candidate_indexes(q, scanned.source)) {
                session_.cancel.check();
                // An index on a collated column holds sort keys, which the trial does not model.
                if (std::ranges::any_of(columns,
                                        [&](std::size_t c) { return !table->columns[c].collation.is_default(); }))
                    continue;
                double const after = trial.cost_with(table->id, columns);
                double const to_beat =
                    !best ? cost * worthwhile
                          : best->cost_after * (columns.size() > best->columns.size() ? worthwhile : 1);
                if (after >= to_beat) continue;
                std::string reason = scan.kept < scan.read
                                         ? fmt::format("A scan read {} rows and kept {}.", scan.read, scan.kept)
                                         : fmt::format("A scan read {} rows to join or sort them.", scan.read);
                best = index_advice{table, columns, {}, std::move(reason), {}, cost, after};
            }
        }
        return best;
    }

    void merge(statement_key const& key, index_advice more) {
        more.statements.insert(key);
        for (index_advice& known : advice_) {
            if (known.table != more.table) continue;
            if (begins_with(more.columns, known.columns)) known.columns = more.columns;
            if (!begins_with(known.columns, more.columns)) continue;
            known.statements.insert(key);
            known.cost_before += more.cost_before;
            known.cost_after += more.cost_after;
            return;
        }
        advice_.push_back(std::move(more));
    }

    /// Whether `other` serves all that `index` does. Of two equal indexes, the older one stays.
    static bool replaces(schema::index_descriptor const& other, schema::index_descriptor const& index) {
        if (!other.is_plain() || other.method != index.method || other.keys.size() < index.keys.size()) return false;
        if (other.keys.size() == index.keys.size() ? !other.unique && other.id >= index.id
                                                   : other.method == codec::engine::hash)
            return false;
        return std::equal(index.keys.begin(), index.keys.end(), other.keys.begin(), [](auto const& a, auto const& b) {
            return a.column == b.column && a.descending == b.descending && a.nulls_first == b.nulls_first;
        });
    }

    /// Empty if the index should stay.
    std::string why_needless(schema::table_descriptor const& table, schema::index_descriptor const& index) const {
        constexpr std::uint64_t least_changes = 100'000, least_scans = 1000;
        if (index.unique || !index.is_plain()) return {};
        usage_statistics const& usage = session_.shared.usage;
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
