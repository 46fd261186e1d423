/// @file Reads the options and the column list of a COPY statement, and starts it.
#pragma once

#include <phantomdb/instance/settings.hpp>
#include <phantomdb/sql/copy/statement.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>

#include <algorithm>
#include <set>
#include <utility>

namespace phantomdb::sql::copying {

namespace {

std::string option_text(ast option) {
    ast argument = option["arg"];
    if (argument.is("Boolean")) return argument.flag("boolval") ? "true" : "false";
    if (argument.is("Integer")) return std::to_string(argument.number("ival"));
    return std::string(argument.text("sval"));
}

char one_character(std::string_view what, std::string const& text) {
    if (text.size() != 1) {
        throw error(errc::feature_not_supported, "COPY " + std::string(what) + " must be a single one-byte character");
    }
    return text[0];
}

/// The ENCODING that is asked for.
std::optional<std::string> encoding_option(ast node) {
    std::optional<std::string> name;
    for (ast option : node.list("options")) {
        if (option.text("defname") == "encoding") name = option_text(option);
    }
    return name;
}

}  // namespace

copy_request request_of(ast node, std::vector<result_column> columns) {
    copy_request made;
    made.way = node.flag("is_from") ? copy_request::direction::in : copy_request::direction::out;
    made.columns = std::move(columns);
    bool delimiter = false, null = false, escape = false, quote = false;
    auto ordinals = [&](ast option) {
        std::vector<std::int16_t> list;
        if (option["arg"].is("A_Star")) {
            for (std::size_t i = 0; i < made.columns.size(); ++i) list.push_back(static_cast<std::int16_t>(i));
        }
        ast_list items = option["arg"].list("items");
        for (ast item : items) {
            auto found = std::find_if(made.columns.begin(), made.columns.end(),
                                      [&](auto const& column) { return column.name == item.text("sval"); });
            if (found == made.columns.end()) {
                throw error(errc::invalid_column_reference,
                            "column \"" + std::string(item.text("sval")) + "\" not referenced by COPY");
            }
            list.push_back(static_cast<std::int16_t>(found - made.columns.begin()));
        }
        return list;
    };
    std::set<std::string_view> said;
    for (ast option : node.list("options")) {
        if (!said.insert(option.text("defname")).second)
            throw error(errc::syntax_error, "conflicting or redundant options");
        if (option.text("defname") != "format") continue;
        std::string format = option_text(option);
        if (format == "csv") made.format = copy_request::layout::csv;
        else if (format == "binary") made.format = copy_request::layout::binary;
        else if (format != "text") {
            throw error(errc::invalid_parameter_value, "COPY format \"" + format + "\" not recognized");
        }
    }
    bool csv = made.format == copy_request::layout::csv, in = made.way == copy_request::direction::in;
    for (ast option : node.list("options")) {
        std::string_view name = option.text("defname");
        auto only_one_way = [&](std::string_view what, bool wants_in) {
            if (in == wants_in) return;
            throw error(errc::feature_not_supported,
                        "COPY " + std::string(what) + " only available using COPY " + (wants_in ? "FROM" : "TO"));
        };
        auto only_csv = [&](std::string_view what) {
            if (!csv)
                throw error(errc::feature_not_supported, "COPY " + std::string(what) + " available only in CSV mode");
        };
        if (name == "delimiter") made.delimiter = one_character("delimiter", option_text(option)), delimiter = true;
        else if (name == "null") made.null_text = option_text(option), null = true;
        else if (name == "header") {
            made.header_match = option_text(option) == "match";
            made.header = made.header_match || option_flag(option, "a Boolean value or \"match\"");
            if (made.header_match && !in)
                throw error(errc::feature_not_supported, "cannot use \"match\" with HEADER in COPY TO");
        } else if (name == "quote")
            only_csv("quote"), made.quote = one_character("quote", option_text(option)), quote = true;
        else if (name == "escape")
            only_csv("escape"), made.escape = one_character("escape", option_text(option)), escape = true;
        else if (name == "force_quote") {
            only_csv("force quote"), only_one_way("force quote", false);
            made.force_quote = ordinals(option);
        } else if (name == "force_not_null") {
            only_csv("force not null"), only_one_way("force not null", true);
            made.force_not_null = ordinals(option);
        } else if (name == "force_null") {
            only_csv("force null"), only_one_way("force null", true);
            made.force_null = ordinals(option);
        } else if (name != "encoding" && name != "format" && name != "freeze") {
            throw error(errc::syntax_error, "option \"" + std::string(name) + "\" not recognized");
        }
    }
    if (made.format == copy_request::layout::binary) {
        if (delimiter) throw error(errc::syntax_error, "cannot specify DELIMITER in BINARY mode");
        if (null) throw error(errc::syntax_error, "cannot specify NULL in BINARY mode");
        if (made.header) throw error(errc::feature_not_supported, "cannot specify HEADER in BINARY mode");
    }
    if (csv && !delimiter) made.delimiter = ',';
    if (csv && !null) made.null_text.clear();
    if (csv && !escape) made.escape = quote ? made.quote : '"';
    if (made.delimiter == '\r' || made.delimiter == '\n') {
        throw error(errc::invalid_parameter_value, "COPY delimiter cannot be newline or carriage return");
    }
    // These have a meaning behind a backslash.
    if (!csv &&
        std::string_view("\\.abcdefghijklmnopqrstuvwxyz0123456789").find(made.delimiter) != std::string_view::npos) {
        throw error(errc::invalid_parameter_value, std::string("COPY delimiter cannot be \"") + made.delimiter + "\"");
    }
    if (made.null_text.find_first_of("\r\n") != std::string::npos) {
        throw error(errc::invalid_parameter_value, "COPY null representation cannot use newline or carriage return");
    }
    if (made.null_text.find(made.delimiter) != std::string::npos) {
        throw error(errc::feature_not_supported, "COPY delimiter must not appear in the NULL specification");
    }
    if (csv && made.null_text.find(made.quote) != std::string::npos) {
        throw error(errc::feature_not_supported, "CSV quote character must not appear in the NULL specification");
    }
    if (csv && made.delimiter == made.quote) {
        throw error(errc::feature_not_supported, "COPY delimiter and quote must be different");
    }
    return made;
}

text_encoding const* encoding_of(ast node, session_core& session) {
    auto const name = encoding_option(node);
    if (!name) return session.settings.active().client_encoding.conversion;
    auto const found = find_encoding(*name);
    if (found) return found->conversion;
    throw error(errc::invalid_parameter_value, "argument to option \"encoding\" must be a valid encoding name");
}

text_decoder decoder_of(ast node, session_core& session) {
    auto const utf16 = find_utf16(encoding_option(node).value_or(""));
    return utf16 ? text_decoder(*utf16) : text_decoder(encoding_of(node, session));
}

std::vector<std::int16_t> copied_columns(schema::table_descriptor const& table, ast_list named) {
    std::vector<std::int16_t> ordinals;
    for (std::size_t i = 0; named.empty() && i < table.columns.size(); ++i) {
        bool skip = table.columns[i].dropped || table.columns[i].generated == schema::generation::always_stored;
        if (!skip) ordinals.push_back(static_cast<std::int16_t>(i));
    }
    for (ast column : named) {
        std::int16_t ordinal = ddl::column_named(table, column.text("sval"));
        std::string const& name = table.columns[static_cast<std::size_t>(ordinal)].name;
        if (table.columns[static_cast<std::size_t>(ordinal)].generated == schema::generation::always_stored) {
            throw error(errc::invalid_column_reference, "column \"" + name + "\" is a generated column")
                .with_detail("Generated columns cannot be used in COPY.");
        }
        if (std::find(ordinals.begin(), ordinals.end(), ordinal) != ordinals.end()) {
            throw error(errc::duplicate_column, "column \"" + name + "\" specified more than once");
        }
        ordinals.push_back(ordinal);
    }
    return ordinals;
}

}  // namespace phantomdb::sql::copying

namespace phantomdb::sql {

std::string run_copy(session_core& session, prepared_statement const& prepared, result_sink& sink) {
    ast node = prepared.node();
    if (node.flag("is_program") || !node.text("filename").empty()) {
        throw error(errc::feature_not_supported, "COPY with files of the server is not supported")
            .with_hint("Use STDIN or STDOUT; psql's and phantomsql's \\copy do.");
    }
    return node.flag("is_from") ? copying::run_copy_in(session, prepared, sink)
                                : copying::run_copy_out(session, prepared, sink);
}

}  // namespace phantomdb::sql
