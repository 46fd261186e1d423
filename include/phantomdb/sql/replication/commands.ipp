/// @file Implements the grammar of replication commands, which is separate from that of SQL.
#pragma once

#include <phantomdb/schema/name_parts.hpp>
#include <phantomdb/sql/replication/commands.hpp>
#include <phantomdb/sql/replication/slots.hpp>
#include <phantomdb/sql/session/statement_text.hpp>

#include <boost/algorithm/string/case_conv.hpp>

#include <algorithm>
#include <charconv>
#include <set>

namespace phantomdb::sql::replication {

namespace {

/// Reads tokens from borrowed text. Keywords match in upper case only, as in PostgreSQL 15.
class command_scanner {
public:
    explicit command_scanner(std::string_view text) : rest_(schema::trimmed_name(text)) {}

    /// Returns the next word, or the next character if that is punctuation.
    std::string_view peek() const { return rest_.substr(0, std::max<std::size_t>(rest_.find_first_of(delimiters), 1)); }
    bool accept(std::string_view token) {
        if (peek() != token) return false;
        skip(token.size());
        return true;
    }
    void expect(std::string_view token) {
        if (!accept(token)) fail();
    }

    std::string identifier() {
        std::string const name = peek() == "\"" ? quoted() : boost::to_lower_copy(word(), std::locale::classic());
        return std::string(monitor::cut_text(name, 63));
    }

    logical_lsn lsn() {
        arena memory;
        if (peek().find('/') == std::string_view::npos) fail();
        return mvcc::load_big_endian<logical_lsn>(parse_text({type_id::pg_lsn}, word(), memory, {}).t);
    }

    /// Reads a list in parentheses, if there is one.
    std::vector<command_option> options() {
        std::vector<command_option> list;
        if (!accept("(")) return list;
        do {
            list.push_back({identifier(), {}});
            if (peek() != "," && peek() != ")") list.back().value = peek() == "'" ? quoted() : identifier();
        } while (accept(","));
        expect(")");
        return list;
    }

    [[noreturn]] static void fail() { throw error(errc::syntax_error, "syntax error"); }

private:
    static constexpr std::string_view delimiters = " \t\n\r\f\v(),;'\"";

    void skip(std::size_t length) { rest_ = schema::trimmed_name(rest_.substr(length)); }

    std::string word() {
        if (rest_.empty() || delimiters.find(rest_.front()) != std::string_view::npos) fail();
        std::string text(peek());
        skip(text.size());
        return text;
    }

    std::string quoted() {
        char const quote = rest_.front();
        std::string text;
        for (std::size_t i = 1; i < rest_.size(); ++i) {
            if (rest_[i] == quote) {
                ++i;
                if (i == rest_.size() || rest_[i] != quote) return skip(i), text;
            }
            text += rest_[i];
        }
        throw error(errc::syntax_error, "unterminated quoted string");
    }

