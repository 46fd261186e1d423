/// @file Defines `copy_target`, which inserts the rows of COPY FROM.
#pragma once

#include <phantomdb/sql/copy/condition.hpp>
#include <phantomdb/sql/copy/format.hpp>
#include <phantomdb/sql/define/new_table_writer.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/lock_batches.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>
#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/recoding.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::copying {

/// Puts rows of fields into a table: straight through the writer where the columns given are all there is to a row,
/// by a prepared INSERT where expressions have a say (defaults, checks, generated columns).
class copy_target {
public:
    copy_target(session_core& session, std::shared_ptr<schema::table_descriptor const> table,
                std::vector<std::int16_t> const& columns, bool is_binary, copy_condition* condition)
        : session_(session),
          table_(std::move(table)),
          columns_(condition ? condition->columns() : columns),
          fields_(columns.size()),
          is_binary_(is_binary),
          condition_(condition),
          layout_(table_->is_partitioned() ? session.partitions_of(table_->id)->layout() : session.layouts.of(table_)),
          triggers_(session, {&table_->id, 1}),
          writer_(triggers_.writing()),
          values_(table_->columns.size()),
          nulls_(table_->columns.size(), 1) {
        bool plain = table_->checks.empty() && layout_->table->triggers.empty();
        for (std::size_t i = 0; i < table_->columns.size(); ++i) {
            auto const& column = table_->columns[i];
            bool given = std::find(columns_.begin(), columns_.end(), static_cast<std::int16_t>(i)) != columns_.end();
            if (!given && !column.dropped && !column.default_expression.empty()) plain = false;
        }
        if (!plain) prepare_insert();
        triggers_.begin_rows(*layout_, schema::trigger_event::insert, {});
        if (table_->triggers.empty() && !table_->is_partitioned() &&
            exec::takes_locks_in_batches(*session.transaction()))
            key_locks_.emplace(*session.transaction(), *layout_);
        // Where keys have to be looked up on other nodes, only `key_locks_` does that in batches.
        if (allows_parsing_ahead() && fails_with_its_table() && (!key_locks_ || layout_->is_numbered()))
            new_rows_.emplace(session, *layout_, writer_);
    }

    /// `current_column` says which one a failure is about. False: WHERE leaves the row out.
    bool add(std::vector<copy_field> const& fields, std::string_view& current_column) {
        memory_.reset();
        if (key_locks_) key_locks_->settle_if_many();
        for (std::size_t i = 0; i < fields_; ++i) {
            auto column = static_cast<std::size_t>(columns_[i]);
            current_column = {};
            if (i >= fields.size()) {
                throw error(errc::bad_copy_file_format,
                            "missing data for column \"" + table_->columns[column].name + "\"");
            }
            current_column = table_->columns[column].name;
            nulls_[column] = fields[i].null;
            values_[column] = datum{};
            if (!fields[i].null) values_[column] = read(table_->columns[column].type, fields[i].text);
        }
        current_column = {};
        return insert_row();
    }

    /// Does the same for a row that is parsed already.
    bool add(std::span<nullable_datum const> cells) {
        memory_.reset();
        if (key_locks_) key_locks_->settle_if_many();
        for (std::size_t i = 0; i < fields_; ++i) {
            auto const column = static_cast<std::size_t>(columns_[i]);
            nulls_[column] = cells[i].null ? 1 : 0;
            values_[column] = cells[i].value;
        }
        return insert_row();
    }

    /// Returns whether rows may be parsed ahead. A trigger, a default or a CHECK could change the formats of later rows.
    bool allows_parsing_ahead() const { return !insert_ && condition_ == nullptr; }

    /// Names the columns that the statement inserts, which errors may show. `use` is borrowed.
    void set_use(relation_use const& use) { triggers_.set_uses({&use, 1}); }

    /// Rows that triggers did not want.
    std::uint64_t left_out() const { return left_out_; }

