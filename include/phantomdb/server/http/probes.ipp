#pragma once

#include <phantomdb/server/http/api.hpp>
#include <phantomdb/server/http/json.hpp>
#include <phantomdb/server/http/probes.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/readings.hpp>
#include <phantomdb/sql/shards/stop_checks.hpp>

namespace phantomdb::server::http {

namespace {

/// Any superuser in any database: `postgres` may have been renamed or dropped.
sql::session_options scraper_options(sql::instance const& store) {
    auto const catalog = store.shared().catalog.current();
    sql::session_options options;
    for (auto const& [id, role] : catalog->roles()) {
        if (!role->superuser) continue;
        options.user = role->name;
        break;
    }
    if (!catalog->find_database(options.database)) {
        for (auto const& [id, each] : catalog->databases()) options.database = each->name;
    }
    options.application_name = "metrics";
    options.settings = {{"phantomdb.read_consistency", "local"},
                        {"phantomdb.track_statements", "off"},
                        {"statement_timeout", "30s"},
                        {"default_transaction_isolation", "read committed"},
                        {"extra_float_digits", "1"}};
    return options;
}

void append_metric_text(std::string& out, std::string_view text, bool is_label) {
    for (char const c : text) {
        if (c == '\\' || c == '\n' || (is_label && c == '"')) out += '\\';
        out += c == '\n' ? 'n' : c;
    }
}

void append_metric_labels(std::string& out, boost::json::object const& labels) {
    char separator = '{';
    for (auto const& label : labels) {
        out.append(1, std::exchange(separator, ',')).append(std::string_view(label.key())).append("=\"");
        append_metric_text(out, label.value().as_string(), true);
        out += '"';
    }
    if (!labels.empty()) out += '}';
}

}  // namespace

std::string why_not_ready(sql::instance& store, bool for_writes) {
    if (cluster::replica* const replica = store.replica()) {
        if (replica->sheds_sessions()) return "draining";
        auto const leader = replica->leader();
        if (leader.node == raft::nobody) return "nobody leads";
        if (for_writes && !leader.is_self) return "node " + std::to_string(leader.node) + " leads";
        try {
            replica->wait_for_reads(std::chrono::milliseconds(500));
        } catch (error const&) {
            return "behind the cluster, or cut off from it";
        }
        if (for_writes && !replica->takes_writes()) return "leadership is changing";
    }
    if (for_writes && sql::monitor::readings(store.shared()).refuses_writes) return "the disk is full or failing";
    return {};
}

std::string why_not_stoppable(sql::instance& store) {
    if (store.replica() == nullptr) return {};
    return sql::check_stops(store.shared())[store.replica()->status().self];
}

std::string metrics_text(sql::instance& store) {
    enum column { family, type, help, name, labels, number };
    sql::session scraper(store, scraper_options(store));
    std::string out, last_family;
    for (auto const& row : text_rows(scraper, "select family, type, help, name, labels, value from phantom.metrics")) {
        if (std::exchange(last_family, row[family]) != row[family]) {
            out += "# HELP " + row[family] + ' ';
            append_metric_text(out, row[help], false);
            out += "\n# TYPE " + row[family] + ' ' + row[type] + '\n';
        }
        out += row[name];
        append_metric_labels(out, boost::json::parse(row[labels]).as_object());
        out += ' ' + row[number] + '\n';
    }
    return out;
}

}  // namespace phantomdb::server::http
