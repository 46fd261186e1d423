#pragma once

#include <phantomdb/formats/sqlite/column_survey.hpp>
#include <phantomdb/formats/sqlite/database.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace phantomdb::formats::sqlite {
namespace {

class sqlite_table_reader final : public table_reader {
public:
    explicit sqlite_table_reader(std::shared_ptr<table const> source)
        : table_(std::move(source)), values_(table_->columns.size()) {}

    std::vector<file_column> const& columns() const override { return table_->columns; }
    std::uint64_t row_count() const override { return table_->row_count; }
    void rewind(std::vector<bool> const& /*wanted*/) override {
        rows_.reset();
        has_ended_ = false;
    }
    std::span<nullable_datum const> next_row() override {
        if (!rows_) rows_.emplace(*table_->snapshot, table_->select);
        has_ended_ = has_ended_ || !rows_->step();
        if (has_ended_) return {};
        memory_.reset();
        for (std::size_t c = 0; c < values_.size(); ++c)
            values_[c] = read_value(*rows_, static_cast<int>(c), table_->columns[c].type.id, memory_);
        return values_;
    }

private:
    std::shared_ptr<table const> table_;
    std::optional<statement> rows_;
    bool has_ended_ = false;
    std::vector<nullable_datum> values_;
    arena memory_;
};

struct declared_column {
    std::string name, type;
    bool is_not_null = false, has_default = false, is_virtual = false, is_generated = false;
    std::int64_t place_in_key = 0;  ///< It counts from 1, and is zero outside the primary key.
};

std::vector<declared_column> declared_columns(connection const& snapshot, std::string const& table_name) {
    std::vector<declared_column> columns;
    for (statement row(snapshot, "PRAGMA main.table_xinfo(" + quoted_identifier(table_name) + ")"); row.step();) {
        columns.push_back({std::string(row.bytes(1)), std::string(row.bytes(2)), row.integer(3) != 0,
                           row.class_of(4) != storage_class::null, row.integer(6) == 2, row.integer(6) != 0,
                           row.integer(5)});
    }
    return columns;
}

/// Finds the primary key and the columns that cannot be NULL. SQLite does not enforce all that it lets users declare.
void carry_constraints(table& result, std::vector<declared_column> const& columns,
                       std::vector<column_survey> const& surveys, std::size_t longest_key_bytes) {
    std::map<std::int64_t, std::size_t> key;
    bool is_key_valid = true;
    for (std::size_t c = 0; c < columns.size(); ++c) {
        if (columns[c].is_not_null && !surveys[c].has_nulls()) result.not_null.push_back(c);
        if (columns[c].place_in_key == 0) continue;
        key[columns[c].place_in_key] = c;
        is_key_valid = is_key_valid && !surveys[c].has_nulls() && !surveys[c].may_merge_values() &&
                       !lacks_btree_order(surveys[c].type());
    }
    if (!is_key_valid) {
        result.notes.emplace_back("the primary key is left out, because it has NULLs, JSON or values of several kinds");
        return;
    }
    // SQLite has no such limits. These suit the indexes of PostgreSQL too, which may be the import's destination.
    if (key.size() > 32 || longest_key_bytes > 2000) {
        result.notes.emplace_back("the primary key is left out, because it has more than 2000 bytes or 32 columns");
        return;
    }
    for (auto const& [place, column] : key) result.primary_key.push_back(column);
}

/// Returns whether SQL has this word. A string or a name may be mistaken for it, which costs only a needless note.
bool has_sql_word(std::string const& sql, std::string_view word) {
    auto const is_letter = [&](std::size_t at) {
        return at < sql.size() && ((sql[at] >= 'a' && sql[at] <= 'z') || sql[at] == '_');
    };
    for (std::size_t at = sql.find(word); at != sql.npos; at = sql.find(word, at + 1)) {
        if (!is_letter(at - 1) && !is_letter(at + word.size())) return true;
    }
    return false;
}

}  // namespace

std::unique_ptr<table_reader> open_table(std::shared_ptr<table const> source) {
    return std::make_unique<sqlite_table_reader>(std::move(source));
}