    void finish() {
        if (key_locks_) key_locks_->settle();
        key_locks_.reset();
        if (new_rows_) new_rows_->finish();
        triggers_.end_query(writer_.turn());
        writer_.finish();
    }

private:
    /// Returns whether the table is newer than the transaction and than each of its savepoints.
    bool fails_with_its_table() const {
        auto const& savepoints = session_.current.savepoints;
        return !session_.is_attached() && session_.routines.innermost == nullptr &&
               !session_.committed_catalog().table(table_->id) &&
               (savepoints.empty() || !savepoints.back().catalog->table(table_->id));
    }

    bool insert_row() {
        if (condition_ != nullptr && !meets_condition()) return false;
        if (!insert_) {
            if (new_rows_) new_rows_->insert({values_.data(), nulls_.data()});
            else writer_.insert(*layout_, {values_.data(), nulls_.data()});
            return true;
        }
        for (std::size_t i = 0; i < columns_.size(); ++i) {
            auto column = static_cast<std::size_t>(columns_[i]);
            parameters_[i].null = nulls_[column] != 0;
            parameters_[i].value = values_[column];
        }
        if (!layout_->table->triggers.empty()) {  // for them all rows are one statement
            left_out_ += 1 - pl::insert_values(session_, *compile(session_, *insert_), parameters_, writer_);
            return true;
        }
        struct ignoring_sink final : result_sink {
            void begin_rows(std::vector<result_column> const&) override {}
            bool rows(row_block const&) override { return true; }
        } none;
        run_query(session_, *insert_, parameters_, none);
        return true;
    }

    datum read(sql_type type, std::string_view field) {
        auto const& active = session_.settings.active();
        if (!is_binary_) return parse_text(type, field, memory_, active.formats);
        if (auto const* const encoding = active.client_encoding.conversion)
            field = memory_.copy(recoding::from_client(type.id, field, *encoding, active.formats));
        return parse_binary(type, field, memory_, active.formats);
    }

    bool meets_condition() {
        for (std::size_t i = fields_; i < columns_.size(); ++i) {
            auto const column = static_cast<std::size_t>(columns_[i]);
            value const computed = session_.default_of(*table_, column);
            nullable_datum const cell = computed.get();
            nulls_[column] = cell.null;
            values_[column] = cell.null ? datum{} : kept_in(memory_, computed.type().id, cell.value);
        }
        return condition_->holds({values_.data(), nulls_.data()});
    }

    void prepare_insert() {
        std::string names, parameters;
        insert_ = std::make_shared<prepared_statement>();
        for (std::size_t i = 0; i < columns_.size(); ++i) {
            auto const& column = table_->columns[static_cast<std::size_t>(columns_[i])];
            names += (i ? ", " : "") + quote_name(column.name);
            parameters += (i ? ", $" : "$") + std::to_string(i + 1);
            insert_->given_types.push_back(column.type);
        }
        insert_->infer_parameters = true;
        insert_->script =
            parse("INSERT INTO " + quote_name(table_->schema_name) + "." + quote_name(table_->name) +
                  (names.empty() ? " DEFAULT VALUES"
                                 : " (" + names + ") OVERRIDING SYSTEM VALUE VALUES (" + parameters + ")"));
        insert_->parsed = insert_->script.statements().front();
        parameters_.resize(columns_.size());
    }

    session_core& session_;
    std::shared_ptr<schema::table_descriptor const> table_;
    std::vector<std::int16_t> columns_;
    std::size_t fields_;  ///< so many of `columns_` are in the input
    bool is_binary_;
    copy_condition* condition_;  ///< null: there is no WHERE
    std::shared_ptr<schema::table_layout const> layout_;
    std::uint64_t left_out_ = 0;
    pl::running_statement triggers_;
    exec::table_writer writer_;
    std::optional<exec::deferred_key_locks> key_locks_;
    std::optional<new_table_writer> new_rows_;
    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
    std::shared_ptr<prepared_statement> insert_;
    std::vector<nullable_datum> parameters_;
    arena memory_;
};

}  // namespace phantomdb::sql::copying
