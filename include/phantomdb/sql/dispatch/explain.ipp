#include <phantomdb/exec/spread/fragment_choice.hpp>
#include <phantomdb/plan/explain.hpp>
#include <phantomdb/sql/debug/profile_lines.hpp>
#include <phantomdb/sql/debug/profiler.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/dispatch/explained_partitions.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/explain.hpp>
#include <phantomdb/sql/session/explain_formats.hpp>
#include <phantomdb/sql/session/visible_counts.hpp>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include <cmath>

namespace phantomdb::sql {

namespace {

/// A plan under the keys and words of PostgreSQL's EXPLAIN (FORMAT JSON), which drivers and plan viewers read.
class plan_json {
public:
    plan_json(compiled_query const& query, std::span<plan::node_actuals const> actuals, plan::shown_numbers shown,
              debug::own_times const* profile = nullptr)
        : query_(query), actuals_(actuals), shown_(shown), profile_(profile) {}

    boost::json::object write(plan::explained_node const& node, std::string_view relationship = {}) const {
        boost::json::object made;
        std::string_view label = node.label;
        for (std::string_view const subplan : {"CTE: ", "SubPlan: "}) {
            if (!label.starts_with(subplan)) continue;
            label.remove_prefix(subplan.size());
            relationship = subplan == "CTE: " ? "InitPlan" : "SubPlan";
            made["Subplan Name"] = subplan.substr(0, subplan.size() - 2);
        }
        // PostgreSQL's scans compute their own output, and readers of plans look for the table in that node.
        if (node.label == "Project" && node.children.size() == 1 && node.children[0].children.empty() &&
            node.children[0].label.find(" Scan") != std::string::npos) {
            made = write(node.children[0], relationship);
            if (shown_.costs) made["Total Cost"] = static_cast<double>(node.cost), made["Plan Width"] = node.width;
            for (auto const& [what, texts] : node.lists) made[what] = boost::json::array(texts.begin(), texts.end());
            if (profile_ == nullptr) return made;
            plan::node_actuals const& both = actuals_[static_cast<std::size_t>(node.plan_node)];
            made["Actual Total Time"] = both.each(both.milliseconds);
            debug::profiled_times own = profile_->at(&node);
            debug::write_times(made, own += profile_->at(&node.children[0]));
            return made;
        }
        write_type(made, label);
        if (!relationship.empty()) made["Parent Relationship"] = relationship;
        made["Parallel Aware"] = made["Async Capable"] = false;
        if (!node.index.empty()) made["Index Name"] = node.index;
        write_relation(made, node);
        if (shown_.costs) {
            made["Startup Cost"] = static_cast<double>(node.startup);
            made["Total Cost"] = static_cast<double>(node.cost);
            made["Plan Rows"] = node.rows;
            made["Plan Width"] = node.width;
        }
        write_actuals(made, node);
        if (profile_ != nullptr) debug::write_times(made, profile_->at(&node));
        for (auto const& [what, texts] : node.lists) made[what] = boost::json::array(texts.begin(), texts.end());
        for (auto const& [what, text] : node.details) made[what] = text;
        if (node.children.empty()) return made;
        boost::json::array plans;
        for (auto const& child : node.children) plans.push_back(write(child, plans.empty() ? "Outer" : "Inner"));
        made["Plans"] = std::move(plans);
        return made;
    }

private:
    /// "Hash Left Join" is a Hash Join whose Join Type is Left.
    static void write_type(boost::json::object& made, std::string_view label) {
        std::string type(label);
        bool const is_loop = label.starts_with("Nested Loop");
        if (is_loop || (label.starts_with("Hash ") && label.ends_with(" Join"))) {
            std::string_view join = "Inner";
            for (std::string_view const one : {"Left", "Right", "Full", "Semi", "Anti", "Right Semi", "Right Anti"}) {
                if (label.find(one) != std::string_view::npos) join = one;
            }
            type = is_loop ? "Nested Loop" : "Hash Join";
            made["Join Type"] = join;
        } else if (label == "HashAggregate" || label == "Aggregate") {
            type = "Aggregate";
            made["Strategy"] = label == "Aggregate" ? "Plain" : "Hashed";
        } else if (label == "GroupAggregate") {
            type = "Aggregate";
            made["Strategy"] = "Sorted";
        } else if (label.starts_with("Index ")) {
            type = label.substr(0, label.find(" Backward"));
            made["Scan Direction"] = label == type ? "Forward" : "Backward";
        } else if (label == "Insert" || label == "Update" || label == "Delete") {
            type = "ModifyTable";
            made["Operation"] = label;
        } else if (label == "Reserve") {
            type = "ModifyTable";
            made["Operation"] = "Update";
            made["Reserves"] = true;
        } else if (label == "Project" || label == "Filter") {
            type = "Result";
        }
        made["Node Type"] = type;
    }

