/// @file Defines the advice on indexes. Private to the library.
///
/// 1. A run that has read 10,000 rows of a table leaves a copy of its query in `scan_evidence`. That is all that statements pay.
/// 2. `advise` plans each of these queries over today's tables, and again with each index that its conditions and its order suggest.
/// 3. The index that saves most is advised if it saves 30 % of the cost; then the others are tried beside it.
/// 4. Advice for a B-tree that begins another advised one is merged into that.
#pragma once

#include <phantomdb/sql/monitor/statement_statistics.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>

#include <atomic>
#include <map>
#include <mutex>
#include <set>
#include <vector>

namespace phantomdb::sql::monitor {

struct scanning_query {
    query::query_builder rewritten;
    std::vector<std::shared_ptr<schema::table_descriptor const>> tables;
    std::vector<value> parameters;  ///< for estimates; never shown
    struct scan {
        query::node relation = query::none;
        std::uint64_t read = 0, kept = 0;
    };
    std::vector<scan> scans;
    std::int64_t at = 0;
    bool has_literal_parameters = false;  ///< The statement cache made the parameters from constants of the text.
};

/// Of the last 200 statements. Thread-safe.
class scan_evidence {
public:
    using by_statement = std::map<statement_key, std::shared_ptr<scanning_query const>>;

    /// Keeps the query if it has scanned much and was not kept within the last minute.
    void offer(statement_key const& key, compiled_query const& query, std::span<exec::operator_counters const> counters,
               parameter_values parameters) noexcept;
    void reset(statement_key const& pattern);
    by_statement all() const;

private:
    mutable std::mutex mutex_;
    by_statement queries_;
};

struct index_advice {
    std::shared_ptr<schema::table_descriptor const> table;
    schema::index_descriptor index;  ///< An index to create has only its keys and its method.
    std::string reason;
    std::set<statement_key> statements{};
    double cost_before = 0, cost_after = 0;

    bool creates() const { return index.name.empty(); }
};

/// For the session's database, from the statements that it may see. Needs a transaction; can be cancelled.
std::vector<index_advice> advise(session_core& session);

}  // namespace phantomdb::sql::monitor
