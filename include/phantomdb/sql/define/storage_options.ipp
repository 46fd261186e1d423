#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

// What steers PostgreSQL's pages has no effect here. Its names are checked all the same: a misspelled one is a mistake, and what
// promises something that will not be so is refused.

namespace {

constexpr std::string_view table_parameters[] = {
    "fillfactor",           "toast_tuple_target", "parallel_workers",           "user_catalog_table",
    "vacuum_index_cleanup", "vacuum_truncate",    "log_autovacuum_min_duration"};
constexpr std::string_view index_parameters[] = {"fillfactor", "deduplicate_items"};
constexpr std::string_view placement_parameters[] = {"survive", "home_region"};

}  // namespace

void note_no_effect(session_context& session, std::string const& what) {
    session.note(severity::warning, errc::warning, what + " has no effect");
}

void note_logged(session_context& session, std::string const& what, std::string const& name) {
    session.note(severity::warning, errc::warning, what + " \"" + name + "\" is logged as any other");
}

void note_engine(session_context& session, schema::engine wanted) {
    bool const in_files_only = codec::stored_in(wanted) == schema::engine::lsm || wanted == schema::engine::hybrid;
    if (!in_files_only || session.shared.shard->store().has_engines()) return;
    session.note(severity::warning, errc::warning,
                 "access method \"" + std::string(codec::engine_name(wanted)) +
                     "\" has no effect: a database in memory is kept in B+trees");
}

void check_storage_parameters(session_context& session, ast_list options, bool of_index) {
    for (ast option : options) {
        std::string_view const name = option.text("defname"), space = option.text("defnamespace");
        if (!of_index && name == "oids") {
            if (option_flag(option))
                throw error(errc::feature_not_supported, "tables declared WITH OIDS are not supported");
            continue;
        }
        if (!of_index && name == "keep_changes" && space.empty()) continue;  // sql/define/replication.hpp
        if (!of_index && (name == "shard_by" || name == "place" || name == "beside") && space.empty())
            continue;  // sql/shards/table_places.hpp
        if (std::ranges::count(placement_parameters, name) > 0) {
            throw error(errc::feature_not_supported, "goals hold for the whole cluster, not for one table")
                .with_hint("Use phantom.set_goal, as in select phantom.set_goal('survive', 'zone').");
        }
        if (!space.empty() && space != "toast") {
            throw error(errc::invalid_parameter_value,
                        "unrecognized parameter namespace \"" + std::string(space) + "\"");
        }
        bool const is_known = of_index ? std::ranges::find(index_parameters, name) != std::end(index_parameters)
                                       : name.starts_with("autovacuum_") ||
                                             std::ranges::find(table_parameters, name) != std::end(table_parameters);
        if (!is_known) {
            throw error(errc::invalid_parameter_value, "unrecognized parameter \"" + std::string(name) + "\"");
        }
        note_no_effect(session, "storage parameter \"" + std::string(name) + "\"");
    }
}

void check_compression(session_context& session, std::string_view method, type_id type) {
    if (method.empty() || method == "default") return;
    if (method != "pglz" && method != "lz4") {
        throw error(errc::invalid_parameter_value, "invalid compression method \"" + std::string(method) + "\"");
    }
    bool const varies = physical_of(type) == physical::text || type == type_id::numeric;
    if (!varies || type == type_id::name) {
        throw error(errc::feature_not_supported,
                    "column data type " + std::string(facts(type).name) + " does not support compression");
    }
    note_no_effect(session, "COMPRESSION");
}

void check_operator_class(ast_list names, type_id type, schema::engine method) {
    if (names.empty()) return;
    std::string const name(names.back().text("sval"));
    auto const is_text = [](type_id one) { return one == type_id::text || one == type_id::varchar; };
    std::string_view const ending = name.ends_with("_pattern_ops") ? "_pattern_ops" : "_ops";
    std::string const of = name.ends_with(ending) ? name.substr(0, name.size() - ending.size()) : std::string();
    if (of == (is_range(type)          ? "range"
               : is_multirange(type)   ? "multirange"
               : type == type_id::cidr ? "inet"
                                       : facts(type).pg_name))
        return;
    if (of == "cidr" && type == type_id::inet) return;
    if ((of == "array" && is_array(type)) || (of == "enum" && type == type_id::enumeration)) return;
    auto const accepted = find_type(of);
    if (of.empty() || !accepted) {
        throw error(errc::undefined_object, "operator class \"" + name + "\" does not exist for access method \"" +
                                                std::string(codec::engine_name(method)) + "\"");
    }
    if (*accepted == type || (is_text(*accepted) && is_text(type))) return;
    throw error(errc::datatype_mismatch,
                "operator class \"" + name + "\" does not accept data type " + format_type({type}));
}

}  // namespace phantomdb::sql::ddl