database::database(input_file const& input, progress_callback progress)
    : snapshot_(std::make_shared<connection>(input, progress)) {
    std::set<std::string> virtual_tables;
    for (statement row(*snapshot_, "SELECT type, name, tbl_name, sql, rootpage FROM sqlite_master"); row.step();) {
        schema_entry entry{std::string(row.bytes(0)), std::string(row.bytes(1)), std::string(row.bytes(2)),
                           ascii_lowered(row.bytes(3))};
        if (entry.name.starts_with("sqlite_")) continue;
        if (entry.type == "table" && row.integer(4) == 0) {
            entry.type = "virtual table";
            virtual_tables.insert(entry.name);
        }
        schema_.push_back(std::move(entry));
    }
    // These tables hold the indexes of full-text search. Its texts are in NAME_content, which is imported.
    std::set<std::string> const index_suffixes{"_data",   "_idx",  "_docsize", "_config", "_segments",
                                               "_segdir", "_stat", "_node",    "_parent", "_rowid"};
    for (schema_entry const& entry : schema_) {
        std::size_t const suffix = std::min(entry.name.rfind('_'), entry.name.size());
        bool const is_internal =
            virtual_tables.contains(entry.name.substr(0, suffix)) && index_suffixes.contains(entry.name.substr(suffix));
        if (entry.type == "table" && !is_internal) table_names_.push_back(entry.name);
    }
}

table database::survey(std::string const& name, unpacking_limit& limit, progress_callback progress) const {
    table result;
    result.snapshot = snapshot_;
    std::vector<declared_column> columns;
    std::vector<column_survey> surveys;
    for (declared_column& column : declared_columns(*snapshot_, name)) {
        if (column.is_virtual) {
            // Reading it would run an expression from the file.
            result.notes.push_back("column " + in_quotes(column.name) +
                                   " is left out, because it is computed and not stored");
            continue;
        }
        result.select += (columns.empty() ? "SELECT " : ", ") + quoted_identifier(column.name);
        surveys.emplace_back(column.type);
        columns.push_back(std::move(column));
    }
    if (columns.empty())
        refuse_input("the SQLite database is damaged: the table " + in_quotes(name) + " has no columns");
    result.select += " FROM main." + quoted_identifier(name) + " NOT INDEXED";
    arena memory;
    std::size_t unreported_bytes = 0, longest_key_bytes = 0;
    for (statement row(*snapshot_, result.select); row.step(); ++result.row_count) {
        memory.reset();
        std::size_t key_bytes = 0;
        for (std::size_t c = 0; c < columns.size(); ++c) {
            std::size_t const size = surveys[c].add(row, static_cast<int>(c), memory);
            limit.count(size);
            unreported_bytes += size + 8;
            if (columns[c].place_in_key != 0) key_bytes += size;
        }
        longest_key_bytes = std::max(longest_key_bytes, key_bytes);
        if (unreported_bytes < (1U << 20)) continue;
        unreported_bytes = 0;
        progress(-1);
    }
    for (std::size_t c = 0; c < columns.size(); ++c) {
        result.columns.push_back({printable(columns[c].name), {surveys[c].type()}});
        if (std::string const explanation = surveys[c].explanation(); !explanation.empty())
            result.notes.push_back("column " + in_quotes(columns[c].name) + " " + explanation);
    }
    carry_constraints(result, columns, surveys, longest_key_bytes);
    return result;
}

std::vector<std::string> database::omissions(std::vector<std::string> const& tables) const {
    std::set<std::string> const chosen(tables.begin(), tables.end());
    std::map<std::string, std::vector<std::string>> names;
    for (schema_entry const& entry : schema_) {
        bool const is_chosen = chosen.contains(entry.table);
        if (entry.type != "table") {
            if (is_chosen || tables.size() == table_names_.size())
                names[entry.type == "index" ? "the indexes" : "the " + entry.type + "s"].push_back(entry.name);
            continue;
        }
        if (!is_chosen) continue;
        auto const columns = declared_columns(*snapshot_, entry.name);
        auto const is_key = [](declared_column const& column) { return column.place_in_key != 0; };
        bool const numbers_rows = std::ranges::count_if(columns, is_key) == 1 && !has_sql_word(entry.sql, "rowid") &&
                                  ascii_lowered(std::ranges::find_if(columns, is_key)->type) == "integer";
        for (auto const& [is_present, what] :
             {std::pair{numbers_rows, "the automatic numbering of"},
              {std::ranges::any_of(columns, &declared_column::has_default), "the defaults of"},
              {std::ranges::any_of(columns, &declared_column::is_generated), "the expressions of generated columns of"},
              {has_sql_word(entry.sql, "references"), "the foreign keys of"},
              {has_sql_word(entry.sql, "unique"), "the UNIQUE constraints of"},
              {has_sql_word(entry.sql, "check"), "the CHECK constraints of"},
              {has_sql_word(entry.sql, "collate"), "the collations of"}}) {
            if (is_present) names[what].push_back(entry.name);
        }
    }
    std::vector<std::string> notes;
    if (snapshot_->may_lack_wal())
        notes.emplace_back(
            "the database uses a WAL; if a -wal file was beside it, import the original to get the rows in that file");
    for (auto const& [what, list] : names)
        notes.push_back("not imported from the database: " + what + " " + quoted_list(list));
    return notes;
}

}  // namespace phantomdb::formats::sqlite
