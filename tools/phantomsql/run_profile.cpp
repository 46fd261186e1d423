#include "run_profile.hpp"

#include "words.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <cmath>
#include <cstdio>

namespace phantomsql {
namespace {

namespace json = boost::json;

constexpr std::array<char const*, 4> part_keys = {"Own Processor Time", "Own Lock Wait Time", "Own Read Time",
                                                  "Own Other Wait Time"};
constexpr std::array<char const*, 4> part_signs = {"█", "▓", "▒", "░"};

double number_at(json::object const& node, char const* key) {
    json::value const* const found = node.if_contains(key);
    return found == nullptr ? 0 : found->to_number<double>();
}
std::string text_at(json::object const& node, char const* key) {
    json::value const* const found = node.if_contains(key);
    return found == nullptr ? "" : std::string(found->as_string());
}

/// The JSON has PostgreSQL's node types, several of which stand for more than one operator.
std::string operator_kind(json::object const& node) {
    std::string type = text_at(node, "Node Type");
    std::string const join = text_at(node, "Join Type"), strategy = text_at(node, "Strategy");
    if (node.contains("Operation")) return node.contains("Reserves") ? "Reserve" : text_at(node, "Operation");
    if (type == "Aggregate") return (strategy == "Hashed" ? "Hash" : strategy == "Sorted" ? "Group" : "") + type;
    if (type == "Result" && node.contains("Plans")) return node.contains("Filter") ? "Filter" : "Project";
    if (!join.empty() && join != "Inner") return type.substr(0, type.find(" Join")) + " " + join + " Join";
    return text_at(node, "Scan Direction") == "Backward" ? type + " Backward" : type;
}

/// Returns the name that the debugger and the text of EXPLAIN have for the operator.
std::string operator_name(json::object const& node) {
    std::string const subplan = text_at(node, "Subplan Name"), index = text_at(node, "Index Name"),
                      table = text_at(node, "Relation Name"), alias = text_at(node, "Alias");
    std::string name = (subplan.empty() ? "" : subplan + ": ") + operator_kind(node);
    if (!index.empty()) name += " using " + index;
    if (!table.empty()) name += " on " + table + (alias.empty() || alias == table ? "" : " " + alias);
    return name;
}

/// Returns the time of the node with all below it.
double add_operators(std::vector<profiled_operator>& list, json::object const& node, std::size_t depth) {
    double const loops = number_at(node, "Actual Loops");
    double const total_ms = node.at("Actual Total Time").to_number<double>() * loops;
    std::size_t const place = list.size();
    list.push_back({operator_name(node), depth, number_at(node, "Actual Rows") * loops, {}});
    double own_ms = total_ms;
    if (json::value const* const below = node.if_contains("Plans")) {
        for (json::value const& child : below->as_array()) own_ms -= add_operators(list, child.as_object(), depth + 1);
    }
    for (std::size_t i = 0; i < part_keys.size(); ++i) list[place].parts_ms[i] = number_at(node, part_keys[i]);
    if (!node.contains(part_keys[0])) list[place].parts_ms[0] = std::max(own_ms, 0.0);
    if (node.contains("Total Rows")) list[place].rows = number_at(node, "Total Rows");
    return total_ms;
}

std::string formatted(char const* sign, int decimals, double number) {
    char digits[400];
    std::snprintf(digits, sizeof digits, "%s%.*f", sign, decimals, number);
    return digits;
}

std::string indented(profiled_operator const& entry) { return std::string(2 * entry.depth, ' ') + entry.name; }

/// The sum so far is rounded, not each part, so that the bar has the length of the whole.
std::string bar_of(profiled_operator const& entry, double ms_per_sign) {
    std::string bar;
    double sum_ms = 0;
    long drawn = 0;
    for (std::size_t i = 0; i < part_signs.size() && ms_per_sign > 0; ++i) {
        sum_ms += entry.parts_ms[i];
        for (; drawn < std::lround(sum_ms / ms_per_sign); ++drawn) bar += part_signs[i];
    }
    return bar;
}

}  // namespace

std::string milliseconds_text(double ms) { return formatted("", 3, ms); }

run_profile::run_profile(std::string text, std::string explained)
    : statement(std::move(text)), json(std::move(explained)) {
    try {
        boost::json::parse_options options;
        options.max_depth = 2000;  // two levels an operator
        boost::json::value const parsed = boost::json::parse(json, {}, options);
        boost::json::object const& top = parsed.as_array().at(0).as_object();
        add_operators(operators, top.at("Plan").as_object(), 0);
        total_ms = number_at(top, "Execution Time");
        if (!top.contains("Outside Operators")) return;
        operators.push_back({"(outside operators)", 0, -1, {}});
        for (std::size_t i = 0; i < part_keys.size(); ++i)
            operators.back().parts_ms[i] = number_at(top.at("Outside Operators").as_object(), part_keys[i]);
    } catch (std::exception const&) {
        throw command_error("this is not the JSON of a plan that was run; \\profile pev2 FILE writes one");
    }
}

whole_result profile_table(run_profile const& profile, std::size_t bar_width) {
    whole_result table{{{"operator"},
                        {"rows", true, json_form::number},
                        {"own ms", true, json_form::number},
                        {"%", true, json_form::number},
                        {"where the time went"}},
                       {}};
    double sum_ms = 0, longest_ms = 0;
    for (profiled_operator const& entry : profile.operators) {
        sum_ms += entry.own_ms();
        longest_ms = std::max(longest_ms, entry.own_ms());
    }
    for (profiled_operator const& entry : profile.operators) {
        table.rows.push_back({indented(entry), entry.rows < 0 ? cell() : formatted("", 0, entry.rows),
                              milliseconds_text(entry.own_ms()),
                              formatted("", 0, sum_ms > 0 ? 100 * entry.own_ms() / sum_ms : 0),
                              bar_of(entry, longest_ms / static_cast<double>(bar_width))});
    }
    return table;
}

std::string profile_legend(run_profile const& profile) {
    std::string legend = milliseconds_text(profile.total_ms) + " ms:";
    for (std::size_t i = 0; i < time_kinds.size(); ++i) {
        double sum_ms = 0;
        for (profiled_operator const& entry : profile.operators) sum_ms += entry.parts_ms[i];
        legend += std::string("  ") + part_signs[i] + " " + time_kinds[i] + " " + milliseconds_text(sum_ms);
    }
    return legend + "\n";
}

whole_result comparison_table(run_profile const& before, run_profile const& after) {
    auto const number = [](char const* name) { return result_column{name, true, json_form::number}; };
    whole_result table{{{"in"},
                        {"operator"},
                        number("rows before"),
                        number("rows after"),
                        number("ms before"),
                        number("ms after"),
                        {"change", true}},
                       {}};
    auto const &a = before.operators, &b = after.operators;
    // common[i][j]: the length of the longest common subsequence of what follows a[i] and b[j], these included.
    std::vector<std::vector<std::size_t>> common(a.size() + 1, std::vector<std::size_t>(b.size() + 1));
    for (std::size_t i = a.size(); i-- > 0;) {
        for (std::size_t j = b.size(); j-- > 0;)
            common[i][j] =
                a[i].name == b[j].name ? common[i + 1][j + 1] + 1 : std::max(common[i + 1][j], common[i][j + 1]);
    }
    auto const rows = [](profiled_operator const* entry) {
        return entry == nullptr || entry->rows < 0 ? cell() : formatted("", 0, entry->rows);
    };
    auto const time = [](profiled_operator const* entry) {
        return entry ? milliseconds_text(entry->own_ms()) : cell();
    };
    for (std::size_t i = 0, j = 0; i < a.size() || j < b.size();) {
        bool const is_shared = i < a.size() && j < b.size() && a[i].name == b[j].name;
        bool const is_gone = !is_shared && i < a.size() && (j == b.size() || common[i + 1][j] >= common[i][j + 1]);
        profiled_operator const* const old_one = is_shared || is_gone ? &a[i++] : nullptr;
        profiled_operator const* const new_one = is_gone ? nullptr : &b[j++];
        double const change_ms = (new_one ? new_one->own_ms() : 0) - (old_one ? old_one->own_ms() : 0);
        table.rows.push_back({is_shared ? "both"
                              : is_gone ? "before"
                                        : "after",
                              indented(new_one ? *new_one : *old_one), rows(old_one), rows(new_one), time(old_one),
                              time(new_one), formatted(change_ms >= 0 ? "+" : "", 3, change_ms)});
    }
    return table;
}

std::string speedscope_file(run_profile const& profile) {
    json::array frames, samples, weights, stack;
    for (std::size_t i = 1; i < time_kinds.size(); ++i) frames.push_back(json::object{{"name", time_kinds[i]}});
    double sum_ms = 0;
    for (profiled_operator const& entry : profile.operators) {
        stack.resize(entry.depth);
        stack.push_back(frames.size());
        frames.push_back(json::object{{"name", entry.name}});
        for (std::size_t i = 0; i < time_kinds.size(); ++i) {
            if (entry.parts_ms[i] <= 0) continue;
            json::array sample = stack;
            if (i > 0) sample.push_back(i - 1);
            samples.push_back(std::move(sample));
            weights.push_back(entry.parts_ms[i]);
            sum_ms += entry.parts_ms[i];
        }
    }
    json::object run{{"type", "sampled"}, {"name", profile.statement}, {"unit", "milliseconds"}, {"startValue", 0}};
    run["endValue"] = sum_ms;
    run["samples"] = std::move(samples);
    run["weights"] = std::move(weights);
    json::object file{{"$schema", "https://www.speedscope.app/file-format-schema.json"}, {"exporter", "PhantomDB"}};
    file["shared"].emplace_object()["frames"] = std::move(frames);
    file["profiles"].emplace_array().push_back(std::move(run));
    return json::serialize(file) + "\n";
}

}  // namespace phantomsql
