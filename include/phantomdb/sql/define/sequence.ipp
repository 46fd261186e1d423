/// @file Defines CREATE SEQUENCE, ALTER SEQUENCE and the options that identity columns share with them.
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/table/remote_counters.hpp>

#include <algorithm>
#include <charconv>

namespace phantomdb::sql::ddl {

namespace {

std::int64_t number_of(ast option, std::string_view text) {
    ast argument = option["arg"];
    if (argument.is("Float") || argument.has("fval")) {
        std::string_view digits = argument.text("fval");
        std::int64_t value = 0;
        auto [end, problem] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
        if (problem != std::errc{} || end != digits.data() + digits.size()) {
            throw error(errc::numeric_value_out_of_range,
                        "value \"" + std::string(digits) + "\" is out of range for type bigint");
        }
        return value;
    }
    return integer_constant(option, text);
}

std::int64_t greatest_of(type_id type) {
    return type == type_id::int2 ? INT16_MAX : type == type_id::int4 ? INT32_MAX : INT64_MAX;
}

void require_within(schema::sequence_descriptor const& sequence, std::string_view which, std::int64_t value) {
    bool const below = value < sequence.minimum;
    if (!below && value <= sequence.maximum) return;
    throw error(errc::invalid_parameter_value, std::string(which) + " value (" + std::to_string(value) +
                                                   ") cannot be " +
                                                   (below ? "less than MINVALUE (" : "greater than MAXVALUE (") +
                                                   std::to_string(below ? sequence.minimum : sequence.maximum) + ")");
}

/// Of a new sequence, or of one that changes; gives what RESTART says.
std::optional<std::int64_t> apply_options(schema::sequence_descriptor& sequence, ast_list options,
                                          std::string_view text, bool is_new) {
    std::optional<std::int64_t> start, minimum, maximum, restart;
    bool default_minimum = is_new, default_maximum = is_new, restarts = false;
    std::vector<std::string_view> said;
    for (ast option : options) {
        std::string_view what = option.text("defname");
        bool has_value = static_cast<bool>(option["arg"]);
        if (std::ranges::find(said, what) != said.end())
            throw error(errc::syntax_error, "conflicting or redundant options")
                .at(character_position(text, option.location()));
        said.push_back(what);
        if (what == "cache" && number_of(option, text) <= 0) {
            throw error(errc::invalid_parameter_value,
                        "CACHE (" + std::to_string(number_of(option, text)) + ") must be greater than zero");
        }
        if (what == "as") {
            change_sequence_type(sequence, type_of(option["arg"], text).id, "sequence");
        } else if (what == "increment") {
            sequence.increment = number_of(option, text);
            if (sequence.increment == 0) throw error(errc::invalid_parameter_value, "INCREMENT must not be zero");
        } else if (what == "start") {
            start = number_of(option, text);
        } else if (what == "minvalue") {
            if (has_value) minimum = number_of(option, text);
            else default_minimum = true;
        } else if (what == "maxvalue") {
            if (has_value) maximum = number_of(option, text);
            else default_maximum = true;
        } else if (what == "cache") {
            sequence.cache = number_of(option, text);
        } else if (what == "cycle") {
            sequence.cycle = option["arg"].flag("boolval");
        } else if (what == "restart") {
            restarts = true;
            if (has_value) restart = number_of(option, text);
        }
    }
    bool up = sequence.increment > 0;
    std::int64_t widest = greatest_of(sequence.type);
    if (minimum) sequence.minimum = *minimum;
    else if (default_minimum) sequence.minimum = up ? 1 : -widest - 1;
    if (maximum) sequence.maximum = *maximum;
    else if (default_maximum) sequence.maximum = up ? widest : -1;
    if (start) sequence.start = *start;
    else if (is_new) sequence.start = up ? sequence.minimum : sequence.maximum;
    auto out_of_type = [&](std::string_view which, std::int64_t value) {
        return error(errc::invalid_parameter_value, std::string(which) + " (" + std::to_string(value) +
                                                        ") is out of range for sequence data type " +
                                                        std::string(facts(sequence.type).name));
    };
    if (sequence.maximum > widest || sequence.maximum < -widest - 1) throw out_of_type("MAXVALUE", sequence.maximum);
    if (sequence.minimum > widest || sequence.minimum < -widest - 1) throw out_of_type("MINVALUE", sequence.minimum);
    if (sequence.minimum >= sequence.maximum) {
        throw error(errc::invalid_parameter_value, "MINVALUE (" + std::to_string(sequence.minimum) +
                                                       ") must be less than MAXVALUE (" +
                                                       std::to_string(sequence.maximum) + ")");
    }
    require_within(sequence, "START", sequence.start);
    if (restarts && !restart) restart = sequence.start;
    return restart;
}

void warn_of_cache(session_context& session, ast_list options, std::string_view text) {
    for (ast option : options) {
        if (option.text("defname") == "cache" && number_of(option, text) > 1) note_no_effect(session, "CACHE");
    }
}

}  // namespace

void change_sequence_type(schema::sequence_descriptor& sequence, type_id type, std::string_view what) {
    if (!is_integer(type)) {
        throw error(errc::invalid_parameter_value, std::string(what) + " type must be smallint, integer, or bigint");
    }
    std::int64_t const before = greatest_of(sequence.type), now = greatest_of(type);
    if (sequence.maximum == before) sequence.maximum = now;
    if (sequence.minimum == -before - 1) sequence.minimum = -now - 1;
    sequence.type = type;
}

std::optional<std::int64_t> apply_sequence_options(session_context& session, schema::sequence_descriptor& sequence,
                                                   ast_list options, std::string_view text) {
    auto const restart = apply_options(sequence, options, text, true);
    if (restart) require_within(sequence, "RESTART", *restart);
    warn_of_cache(session, options, text);
    return restart;
}

void change_sequence(session_context& session, schema::sequence_descriptor& sequence, ast_list options,
                     std::string_view text) {
    auto const restart = apply_options(sequence, options, text, false);
    require_within(sequence, "RESTART", restart ? *restart : session.sequences().now(sequence).last_value);
    if (restart) session.restart_sequence(sequence, *restart);
    warn_of_cache(session, options, text);
}

namespace {

/// OWNED BY; `owner` is the role that the sequence belongs to.
void apply_owner(session_context& session, schema::sequence_descriptor& sequence, ast_list options,
                 schema::object_id owner) {
    for (ast option : options) {
        if (option.text("defname") != "owned_by") continue;
        ast_list names = option["arg"].list("items");
        if (names.size() == 1) {
            if (names.front().text("sval") != "none") {
                throw error(errc::syntax_error, "invalid OWNED BY option")
                    .with_hint("Specify OWNED BY table.column or OWNED BY NONE.");
            }
            sequence.owner_table = 0;
            sequence.owner_column = -1;
            continue;
        }
        written_name table_name;
        table_name.name = names[names.size() - 2].text("sval");
        if (names.size() > 2) table_name.schema = names[names.size() - 3].text("sval");
        auto table = table_named(session, table_name, {});
        if (owner_of(session.edit().now(), table->access, table->schema) != owner) {
            throw error(errc::object_not_in_prerequisite_state,
                        "sequence must have same owner as table it is linked to");
        }
        sequence.owner_column = column_named(*table, names.back().text("sval"));
        sequence.owner_table = table->id;
    }
}

}  // namespace

std::string create_sequence(session_context& session, ast node, std::string_view text) {
    auto name = name_of(node["sequence"]);
    schema::catalog_edit& edit = session.edit();
    auto const& place = schema_for(session, name, text);
    if (edit.now().find_relation(place.id, name.name)) {
        if (!node.flag("if_not_exists"))
            throw error(errc::duplicate_table, "relation \"" + name.name + "\" already exists");
        session.note(severity::notice, errc::duplicate_table,
                     "relation \"" + name.name + "\" already exists, skipping");
        return "CREATE SEQUENCE";
    }
    if (node["sequence"].text("relpersistence") == "u") note_logged(session, "sequence", name.name);
    place_for(session, name);
    schema::sequence_descriptor sequence;
    sequence.schema = place.id;
    sequence.schema_name = place.name;
    sequence.name = name.name;
    auto const first = apply_sequence_options(session, sequence, node.list("options"), text);
    apply_owner(session, sequence, node.list("options"), session.role);
    sequence.id = session.new_id();
    sequence.access = new_access(session, 'S', place.id);
    session.sequences().create(sequence);
    session.context().new_sequences.push_back(sequence.id);
    if (first) session.restart_sequence(sequence, *first);
    edit.put(std::move(sequence));
    return "CREATE SEQUENCE";
}

std::string alter_sequence(session_context& session, ast node, std::string_view text) {
    auto name = name_of(node["sequence"]);
    auto found = find(session, name);
    if (!found) {
        if (!node.flag("missing_ok"))
            throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist");
        session.note(severity::notice, sqlstate{"00000"}, "relation \"" + name.text() + "\" does not exist, skipping");
        return "ALTER SEQUENCE";
    }
    if (found->type != schema::relation_type::sequence) {
        throw error(errc::wrong_object_type, "\"" + name.name + "\" is not a sequence");
    }
    require_relation_owner(session, *found);
    schema::sequence_descriptor sequence = *session.edit().now().sequence(found->id);
    apply_owner(session, sequence, node.list("options"),
                owner_of(session.edit().now(), sequence.access, sequence.schema));
    change_sequence(session, sequence, node.list("options"), text);
    session.edit().put(std::move(sequence));
    return "ALTER SEQUENCE";
}

}  // namespace phantomdb::sql::ddl
