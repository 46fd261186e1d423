#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/base/float_from_chars.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/estimation/partition_samples.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/statistics/table_statistics.hpp>
#include <phantomdb/sql/usage_statistics.hpp>

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <utility>

namespace phantomdb::sql {

namespace {

double numeric_setting(name_context const& session, std::string_view name) {
    std::string const text = session.settings.raw(name);
    double number = 0;
    float_from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

bool are_many_changes(name_context const& session, std::uint64_t changes, std::uint64_t rows) {
    return static_cast<double>(changes) >
           numeric_setting(session, "autovacuum_analyze_threshold") +
               numeric_setting(session, "autovacuum_analyze_scale_factor") * static_cast<double>(rows);
}

bool was_analyzed_since(table_sample const& sample) { return sample.counts->notices != sample.analyses; }

bool awaits_analysis(table_sample const& sample) {
    return was_analyzed_since(sample) || (sample.is_provisional && sample.is_of_analyze);
}

/// The newest committed rows, unless definitions have changed since the session read them.
std::optional<exec::sql_view> newest_rows(name_context const& session) {
    std::optional<exec::sql_view> rows;
    auto const take = [&] { rows = session.shared.shard->view(); };
    if (!session.shared.catalog.is_still(session.committed_catalog().version(), take)) rows.reset();
    return rows;
}

/// TRUNCATE and its kin erase spans of keys, which only the count of rows shows.
bool has_recent_rows(session_context const& session, table_sample const& sample, exec::sql_view const& view) {
    if (was_analyzed_since(sample) || (sample.is_provisional && newest_rows(session))) return false;
    std::uint64_t const rows = counted_rows(session, view, *sample.table);
    std::uint64_t const growth = rows > sample.rows ? rows - sample.rows : sample.rows - rows;
    return !are_many_changes(session, std::max(growth, sample.counts->writes - sample.changes), sample.rows);
}

/// ANALYZE works on followers, too: where the notice cannot be committed, it holds for this node alone.
void tell_other_nodes(session_context& session, schema::object_id table) {
    if (!session.shared.replica) return;
    try {
        mvcc::transaction_options options;
        options.synchronous = false;
        options.cancel = &session.cancel;
        auto notice = session.begin_apart(options);
        notice.erase(mvcc::change_counts::notice_key(table));
        notice.commit();
    } catch (error const&) {
        check_cancelled();
    }
}

std::size_t memory_of(table_sample const& sample) {
    auto const text_bytes = [](value const& cell) {
        return borrows_bytes(cell.type().id, cell.raw()) ? borrowed_bytes(cell.type().id, cell.raw()).size() : 0;
    };
    std::size_t bytes = sizeof sample;
    for (sampled_row const& row : sample.kept.rows) bytes += sizeof row + row.bytes.size();
    for (auto const& column : sample.columns) {
        bytes += sizeof *column;
        for (common_value const& entry : column->common) bytes += sizeof entry + text_bytes(entry.content);
        for (value const& bound : column->histogram) bytes += sizeof bound + text_bytes(bound);
    }
    return bytes;
}

/// How many rows are read and kept. The numbers of runs and of kept rows are for each unit of the statistics target.
struct sample_size {
    std::size_t runs, run_rows, kept_rows;
    std::size_t least_target;
};
// Any role may cause a sample on demand, and all others plan with it: a session's low target must not spoil it.
constexpr sample_size size_on_demand{10, 4, 40, 100}, size_of_analyze{40, 8, 80, 1}, size_for_objects{40, 8, 320, 100};

table_sample take_sample(session_context const& session, schema::table_layout const& layout, exec::sql_view const& view,
                         bool is_of_analyze, sampling_deadline deadline) {
    constexpr std::size_t kept_row_bytes = 256, most_kept_rows = 1 << 16;
    schema::table_descriptor const& table = *layout.table;
    sample_size size = is_of_analyze ? size_of_analyze : size_on_demand;
    auto target =
        std::max(size.least_target, static_cast<std::size_t>(numeric_setting(session, "default_statistics_target")));
    for (schema::statistics_descriptor const& object : table.statistics) {
        if (object.target == 0) continue;
        size = size_for_objects;
        target = std::max({target, size.least_target, static_cast<std::size_t>(std::max(object.target, 0))});
    }
    table_sample sample;
    sample.table = layout.table;
    sample.target = target;
    sample.counts = session.shared.shard->changes().watch(table.id);
    sample.changes = sample.counts->writes;
    sample.analyses = sample.counts->notices;
    sample.is_of_analyze = is_of_analyze;
    auto const newest = newest_rows(session);  // after the counts, so that it has all that they count
    sample.is_provisional = !newest;
    row_sample rows =
        sample_rows(session, newest ? *newest : view, layout, size.runs * target, size.run_rows, deadline);
    sample.rows = rows.table_rows;
    sample.looked_at = rows.rows.size();
    for (std::size_t c = 0; c < table.columns.size(); ++c) {
        sample.columns.push_back(std::make_shared<column_statistics const>(
            table.columns[c].dropped ? column_statistics()
                                     : summarize_column(layout, rows, static_cast<std::int16_t>(c), target)));
    }
    std::size_t const kept_rows = std::min(size.kept_rows * target, most_kept_rows);
    sample.kept = thinned(std::move(rows), kept_rows, kept_rows * kept_row_bytes);
    sample.bytes = memory_of(sample);
    return sample;
}

}  // namespace

/// Tells other sessions, while it lives, that a table is being sampled.
class table_statistics::claim {
public:
    claim(table_statistics& owner, schema::object_id table) : owner_(owner), table_(table) {
        std::lock_guard const hold(owner_.mutex_);
        is_first_ = !owner_.claimed_.contains(table);
        if (is_first_) owner_.claimed_.insert(table);
    }
    claim(claim const&) = delete;
    claim& operator=(claim const&) = delete;
    ~claim() {
        if (!is_first_) return;
        std::lock_guard const hold(owner_.mutex_);
        owner_.claimed_.erase(table_);
    }