    std::string_view rest_;
};

void require_distinct_options(std::vector<command_option> const& options) {
    std::set<std::string_view> names;
    for (command_option const& option : options) {
        if (!names.insert(option.name).second) throw error(errc::syntax_error, "conflicting or redundant options");
    }
}

bool is_switched_on(command_option const& option) {
    std::string const text = boost::to_lower_copy(option.value.value_or("on"));
    if (text == "on" || text == "true" || text == "1") return true;
    if (text == "off" || text == "false" || text == "0") return false;
    throw error(errc::syntax_error, option.name + " requires a Boolean value");
}

/// Reads the keywords that clients before PostgreSQL 15 send in place of a list.
std::vector<command_option> legacy_slot_options(command_scanner& scanner) {
    std::vector<command_option> options;
    for (;;) {
        if (scanner.accept("EXPORT_SNAPSHOT")) options.push_back({"snapshot", "export"});
        else if (scanner.accept("NOEXPORT_SNAPSHOT")) options.push_back({"snapshot", "nothing"});
        else if (scanner.accept("USE_SNAPSHOT")) options.push_back({"snapshot", "use"});
        else if (scanner.accept("TWO_PHASE")) options.push_back({"two_phase", {}});
        else return options;
    }
}

snapshot_action snapshot_action_named(std::string const& name) {
    if (name == "export") return snapshot_action::exported;
    if (name == "use") return snapshot_action::used;
    if (name == "nothing") return snapshot_action::nothing;
    throw error(errc::invalid_parameter_value,
                "unrecognized value for CREATE_REPLICATION_SLOT option \"snapshot\": \"" + name + "\"");
}

void parse_slot_creation(command_scanner& scanner, command& result) {
    result.kind = command_kind::create_slot;
    result.slot = scanner.identifier();
    result.is_temporary = scanner.accept("TEMPORARY");
    if (scanner.accept("PHYSICAL")) refuse_physical_replication("CREATE_REPLICATION_SLOT PHYSICAL");
    scanner.expect("LOGICAL");
    result.plugin = scanner.identifier();
    auto const options = scanner.peek() == "(" ? scanner.options() : legacy_slot_options(scanner);
    require_distinct_options(options);
    for (command_option const& option : options) {
        if (option.name == "snapshot") result.snapshot = snapshot_action_named(option.value.value_or(""));
        else if (option.name != "two_phase") throw error(errc::syntax_error, "unrecognized option: " + option.name);
        else if (is_switched_on(option)) refuse_two_phase_decoding();
    }
}

void parse_replication_start(command_scanner& scanner, command& result) {
    result.kind = command_kind::start_replication;
    bool const has_slot = scanner.accept("SLOT");
    if (has_slot) result.slot = scanner.identifier();
    if (!scanner.accept("LOGICAL")) refuse_physical_replication("START_REPLICATION without LOGICAL");
    if (!has_slot) command_scanner::fail();
    result.start_lsn = scanner.lsn();
    result.plugin_options = scanner.options();
}

std::vector<std::string> parse_publication_names(std::string_view text) {
    command_scanner scanner(text);
    std::vector<std::string> names;
    try {
        while (!scanner.peek().empty()) {
            if (!names.empty()) scanner.expect(",");
            names.push_back(scanner.identifier());
        }
    } catch (error const&) {
        throw error(errc::invalid_name, "invalid publication_names syntax");
    }
    return names;
}

std::uint32_t parse_protocol_version(std::string const& text) {
    std::uint32_t version = 0;
    auto const [end, failure] = std::from_chars(text.data(), text.data() + text.size(), version);
    if (failure == std::errc() && end == text.data() + text.size()) return version;
    throw error(errc::invalid_parameter_value, "invalid proto_version");
}

}  // namespace

bool is_replication_command(std::string_view text) {
    constexpr std::string_view keywords[] = {"IDENTIFY_SYSTEM",   "CREATE_REPLICATION_SLOT", "DROP_REPLICATION_SLOT",
                                             "START_REPLICATION", "READ_REPLICATION_SLOT",   "TIMELINE_HISTORY",
                                             "BASE_BACKUP"};
    return std::ranges::count(keywords, command_scanner(text).peek()) > 0;
}

command parse_command(std::string_view text) {
    command_scanner scanner(text);
    command result;
    result.tag = scanner.peek();
    if (scanner.accept("CREATE_REPLICATION_SLOT")) {
        parse_slot_creation(scanner, result);
    } else if (scanner.accept("START_REPLICATION")) {
        parse_replication_start(scanner, result);
    } else if (scanner.accept("DROP_REPLICATION_SLOT")) {
        result.kind = command_kind::drop_slot;
        result.slot = scanner.identifier();
        result.waits = scanner.accept("WAIT");
    } else if (!scanner.accept("IDENTIFY_SYSTEM")) {
        refuse_physical_replication(result.tag);
    }
    scanner.accept(";");
    scanner.expect("");
    return result;
}

pgoutput_options parse_pgoutput_options(std::vector<command_option> const& options) {
    require_distinct_options(options);
    pgoutput_options result;
    std::uint32_t version = 0;
    bool allows_streaming = false;  // Feeds hold only committed transactions, so none is ever streamed early.
    for (command_option const& option : options) {
        std::string const text = option.value.value_or("");
        if (option.name == "proto_version") version = parse_protocol_version(text);
        else if (option.name == "publication_names") result.publications = parse_publication_names(text);
        else if (option.name == "binary") result.is_binary = is_switched_on(option);
        else if (option.name == "streaming") allows_streaming = is_switched_on(option);
        else if (option.name == "messages") result.sends_messages = is_switched_on(option);
        else if (option.name != "two_phase")
            throw error(errc::invalid_parameter_value, "unrecognized pgoutput option: " + option.name);
        else if (is_switched_on(option)) refuse_two_phase_decoding();
    }
    if (version < 1 || version > 3) {
        throw error(errc::feature_not_supported, "client sent proto_version=" + std::to_string(version) +
                                                     " but we only support protocol " +
                                                     (version < 1 ? "1 or higher" : "3 or lower"));
    }
    if (result.publications.empty()) throw error(errc::invalid_parameter_value, "publication_names parameter missing");
    if (allows_streaming && version < 2)
        throw error(errc::feature_not_supported,
                    "requested proto_version=1 does not support streaming, need 2 or higher");
    return result;
}

}  // namespace phantomdb::sql::replication
