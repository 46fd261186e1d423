/// @file Defines how a statement gets its parameters from JSON, and how its results become lines of JSON.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/server/http/json.hpp>
#include <phantomdb/sql/session.hpp>

#include <chrono>
#include <functional>
#include <limits>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::server::http {

inline constexpr std::string_view json_lines_type = "application/x-ndjson";

inline bool is_null_cell(sql::row_block const& block, std::size_t column, std::size_t row) {
    return block.nulls[column] && block.nulls[column][row];
}

/// Writes what statements produce as lines of JSON.
class json_lines_sink final : public sql::result_sink {
public:
    using output = std::function<void(std::string_view piece, bool is_last)>;

    json_lines_sink(sql::session& session, std::size_t max_rows, output send)
        : send_(std::move(send)),
          session_(session),
          max_rows_(max_rows == 0 ? std::numeric_limits<std::size_t>::max() : max_rows) {}

    void begin_rows(std::vector<sql::result_column> const& columns) override {
        columns_ = &columns;
        boost::json::array described;
        for (auto const& column : columns) {
            std::string type;
            append_text(type, sql_type{type_id::regtype}, datum{static_cast<std::int64_t>(oid_of(column.type))},
                        session_.formats());
            described.push_back(boost::json::object{{"name", column.name}, {"type", type}});
        }
        add({{"columns", std::move(described)}});
    }

    /// Rows beyond the limit are dropped, and the statement runs on: stopping it would leave `select f(id) from t` half done.
    bool rows(sql::row_block const& block) override {
        std::size_t const wanted = std::min(block.rows, max_rows_ - sent_rows_);
        is_truncated_ = is_truncated_ || wanted < block.rows;
        sent_rows_ += wanted;
        for (std::size_t row = 0; row < wanted;) {
            std::string line = "{\"rows\":[";
            while (row < wanted && line.size() < piece_bytes) append_row(line, block, row++);
            line.pop_back();
            unsent_.append(line).append("]}\n");
            send_if_full();
        }
        return true;
    }

    void complete(std::string_view tag) override {
        auto const now = std::chrono::steady_clock::now();
        auto const took = std::chrono::duration_cast<std::chrono::microseconds>(now - std::exchange(began_, now));
        add({{"done", {{"tag", tag}, {"microseconds", took.count()}, {"truncated", is_truncated_}}}});
        sent_rows_ = 0;
        is_truncated_ = false;
    }

    void on_notice(sql::notice const& said) override {
        constexpr char const* levels[] = {"debug", "log", "info", "notice", "warning"};
        add({{"notice",
              {{"level", levels[static_cast<int>(said.level)]},
               {"message", said.message},
               {"detail", said.detail},
               {"hint", said.hint}}}});
        send_if_full();
    }

    void add(boost::json::object const& line) { unsent_.append(boost::json::serialize(line)).push_back('\n'); }
    void finish() { send_(unsent_, true); }

private:
    static constexpr std::size_t piece_bytes = std::size_t{32} << 10;

    void append_row(std::string& line, sql::row_block const& block, std::size_t row) {
        line += '[';
        for (std::size_t i = 0; i < columns_->size(); ++i) {
            if (i != 0) line += ',';
            if (is_null_cell(block, i, row)) {
                line += "null";
                continue;
            }
            cell_.clear();
            append_text(cell_, (*columns_)[i].type, block.columns[i][row], session_.formats());
            line += boost::json::serialize(boost::json::string_view(cell_));
        }
        line += "],";
    }

    void send_if_full() {
        if (unsent_.size() >= piece_bytes) send_(std::exchange(unsent_, {}), false);
    }

    output send_;
    sql::session& session_;
    std::size_t const max_rows_;
    std::vector<sql::result_column> const* columns_ = nullptr;
    std::size_t sent_rows_ = 0;
    bool is_truncated_ = false;
    std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
    std::string unsent_, cell_;
};

/// A string is the text of the value; anything else stands for its JSON text, so objects go into jsonb.
inline value json_parameter(boost::json::value const& given, sql_type type, sql::session const& session) {
    if (type.id == type_id::unknown) type.id = type_id::text;
    if (given.is_null()) return value(type);
    std::string text;
    if (given.is_double()) append_text(text, sql_type{type_id::float8}, datum{given.get_double()}, format_settings{});
    else text = given.is_string() ? std::string(given.get_string()) : boost::json::serialize(given);
    check_utf8(text);
    arena memory;
    return value(type, parse_text(type, text, memory, session.formats()));
}

inline void run_with_parameters(sql::session& session, std::string_view text, boost::json::array const& given,
                                sql::result_sink& sink) {
    try {
        auto const statement = session.prepare(text, {});
        auto const& types = session.parameters(*statement);
        if (types.size() != given.size()) {
            throw error(errc::protocol_violation, "the statement has " + std::to_string(types.size()) +
                                                      " parameters, and " + std::to_string(given.size()) +
                                                      " were sent");
        }
        std::vector<value> parameters;
        parameters.reserve(types.size());
        for (std::size_t i = 0; i < types.size(); ++i)
            parameters.push_back(json_parameter(given[i], types[i], session));
        session.execute(*session.bind(statement, std::move(parameters)), 0, sink);
    } catch (...) {
        session.fail();
        session.sync(sink);
        throw;
    }
    session.sync(sink);
}

}  // namespace phantomdb::server::http