    void write_relation(boost::json::object& made, plan::explained_node const& node) const {
        if (node.on.empty()) return;
        auto const plan = query_.plan.view();
        query::node const place = plan.nodes[static_cast<std::size_t>(node.plan_node)].relation;
        query::node const table =
            place == query::none ? query::none : query_.bound.query.relations[static_cast<std::size_t>(place)].table;
        auto const& tables = query_.bound.tables;
        bool const is_table = table >= 0 && static_cast<std::size_t>(table) < tables.size();
        if (is_table) made["Schema"] = tables[static_cast<std::size_t>(table)]->schema_name;
        made["Relation Name"] = is_table ? tables[static_cast<std::size_t>(table)]->name : node.on;
        made["Alias"] = node.on;
    }

    void write_actuals(boost::json::object& made, plan::explained_node const& node) const {
        auto const place = static_cast<std::size_t>(node.plan_node);
        if (place >= actuals_.size()) return;
        plan::node_actuals const& a = actuals_[place];
        if (shown_.times) {
            made["Actual Startup Time"] = a.each(a.startup_milliseconds);
            made["Actual Total Time"] = a.each(a.milliseconds);
        }
        made["Actual Rows"] = std::llround(a.each(static_cast<double>(a.rows)));
        made["Actual Loops"] = a.loops;
        if (profile_ != nullptr) made["Total Rows"] = a.rows;  // "Actual Rows" is rounded, and of one loop
        if (a.removed > 0) made["Rows Removed by Filter"] = std::llround(a.each(static_cast<double>(a.removed)));
    }

    compiled_query const& query_;
    std::span<plan::node_actuals const> actuals_;
    plan::shown_numbers shown_;
    debug::own_times const* profile_;
};

struct discarding_sink final : result_sink {
    void begin_rows(std::vector<result_column> const&) override {}
    bool rows(row_block const&) override { return true; }
};

std::vector<plan::node_actuals> actuals_of(std::span<exec::operator_counters const> counters) {
    std::vector<plan::node_actuals> actuals;
    for (auto const& one : counters) {
        std::uint64_t const removed = one.unfiltered > one.rows ? one.unfiltered - one.rows : 0;
        actuals.push_back({one.rows, one.loops, removed, static_cast<double>(one.nanoseconds) / 1e6,
                           static_cast<double>(one.startup_nanoseconds) / 1e6});
    }
    return actuals;
}

void hide_plan_strings(plan::explained_node& node) {
    for (auto& detail : node.details) detail.second = monitor::without_strings(detail.second);
    for (auto& list : node.lists) {
        for (std::string& text : list.second) text = monitor::without_strings(text);
    }
    for (auto& child : node.children) hide_plan_strings(child);
}

/// Says at the root of each fragment what its holders do, and what came of it. `counters` is empty without ANALYZE.
void add_fragment_lines(plan::explained_node& node, std::vector<plan::fragment> const& fragments,
                        std::span<exec::operator_counters const> counters) {
    for (auto& child : node.children) add_fragment_lines(child, fragments, counters);
    auto const fragment = std::ranges::find(fragments, node.plan_node, &plan::fragment::root);
    if (fragment == fragments.end()) return;
    constexpr char const* forms[] = {"all of it", "once for each shard, then again here",
                                     "partial groups, merged here"};
    node.details.emplace_back("At Holders", forms[static_cast<int>(fragment->form)]);
    if (counters.empty()) return;
    exec::operator_counters const& counted = counters[static_cast<std::size_t>(node.plan_node)];
    node.details.emplace_back("Shards", "here=" + std::to_string(counted.shards_here) +
                                            " there=" + std::to_string(counted.shards_there) +
                                            " answers=" + std::to_string(counted.answers) +
                                            " received rows=" + std::to_string(counted.rows_received));
}

void add_worker_lines(plan::explained_node& node, std::span<exec::operator_counters const> counters) {
    for (auto& child : node.children) add_worker_lines(child, counters);
    auto const number = static_cast<std::size_t>(node.plan_node);
    if (number < counters.size() && counters[number].workers != 0)
        node.details.emplace_back("Workers", std::to_string(counters[number].workers) + " launched");
}

/// Counts the session's use of temporary files in PostgreSQL's blocks of 8 kB.
struct temporary_blocks {
    explicit temporary_blocks(storage::spill_account const* account)
        : read(account != nullptr ? account->bytes_read.load() : 0),
          written(account != nullptr ? account->bytes_written.load() : 0) {}

