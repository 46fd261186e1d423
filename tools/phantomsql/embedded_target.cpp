// An embedded data directory as a target: SQL runs in this process.

#include "report_text.hpp"
#include "result_values.hpp"
#include "target.hpp"

#include <phantomdb/env/environment.hpp>
#include <phantomdb/sql/instance.hpp>
#include <phantomdb/sql/session.hpp>
#include <phantomdb/value/text_io.hpp>

namespace phantomsql {
namespace {

namespace sql = phantomdb::sql;

/// Passes what the session produces to a receiver.
class receiver_sink final : public sql::result_sink {
public:
    receiver_sink(sql::session const& session, receiver& to) : session_(session), to_(to) {}

    /// It is what the receiver has thrown. The session gets an `error` in its place.
    std::optional<report> failure;

    void begin_rows(std::vector<sql::result_column> const& columns) override {
        columns_ = columns;
        std::vector<result_column> shown;
        for (auto const& c : columns) shown.push_back(describe_column(c.name, c.type));
        deliver([&] { to_.begin(shown); });
    }
    bool rows(sql::row_block const& block) override {
        deliver([&] { to_.form() == row_form::values ? pass_values(block) : pass_text(block); });
        return true;
    }
    void complete(std::string_view tag) override {
        deliver([&] { to_.complete(tag); });
    }
    void on_notice(sql::notice const& said) override {
        constexpr char const* words[] = {"DEBUG", "LOG", "INFO", "NOTICE", "WARNING"};
        report made;
        made.severity = words[static_cast<int>(said.level)];
        made.code = std::string(said.code.view());
        made.message = said.message;
        made.detail = said.detail;
        made.hint = said.hint;
        to_.notice(made);
    }
    void begin_copy_out(sql::copy_request const&) override {}
    void copy_out(std::string_view bytes) override {
        deliver([&] { to_.copy_out(bytes); });
    }
    void begin_copy_in(sql::copy_request const&) override {}
    bool copy_in(std::string& piece) override {
        bool has_more = false;
        deliver([&] { has_more = to_.copy_in(piece); });
        return has_more;
    }

private:
    template <class Work>
    void deliver(Work const& work) {
        try {
            work();
        } catch (report const& thrown) {
            failure = thrown;
            throw phantomdb::error(phantomdb::errc::query_canceled, thrown.message);
        }
    }

    static bool is_null(sql::row_block const& block, std::size_t row, std::size_t column) {
        return block.nulls[column] != nullptr && block.nulls[column][row] != 0;
    }

    void pass_text(sql::row_block const& block) {
        std::vector<cell> cells(columns_.size());
        for (std::size_t r = 0; r < block.rows; ++r) {
            for (std::size_t c = 0; c < columns_.size(); ++c) {
                cells[c].reset();
                if (is_null(block, r, c)) continue;
                cells[c].emplace();
                phantomdb::append_text(*cells[c], columns_[c].type, block.columns[c][r], session_.formats());
            }
            to_.row(cells);
        }
    }

    void pass_values(sql::row_block const& block) {
        // Values that become text, such as ranges, get the default styles, which are exact and unambiguous.
        phantomdb::format_settings settings;
        settings.zone = session_.formats().zone;
        settings.names = session_.formats().names;
        settings.localized = session_.formats().localized;
        std::vector<phantomdb::nullable_datum> values(columns_.size());
        phantomdb::arena memory;
        for (std::size_t r = 0; r < block.rows; ++r) {
            memory.reset();
            for (std::size_t c = 0; c < columns_.size(); ++c) {
                if (is_null(block, r, c)) values[c] = {};
                else values[c] = exported_value(columns_[c].type, block.columns[c][r], memory, settings);
            }
            to_.values(values);
        }
    }

    sql::session const& session_;
    receiver& to_;
    std::vector<sql::result_column> columns_;
};

class embedded_target final : public target {
public:
    embedded_target(std::shared_ptr<sql::instance> store, std::string directory, std::string const& database)
        : store_(std::move(store)),
          directory_(std::move(directory)),
          database_(database),
          session_(*store_, options(database)) {}

    void run(std::string_view script, receiver& to) override {
        receiver_sink sink(session_, to);
        try {
            session_.run(script, sink);
        } catch (phantomdb::error const& e) {
            throw sink.failure.value_or(report_of(e));
        }
    }
    std::string time_zone() const override { return std::string(session_.formats().zone->name()); }
    void cancel() override { session_.cancel(); }
    char transaction_status() const override { return static_cast<char>(session_.status()); }
    bool has_standard_strings() const override { return session_.setting("standard_conforming_strings") == "on"; }
    std::string database() const override { return database_; }
    std::vector<notification> take_notifications() override {
        std::vector<notification> list;
        for (auto const& one : session_.take_notifications()) list.push_back({one->sender, one->channel, one->payload});
        return list;
    }
    bool needs_working_directory() const override {
        return !directory_.empty() && !phantomdb::env::is_absolute(directory_);
    }
    std::string description() const override {
        if (directory_.empty())
            return "You are using database \"" + database_ + "\" in memory; it ends with this shell.";
        return "You are using database \"" + database_ + "\" in the directory \"" + directory_ + "\".";
    }
    std::unique_ptr<target> reconnect(std::string const& database) const override {
        try {
            return std::make_unique<embedded_target>(store_, directory_, database);
        } catch (phantomdb::error const& e) {
            throw report_of(e);
        }
    }

private:
    static sql::session_options options(std::string const& database) {
        sql::session_options made;
        made.database = database;
        made.application_name = "phantomsql";
        return made;
    }
    std::shared_ptr<sql::instance> store_;
    std::string directory_, database_;
    sql::session session_;
};

}  // namespace

std::unique_ptr<target> open_embedded(std::string const& directory, std::string const& database, bool holds_sagas) {
    try {
        sql::instance_options how;
        if (holds_sagas) how.settings["phantomdb.saga_workers"] = "0";
        auto store = std::make_shared<sql::instance>(sql::instance::open(directory, std::move(how)));
        return std::make_unique<embedded_target>(std::move(store), directory, database);
    } catch (phantomdb::error const& e) {
        throw report_of(e);
    }
}

std::unique_ptr<target> open_in_memory() {
    return std::make_unique<embedded_target>(std::make_shared<sql::instance>(sql::instance::in_memory()), "",
                                             "postgres");
}

}  // namespace phantomsql