    bool is_first() const { return is_first_; }

private:
    table_statistics& owner_;
    schema::object_id table_;
    bool is_first_ = false;
};

table_statistics::sample table_statistics::known(schema::object_id table) const {
    std::lock_guard const hold(mutex_);
    auto const place = samples_.find(table);
    return place == samples_.end() ? nullptr : place->second.content;
}

table_statistics::sample table_statistics::use(schema::object_id table, std::int64_t now) {
    std::lock_guard const hold(mutex_);
    auto const place = samples_.find(table);
    if (place == samples_.end()) return nullptr;
    place->second.last_use = now;
    return place->second.content;
}

void table_statistics::make_room(std::size_t wanted_bytes) {
    constexpr std::size_t most_tables = 10'000, most_bytes = 128 << 20, few_rows = 256, few_bytes = 64 << 10;
    std::size_t bytes = wanted_bytes;
    for (auto const& [id, other] : samples_) bytes += other.content->bytes;
    while (!samples_.empty() && (bytes > most_bytes || samples_.size() >= most_tables)) {
        auto const can_shrink = [&](entry const& other) {
            return bytes > most_bytes && other.content->kept.rows.size() > few_rows;
        };
        auto const oldest = std::ranges::min_element(samples_, {}, [&](auto const& other) {
            return std::pair(!can_shrink(other.second), other.second.last_use);
        });
        std::size_t const old_bytes = oldest->second.content->bytes;
        if (can_shrink(oldest->second)) {
            table_sample smaller = *oldest->second.content;
            smaller.kept = thinned(std::move(smaller.kept), few_rows, few_bytes);
            smaller.bytes = memory_of(smaller);
            bytes += smaller.bytes;
            oldest->second.content = std::make_shared<table_sample const>(std::move(smaller));
        } else {
            samples_.erase(oldest);
        }
        bytes -= old_bytes;
    }
}

void table_statistics::keep(sample const& newest, std::int64_t now) {
    samples_.erase(newest->table->id);
    make_room(newest->bytes);
    samples_[newest->table->id] = {newest, now};
    if (newest->is_of_analyze) version_.fetch_add(1, std::memory_order_relaxed);
}

table_statistics::sample table_statistics::of(session_core const& session, schema::table_layout const& layout,
                                              exec::sql_view const& view) {
    schema::table_descriptor const& table = *layout.table;
    std::int64_t const now = session.clock();
    auto const fits = [&](sample const& one) { return one && one->table->version == table.version; };
    sample last = use(table.id, now);
    if (fits(last) &&
        (has_recent_rows(session, *last, view) || has_recent_rows(session, *last, newest_rows(session).value_or(view))))
        return last;
    claim const sampling(*this, table.id);
    if (sample current = known(table.id); fits(current) && (current != last || !sampling.is_first())) return current;
    sampling_deadline const deadline(session.settings.active().statement_timeout_ms);
    auto newest = std::make_shared<table_sample const>(
        take_sample(session, layout, view, last && awaits_analysis(*last), deadline));
    session.shared.usage->sampled(table.id, now);
    std::lock_guard const hold(mutex_);
    // A sample that was kept meanwhile stays: it may be ANALYZE's, and the deadline may have cut this one short.
    if (auto const other = samples_.find(table.id); other != samples_.end() && other->second.content != last)
        return fits(other->second.content) ? other->second.content : newest;
    keep(newest, now);
    return newest;
}

table_statistics::sample table_statistics::shown(session_core const& session, schema::table_layout const& layout,
                                                 exec::sql_view const& view) {
    sample last = known(layout.table->id);
    bool const is_due = last ? !has_recent_rows(session, *last, view)
                             : are_many_changes(session, counted_rows(view, layout.table->id), 0);
    return is_due ? of(session, layout, view) : last;
}

table_statistics::sample table_statistics::renew(session_core& session, schema::table_layout const& layout,
                                                 exec::sql_view const& view) {
    claim const sampling(*this, layout.table->id);  // or the notice would make this node's other sessions sample, too
    tell_other_nodes(session, layout.table->id);    // first, or it would outdate the new sample
    auto newest = std::make_shared<table_sample const>(take_sample(session, layout, view, true, sampling_deadline(0)));
    std::int64_t const now = session.clock();
    std::lock_guard const hold(mutex_);
    keep(newest, now);
    return newest;
}

bool may_see_values(session_context const& session, schema::object_id table, std::vector<std::int16_t> columns) {
    auto const stored = session.catalog().table(table);
    if (stored && obeys_policies(session.catalog(), session.role, *stored)) return false;
    relation_use use;
    use.relation = table;
    use.rights = schema::rights::select;
    use.read = std::move(columns);
    try {
        require_use(session.catalog(), session.role, use);
        return true;
    } catch (error const&) {
        return false;
    }
}

}  // namespace phantomdb::sql