    /// Turns the byte counts at construction into the blocks since then.
    void stop(storage::spill_account const* account) {
        temporary_blocks const now(account);
        read = (now.read - read + 8191) / 8192;
        written = (now.written - written + 8191) / 8192;
    }

    std::uint64_t read, written;
};

void add_fragment_lines(plan::explained_node& root, session_core const& session, compiled_query const& query,
                        std::span<exec::operator_counters const> counters) {
    exec::sql_view const view = session.transaction()->view();
    if (auto const* const holders = holders_of(session, view))
        add_fragment_lines(root,
                           exec::fragments_to_run(query.bound.query.view(), query.plan.view(), query.tables, *holders),
                           counters);
}

}  // namespace

plan::explained_node explained_plan(name_context const& session, compiled_query const& query) {
    auto named = [&](plan::node table, plan::node index) {
        auto const& indexes = query.tables[static_cast<std::size_t>(table)].layout->table->indexes;
        return index >= 0 && static_cast<std::size_t>(index) < indexes.size()
                   ? indexes[static_cast<std::size_t>(index)].name
                   : std::string();
    };
    return plan::explain(query.bound.query.view(), query.plan.view(), query.facts, named,
                         session.settings.active().formats);
}

type_id type_of_plan(ast explain) {
    type_id type = type_id::text;
    for (ast option : explain.list("options")) {
        if (option.text("defname") == "format")
            type = option["arg"].text("sval") == "json" ? type_id::json : type_id::text;
    }
    return type;
}

std::string plan_of_run(name_context const& session, compiled_query const& query, counted_run const& run) {
    constexpr std::size_t most_nodes = 200, most_expressions = 10'000, most_bytes = 64 << 10;
    if (query.plan.nodes.size() > most_nodes || query.bound.query.expressions.size() > most_expressions) return {};
    plan::explained_node root = explained_plan(session, query);
    if (run.hides_strings) hide_plan_strings(root);
    boost::json::object top;
    std::vector<exec::operator_counters> counters(run.counters.begin(), run.counters.end());
    keep_visible_counts(query, counters);
    top["Plan"] = plan_json(query, actuals_of(counters), {true, run.has_times}).write(root);
    top["Execution Time"] = run.duration_ms;
    std::string text = explained_as("json", top);
    return text.size() <= most_bytes ? text : std::string();
}

std::string run_explain(session_core& session, prepared_statement const& prepared,
                        std::span<nullable_datum const> parameters, result_sink& sink) {
    ast node = prepared.node();
    bool analyze = false, costs = true, summary = false, timing = true;
    bool summary_said = false, wal = false, timing_said = false, buffers = false, profile = false;
    std::string_view format = "text";
    std::string skipped;  // the one setting that changes plans
    for (ast option : node.list("options")) {
        std::string_view name = option.text("defname");
        if (name == "analyze") analyze = option_flag(option);
        else if (name == "costs") costs = option_flag(option);
        else if (name == "summary") summary = option_flag(option), summary_said = true;
        else if (name == "timing") timing = option_flag(option), timing_said = true;
        else if (name == "wal") wal = option_flag(option);
        else if (name == "buffers") buffers = option_flag(option);
        else if (name == "profile") profile = option_flag(option);
        else if (name == "format") {
            format = option["arg"].text("sval");
            if (format != "text" && format != "json" && format != "yaml" && format != "xml") {
                throw error(errc::invalid_parameter_value,
                            "unrecognized value for EXPLAIN option \"format\": \"" + std::string(format) + "\"");
            }
        } else if (name == "verbose") {
            if (option_flag(option)) ddl::note_no_effect(session, "EXPLAIN option VERBOSE");
        } else if (name == "settings") {
            skipped = option_flag(option) ? session.settings.raw("phantomdb.skip_rewrites") : "";
        } else {
            throw error(errc::syntax_error, "unrecognized EXPLAIN option \"" + std::string(name) + "\"");
        }
    }
    if (profile && !timing) throw error(errc::invalid_parameter_value, "EXPLAIN option PROFILE requires TIMING");
    analyze |= profile;
    if (wal && !analyze) throw error(errc::invalid_parameter_value, "EXPLAIN option WAL requires ANALYZE");
    if (wal) ddl::note_no_effect(session, "EXPLAIN option WAL");
    if (timing_said && timing && !analyze)
        throw error(errc::invalid_parameter_value, "EXPLAIN option TIMING requires ANALYZE");
    if (!summary_said) summary = analyze;
    auto inner = prepared.inner ? prepared.inner : inner_statement(prepared, node["query"]);
    if (node["query"].is("ExecuteStmt")) {
        auto found = session.client.prepared.find(node["query"].text("name"));
        if (found == session.client.prepared.end()) {
            throw error(errc::invalid_sql_statement_name,
                        "prepared statement \"" + std::string(node["query"].text("name")) + "\" does not exist");
        }
        inner = found->second;
        require_arguments(node["query"], compile(session, *inner)->bound.parameters.size());
    } else if (node["query"].is("DeclareCursorStmt")) {
        auto const select = prepared.inner ? prepared.inner : inner_statement(prepared, node["query"]["query"]);
        auto of_cursor = std::make_shared<prepared_statement>(*select);
        of_cursor->is_cursor = of_cursor->has_row_keys = true;
        of_cursor->compiled = nullptr;  // was planned for all rows
        inner = std::move(of_cursor);
        if (!compile(session, *inner)->changed_tables.empty()) {
            throw error(errc::feature_not_supported,
                        "DECLARE CURSOR must not contain data-modifying statements in WITH");
        }
    } else if (node["query"].is("CreateTableAsStmt")) {
        if (!prepared.inner) inner = inner_statement(prepared, node["query"]["query"]);
        if (analyze) throw error(errc::feature_not_supported, "EXPLAIN ANALYZE CREATE TABLE AS is not supported");
    }
    using clock = std::chrono::steady_clock;
    auto milliseconds = [](clock::duration d) { return std::chrono::duration<double, std::milli>(d).count(); };
    auto begin = clock::now();
    auto query = compile(session, *inner);
    require_rights(session, *query);
    double planning = milliseconds(clock::now() - begin);
    plan::explained_node root = explained_plan(session, *query);
    add_partition_lines(root, session, *query, parameters);
    std::vector<plan::node_actuals> actuals;
    exec::relation_usage touched;
    plan::shown_numbers const numbers{costs, timing};
    double running = 0;
    debug::own_times own_times;
    debug::profiled_times outside;
    temporary_blocks temporary(session.facts.spill);
    if (analyze) {
        std::vector<exec::operator_counters> counters(query->plan.nodes.size());
        discarding_sink nowhere;
        exec::relation_usage const before = session.running.usage.sum();
        begin = clock::now();
        std::optional<debug::profiler> profiler;
        debug::observer_scope const observed(session, profile ? &profiler.emplace() : nullptr);
        run_query(session, *inner, parameters, nowhere, &counters);
        if (profile) profiler->finish();
        running = milliseconds(clock::now() - begin);
        touched = session.running.usage.sum();
        touched.hits -= before.hits;
        touched.reads -= before.reads;
        keep_visible_counts(*query, counters);
        actuals = actuals_of(counters);
        if (!profile) add_fragment_lines(root, session, *query, counters);
        add_worker_lines(root, counters);
        if (profile) {
            if (profiler->compiled && profiler->compiled != query) {  // it has started over with another plan
                query = profiler->compiled;
                root = explained_plan(session, *query);
                counters.resize(query->plan.nodes.size());
            }
            own_times = debug::distribute_times(root, profiler->times(), actuals);
            outside = profiler->outside();
        }
        if (session.settings.active().tracks_statements)
            session.shared.monitored->large_scans.offer({session.watch.statement_id(), session.role, session.database},
                                                        *query, counters, parameters);
    } else {
        add_fragment_lines(root, session, *query, {});
    }
    temporary.stop(session.facts.spill);
    auto shown = [](double ms) {
        char text[40];
        std::snprintf(text, sizeof text, "%.3f", ms);
        return std::string(text);
    };
    std::vector<std::vector<std::string>> rows;
    if (format != "text") {
        boost::json::object top;
        boost::json::object written = plan_json(*query, actuals, numbers, profile ? &own_times : nullptr).write(root);
        if (buffers) {
            written["Shared Hit Blocks"] = touched.hits;
            written["Shared Read Blocks"] = touched.reads;
            written["Temp Read Blocks"] = temporary.read;
            written["Temp Written Blocks"] = temporary.written;
        }
        top["Plan"] = std::move(written);
        if (!skipped.empty()) top["Settings"].emplace_object()["phantomdb.skip_rewrites"] = skipped;
        if (profile) debug::write_times(top["Outside Operators"].emplace_object(), outside);
        if (summary) top["Planning Time"] = planning;
        if (analyze) top["Execution Time"] = running;
        rows.push_back({explained_as(format, top)});
        send_text_rows(sink, {"QUERY PLAN"}, rows, type_of_plan(node));
        return "EXPLAIN";
    }
    if (buffers && touched.hits + touched.reads + temporary.read + temporary.written > 0) {
        std::string counted = touched.hits + touched.reads > 0 ? "shared" : "";
        if (touched.hits > 0) counted += " hit=" + std::to_string(touched.hits);
        if (touched.reads > 0) counted += " read=" + std::to_string(touched.reads);
        if (temporary.read + temporary.written > 0) counted += counted.empty() ? "temp" : ", temp";
        if (temporary.read > 0) counted += " read=" + std::to_string(temporary.read);
        if (temporary.written > 0) counted += " written=" + std::to_string(temporary.written);
        root.details.emplace_back("Buffers", std::move(counted));
    }
    if (profile) debug::add_time_lines(root, own_times);
    std::string text = plan::explain_text(root, actuals, numbers);
    if (profile) text += "Outside Operators: " + debug::times_text(outside) + "\n";
    if (!skipped.empty()) text += "Settings: phantomdb.skip_rewrites = '" + skipped + "'\n";
    if (summary) text += "Planning Time: " + shown(planning) + " ms\n";
    if (summary && analyze) text += "Execution Time: " + shown(running) + " ms\n";
    for (std::size_t at = 0; at < text.size();) {
        std::size_t end = text.find('\n', at);
        rows.push_back({text.substr(at, end - at)});
        at = end + 1;
    }
    send_text_rows(sink, {"QUERY PLAN"}, rows);
    return "EXPLAIN";
}

}  // namespace phantomdb::sql
