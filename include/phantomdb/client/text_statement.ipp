/// @file Converts the arguments and rows of SQL text by the server's description, and recognizes transaction control.
#pragma once

#include <phantomdb/client/text_statement.hpp>
#include <phantomdb/database/sql_rows_content.hpp>
#include <phantomdb/value/named_time_zone.hpp>

#include <algorithm>

namespace phantomdb::client {

namespace {

bool is_sent_in_binary(type_id type) {
    type_id const element = is_array(type) ? element_of(type) : type;
    return element != type_id::unknown && element <= type_id::oid && !is_catalog_vector(type);
}

/// A described statement with its arguments.
struct text_call {
    statement sql;
    bound_values values;
    format_settings formats;
    std::vector<sql::result_column> columns;

    text_call(server_connection& connection, std::string_view text, array_view<sql_argument> arguments) : sql(text) {
        auto const described = connection.describe(sql);
        if (described->parameters.size() != arguments.size()) {
            throw error(errc::protocol_violation, "the statement has " + std::to_string(described->parameters.size()) +
                                                      " parameters, and " + std::to_string(arguments.size()) +
                                                      " were given");
        }
        if (auto const* const zone = find_named_time_zone(connection.setting("TimeZone"))) formats.zone = zone;
        for (sql_argument const& argument : arguments) {
            type_id const wanted = described->parameters[values.count];
            bool const is_binary = is_sent_in_binary(wanted) && argument.given().type().id != type_id::unknown;
            type_id const type = is_binary ? wanted : type_id::text;
            append_int16(values.formats, is_binary ? 1 : 0);
            values.add(type, argument.converted({type, -1}, formats).get());
        }
        for (description::column const& column : described->columns) {
            append_int16(values.result_formats, is_sent_in_binary(column.type) ? 1 : 0);
            columns.push_back({column.name, {is_sent_in_binary(column.type) ? column.type : type_id::text, -1}});
        }
    }

    void append_row(sql_rows::content& rows, std::string_view fields) {
        memory_.reset();
        message_reader in(fields);
        for (std::size_t i = 0; i < columns.size(); ++i) {
            auto const field = take_field(in);
            rows.append(i, field ? parse_binary(columns[i].type, *field, memory_) : nullable_datum{}, formats);
        }
        ++rows.rows;
    }

private:
    arena memory_;
};

/// Splits SQL into words in lower case and single other characters. It skips comments and the content of quotes.
class word_reader {
public:
    explicit word_reader(std::string_view text) : rest_(text) {}

    /// Returns an empty text at the end.
    std::string next() {
        skip_space();
        std::string word;
        if (rest_.empty()) return word;
        for (; !rest_.empty() && (is_letter(rest_[0]) || (rest_[0] == '$' && !word.empty())); skip(1))
            word += rest_[0] >= 'A' && rest_[0] <= 'Z' ? static_cast<char>(rest_[0] - 'A' + 'a') : rest_[0];
        if (word == "e" && rest_.starts_with('\'')) skip_escaped_string();
        if (!word.empty()) return word;
        word = rest_[0];
        std::size_t size = 1;
        while (word == "$" && size < rest_.size() && is_letter(rest_[size])) ++size;
        if (word == "$" && rest_.substr(size).starts_with('$')) skip_quoted(rest_.substr(0, size + 1));
        else if (word == "'" || word == "\"") skip_quoted(word);
        else skip(1);
        return word;
    }

private:
    static bool is_letter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
               (c & 0x80) != 0;
    }
    void skip(std::size_t size) { rest_.remove_prefix(std::min(size, rest_.size())); }
    void skip_quoted(std::string_view quote) {
        skip(rest_.find(quote, quote.size()));
        skip(quote.size());
    }
    void skip_escaped_string() {
        for (; rest_.starts_with('\''); skip(1)) {
            for (skip(1); !rest_.empty() && rest_[0] != '\'';) skip(rest_[0] == '\\' ? 2 : 1);
        }
    }
    void skip_space() {
        for (std::size_t depth = 0; !rest_.empty();) {
            if (rest_.starts_with("/*")) ++depth, skip(2);
            else if (depth > 0 && rest_.starts_with("*/")) --depth, skip(2);
            else if (depth > 0 || static_cast<unsigned char>(rest_[0]) <= ' ') skip(1);
            else if (rest_.starts_with("--")) skip(rest_.find_first_of("\r\n"));
            else return;
        }
    }

    std::string_view rest_;
};

}  // namespace

sql_rows query_rows(server_connection& connection, std::string_view text, array_view<sql_argument> arguments) {
    text_call call(connection, text, arguments);
    auto rows = std::make_shared<sql_rows::content>();
    rows->begin(call.columns);
    if (arguments.empty() && call.columns.empty() && control_of(text) == transaction_control::ends) {
        connection.run_script(text);  // As one message, it arrives whole or not at all.
    } else {
        connection.queue(call.sql, call.values);
        connection.sync([&](description const&, std::string_view fields) { call.append_row(*rows, fields); });
    }
    rows->tag = connection.tag();
    rows->finish(call.formats);
    return sql_rows(std::move(rows));
}

void stream_rows(round_trip_runner run, std::string_view text, array_view<sql_argument> arguments,
                 function_ref<bool(sql_row const&)> use) {
    std::optional<text_call> call;
    run([&](server_connection& connection) { call.emplace(connection, text, arguments); });
    read_in_batches(run, call->sql, call->values, [&](description const&, std::string_view fields) {
        sql_rows::content row;
        row.begin(call->columns);
        call->append_row(row, fields);
        row.finish(call->formats);
        return use(sql_row(row.view, 0));
    });
}

transaction_control control_of(std::string_view script) {
    auto strongest = transaction_control::none;
    bool is_in_body = false;  // The statements of BEGIN ATOMIC go on until an END.
    word_reader words(script);
    for (std::string first = words.next(); !first.empty(); first = words.next()) {
        bool names_savepoint = false, prepares = false;
        bool const was_in_body = std::exchange(is_in_body, is_in_body && first != "end");
        for (std::string word = first, previous; !word.empty() && word != ";";
             previous = std::exchange(word, words.next())) {
            names_savepoint |= first == "rollback" && word == "to";
            prepares |= first == "prepare" && previous == "transaction" && word != "as" && word != "(";
            if (first == "create" && previous == "begin" && word == "atomic") is_in_body = true;
            if (first == "create" && previous == "atomic" && word == "end") is_in_body = false;
        }
        if (was_in_body) continue;
        if (names_savepoint || first == "savepoint" || first == "release") strongest = transaction_control::savepoints;
        else if (prepares || first == "commit" || first == "end" || first == "rollback" || first == "abort")
            return transaction_control::ends;
    }
    return strongest;
}

}  // namespace phantomdb::client
