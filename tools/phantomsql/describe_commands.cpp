// \d and its kin; describe.cpp has their queries.

#include "commands.hpp"
#include "describe.hpp"
#include "queries.hpp"
#include "result_output.hpp"

namespace phantomsql {
namespace {

/// What stands below the columns of a table.
std::string notes_on_table(target& from, std::string const& oid, bool wide) {
    std::string notes;
    auto section = [&](char const* name, std::string const& lines) {
        if (!lines.empty()) notes += std::string(name) + ":\n" + lines;
    };
    std::string lines;
    for (auto const& i : fetch(from, indexes_of(oid))) {
        std::string definition = i[3].value_or("");
        std::size_t using_at = definition.find(" USING ");
        std::string what = using_at == definition.npos ? definition : definition.substr(using_at + 7);
        lines += "    \"" + *i[0] + "\" ";
        if (i[1] == "t") lines += "PRIMARY KEY, ";
        else if (i[4] == "t") lines += "UNIQUE CONSTRAINT, ";
        else if (i[2] == "t") lines += "UNIQUE, ";
        lines += i[5].value_or(what) + "\n";
    }
    section("Indexes", lines);
    lines.clear();
    for (auto const& c : fetch(from, checks_of(oid))) lines += "    \"" + *c[0] + "\" " + c[1].value_or("") + "\n";
    section("Check constraints", lines);
    lines.clear();
    for (auto const& c : fetch(from, foreign_keys_of(oid)))
        lines += "    \"" + *c[0] + "\" " + c[1].value_or("") + "\n";
    section("Foreign-key constraints", lines);
    lines.clear();
    for (auto const& c : fetch(from, references_to(oid))) {
        lines += "    TABLE \"" + *c[1] + "\" CONSTRAINT \"" + *c[0] + "\" " + c[2].value_or("") + "\n";
    }
    section("Referenced by", lines);
    lines.clear();
    for (auto const& t : fetch(from, triggers_of(oid))) lines += "    " + t[0].value_or("") + "\n";
    section("Triggers", lines);
    lines.clear();
    for (auto const& p : fetch(from, policies_of(oid))) lines += "    " + p[0].value_or("") + "\n";
    section("Row-level security", lines);
    for (auto const& m : fetch(from, method_of(oid))) {
        if (wide || m[0] != "heap") notes += "Access method: " + m[0].value_or("") + "\n";
    }
    return notes;
}

/// Keeps the lines, and shows other control characters as text.
std::string for_terminal(std::string const& text) {
    std::string shown;
    for (std::string const& line : lines_of(text)) shown += line + "\n";
    shown.pop_back();
    return shown;
}

listing listing_for(std::string const& name, std::string const& pattern, bool wide) {
    if (name == "dn") return list_schemas(pattern);
    if (name == "dp" || name == "z") return list_privileges(pattern);
    if (name == "du") return list_roles();
    if (name == "l" || name == "list") return list_databases();
    if (name == "df") return list_functions(pattern);
    if (name == "do") return list_operators(pattern);
    if (name == "dT") return list_types(pattern);
    if (name == "dD") return list_domains(pattern);
    if (name == "dx") return list_extensions(pattern);
    if (name == "dd") return list_comments(pattern);
    return list_relations(name == "d"    ? "rvmSp"
                          : name == "dt" ? "rp"
                          : name == "di" ? "iI"
                          : name == "ds" ? "S"
                                         : name.substr(1),
                          pattern, wide);
}

/// The catalog lists the schema `phantom` only while it is in the search path, so `work` runs with it there if the
/// pattern names it.
template <class Work>
void with_named_schema(target& from, std::string const& pattern, Work const& work) {
    if (pattern != "phantom" && !pattern.starts_with("phantom.")) return work();
    bool const is_in_block = from.transaction_status() != 'I';
    fetch(from, is_in_block ? "SAVEPOINT phantomsql_describe" : "BEGIN");
    std::string const undo = is_in_block ? "ROLLBACK TO phantomsql_describe; RELEASE phantomsql_describe" : "ROLLBACK";
    try {
        fetch(from,
              "SELECT set_config('search_path', concat_ws(',', nullif(current_setting('search_path'), ''), 'phantom'), "
              "true)");
        work();
    } catch (...) {
        fetch(from, undo);
        throw;
    }
    fetch(from, undo);
}

void describe_relations(command_call const& call, std::string const& pattern) {
    shell& sh = call.sh;
    auto const relations = fetch(sh.connection(), find_relations(pattern));
    if (relations.empty()) return sh.complain("Did not find any relation named \"" + bare_name(pattern) + "\".");
    for (auto const& row : relations) {
        char const kind = row[3]->at(0);
        std::string const word = kind == 'v'   ? "View"
                                 : kind == 'm' ? "Materialized view"
                                 : kind == 'i' ? "Index"
                                 : kind == 'I' ? "Partitioned index"
                                 : kind == 'S' ? "Sequence"
                                               : "Table";
        std::string const notes =
            kind == 'r' || kind == 'p' || kind == 'm' ? notes_on_table(sh.connection(), *row[0], call.wide) : "";
        result_output to(sh);
        to.options.count = false;
        to.options.title = word + " \"" + *row[1] + "." + *row[2] + "\"";
        sh.connection().run(columns_of(*row[0]), to);
        bool const ended = notes.empty() && (sh.options.expanded || sh.options.tuples_only);
        if (sh.options.format == output_format::table) sh.results.write(for_terminal(notes) + (ended ? "" : "\n"));
    }
}

/// Double quotes stay: they keep the case of a name.
std::string pattern_in(command_call const& call) {
    std::string const text = call.text();
    return text.substr(0, text.find_last_not_of("; ") + 1);
}

}  // namespace

void commands::list(command_call const& call) {
    listing const wanted = listing_for(call.name, pattern_in(call), call.wide);
    result_output to(call.sh);
    to.options.title = wanted.title;
    with_named_schema(call.sh.connection(), pattern_in(call), [&] { call.sh.connection().run(wanted.query, to); });
}

void commands::describe(command_call const& call) {
    shell& sh = call.sh;
    std::string const pattern = pattern_in(call);
    if (pattern.empty()) return list(call);
    with_named_schema(sh.connection(), pattern, [&] { describe_relations(call, pattern); });
}

void commands::show_definition(command_call const& call) {
    std::string const name = pattern_in(call), what = call.name[1] == 'v' ? "view" : "function";
    if (name.empty()) throw command_error("say which " + what);
    auto const rows = fetch(call.sh.connection(), what == "view" ? view_definition(name) : function_definition(name));
    if (rows.empty()) throw command_error("there is no " + what + " \"" + name + "\"");
    std::string text;
    for (auto const& row : rows) text += bare_name(trimmed(row[0].value_or(""))) + ";\n";
    if (call.name[0] == 'e') edit_and_feed(call.sh, text);
    else call.sh.results.write(call.sh.results.is_watched && !call.sh.results.file ? for_terminal(text) : text);
}

}  // namespace phantomsql
