/// @file Runs COPY FROM: it reads the client's data, and explains the errors in it.
#pragma once

#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/sql/copy/advice.hpp>
#include <phantomdb/sql/copy/binary.hpp>
#include <phantomdb/sql/copy/parsed_lines.hpp>
#include <phantomdb/sql/copy/statement.hpp>
#include <phantomdb/sql/copy/target.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/session/maintenance_work.hpp>
#include <phantomdb/sql/session/temporary_writes.hpp>
#include <phantomdb/sql/session/worker_quotas.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::copying {

namespace {

/// As much of the data as an error shows.
std::string excerpt_of(std::string_view text) {
    constexpr std::size_t most = 100;
    if (text.size() <= most) return "\"" + std::string(text) + "\"";
    std::size_t end = most;
    while (end > 0 && (text[end] & 0xc0) == 0x80) --end;  // whole characters
    return "\"" + std::string(text.substr(0, end)) + "...\"";
}

/// Of a line that is not UTF-8. Whatever else is wrong with it, this comes first: the line cannot be sent in a message.
error invalid_text(std::string_view line) {
    std::size_t const zeros = static_cast<std::size_t>(std::count(line.begin(), line.end(), '\0'));
    try {
        check_utf8(line);
    } catch (error& invalid) {
        if (zeros == 0 || zeros * 3 > line.size()) {
            invalid.hint = std::string("The file is not in UTF-8: add the encoding it is in, for instance ENCODING '") +
                           (zeros > 0 ? "UTF-16LE" : "WIN1252") + "'.";
        }
        return invalid;
    }
    return {errc::character_not_in_repertoire, "invalid text"};
}

/// One COPY FROM: bytes of the client to rows of the table.
class copy_import {
public:
    copy_import(session_core& session, schema::table_descriptor const& table, copy_request const& request,
                text_decoder decoder, copy_target& target)
        : session_(session),
          table_(table),
          request_(request),
          decoder_(std::move(decoder)),
          target_(target),
          reader_(request),
          advice_(request),
          splitter_(request),
          collected_(request),
          parsed_(request) {
        if (target.allows_parsing_ahead() && parsed_lines::can_parse(request)) workers_ = maintenance_workers(session);
    }

    /// Rows that were added.
    std::uint64_t run(result_sink& from, work_report& report) {
        try {
            std::string piece;
            for (bool more = true; more;) {
                session_.cancel.check();
                reader_.expect_line();
                more = from.copy_in(piece);
                std::size_t const bytes = more ? piece.size() : 0;
                take_input(std::move(piece), more);
                report.copied(bytes, count_, excluded_);
            }
        } catch (error& wrong) {
            explain(wrong);
            throw;
        }
        for (notice const& doubt : advice_.doubts(reader_))
            session_.note(doubt.level, doubt.code, doubt.message, doubt.detail, doubt.hint);
        return count_;
    }

private:
    void take_input(std::string piece, bool has_more) {
        try {
            reader_.feed(has_more ? decoder_.decode(std::move(piece)) : decoder_.finish());
            if (!has_more) reader_.end();
            while (!parses_ahead() && reader_.next(fields_)) take_line();
            while (parses_ahead() && reader_.next_line()) {
                collected_.add(reader_.line_text().value_or(""), reader_.line());
                if (collected_.is_full()) turn_over();
            }
        } catch (error const&) {
            // If the reader has failed, an earlier line may have an error too.
            if (!replayed_) insert_all();
            throw;
        }
        if (!has_more) insert_all();
    }

    /// A short COPY does not wake workers, and inserts each row as it arrives.
    bool parses_ahead() const {
        std::uint64_t const least_rows = session_.settings.active().forces_workers ? 1 : 10'000;
        return workers_.pool != nullptr && count_ >= least_rows;
    }

    /// Inserts the parsed lines while workers parse the collected ones.
    void turn_over() {
        collected_.parse(workers_, session_.settings.active().formats, [&] { insert_parsed(); });
        std::swap(collected_, parsed_);
        collected_.clear();
    }
    void insert_all() {
        if (collected_.size() != 0) turn_over();
        insert_parsed();
    }
    void insert_parsed() {
        for (std::size_t i = 0; i < parsed_.size(); ++i) {
            replayed_ = i;
            if (auto const cells = parsed_.values(i); !cells.empty()) {
                ++(target_.add(cells) ? count_ : excluded_);
            } else {
                splitter_.split(parsed_.text(i), fields_);
                take_line();
            }
        }
        replayed_.reset();
        parsed_.clear();
    }

    /// These two describe the line that is being read or inserted.
    std::size_t line_number() const { return replayed_ ? parsed_.number(*replayed_) : reader_.line(); }
    std::optional<std::string_view> line_text() const {
        return replayed_ ? parsed_.text(*replayed_) : reader_.line_text();
    }

    void take_line() {
        drop_end_delimiter();
        if (std::exchange(header_, false)) return advice_.see_header(*reader_.line_text(), fields_);
        if (std::exchange(is_first_row_, false)) advice_.see_first_row(reader_.line(), fields_);
        if (fields_.size() == 1 && request_.columns.empty() && fields_[0].text.empty()) fields_.clear();
        if (fields_.size() > request_.columns.size())
            throw error(errc::bad_copy_file_format, "extra data after last expected column");
        if (target_.add(fields_, column_)) ++count_;
        else ++excluded_;
        advice_.see_row(fields_);
    }

    /// Some programs write a delimiter behind the last field, too. Their headers tell.
    void drop_end_delimiter() {
        if (fields_.size() != request_.columns.size() + 1 || !fields_.back().text.empty()) return;
        if (header_) delimiter_ends_lines_ = true;
        if (delimiter_ends_lines_) fields_.pop_back();
    }

    /// Adds where it happened, and what might help.
    void explain(error& wrong) const {
        if (!wrong.context.empty()) return;
        std::string_view const line = line_text().value_or("");
        if (wrong.code.view().starts_with("22") && find_invalid_utf8(line) != line.npos) {
            wrong = invalid_text(line);
            if (!decoder_.passes_utf8()) wrong.hint.clear();
            wrong.context = place();
            return;
        }
        std::optional<copy_advice::value> about;
        if (copy_field const* const field = field_at_fault()) about = {column_, field->text};
        if (wrong.hint.empty() && !line.empty()) wrong.hint = advice_.hint(wrong, line_number(), line, about);
        wrong.context = place() + row_part();
    }

    std::string place() const { return "COPY " + table_.name + ", line " + std::to_string(line_number()); }

    copy_field const* field_at_fault() const {
        for (std::size_t i = 0; !column_.empty() && i < fields_.size(); ++i) {
            if (request_.columns[i].name == column_) return &fields_[i];
        }
        return nullptr;
    }

    std::string row_part() const {
        if (!line_text()) return {};
        copy_field const* const field = field_at_fault();
        if (field == nullptr) return ": " + excerpt_of(*line_text());
        return ", column " + std::string(column_) + ": " + (field->null ? "null input" : excerpt_of(field->text));
    }

    session_core& session_;
    schema::table_descriptor const& table_;
    copy_request const& request_;
    text_decoder decoder_;
    copy_target& target_;
    copy_reader reader_;
    copy_advice advice_;
    env::worker_quota workers_;
    field_splitter splitter_;
    parsed_lines collected_, parsed_;
    std::optional<std::size_t> replayed_;  // This line of `parsed_` is being inserted.
    std::vector<copy_field> fields_;
    std::string_view column_;
    std::uint64_t count_ = 0, excluded_ = 0;
    bool header_ = request_.header, delimiter_ends_lines_ = false, is_first_row_ = true;
};

/// The same as `copy_import` for the binary form.
std::uint64_t import_binary_copy(session_context& session, std::string const& table, std::size_t columns,
                                 copy_target& target, result_sink& from, work_report& report) {
    binary_copy_reader reader(columns);
    std::vector<copy_field> fields;
    std::string piece;
    std::string_view column;
    std::uint64_t line = 1, count = 0;
    try {
        for (bool more = true; more;) {
            session.cancel.check();
            more = from.copy_in(piece);
            if (more) reader.feed(piece);
            else reader.end();
            for (; reader.next(fields); ++line) {
                if (target.add(fields, column)) ++count;
            }
            report.copied(more ? piece.size() : 0, count, line - 1 - count);
        }
    } catch (error& wrong) {
        if (wrong.context.empty() && reader.is_past_header())
            wrong.context = "COPY " + table + ", line " + std::to_string(line) +
                            (column.empty() ? "" : ", column " + std::string(column));
        throw;
    }
    return count;
}

}  // namespace

std::string run_copy_in(session_core& session, prepared_statement const& prepared, result_sink& sink) {
    ast node = prepared.node();
    if (session.modes.read_only) {
        auto const name = ddl::name_of(node["relation"]);
        auto const relation = session.names().find(name.schema, name.name);
        if (!relation || !temporary_writes::are_allowed(session, relation->id))
            throw session.refuse_writing("cannot execute COPY FROM in a read-only transaction");
    }
    temporary_writes const permit(session);
    auto table =
        ddl::lock_table(session, ddl::name_of(node["relation"]), prepared.text(), &session_context::lock_for_writing);
    // COPY cannot restart, so it locks all partitions before it reads any input.
    while (table->is_partitioned()) {
        auto const partitions = schema::partitions_of(session.catalog(), *table);
        for (auto const& partition : partitions) session.lock_for_writing(partition->id);
        if (!session.catch_up_with_definitions(partitions)) break;
    }
    schema::refuse_materialized(*table, "copy to");
    std::vector<std::int16_t> const ordinals = copied_columns(*table, node.list("attlist"));
    relation_use use;
    use.relation = table->id;
    use.rights = schema::rights::insert;
    use.inserted = ordinals;
    require_use(session.catalog(), session.role, use);
    if (obeys_policies(session.catalog(), session.role, *table)) {
        if (!session.settings.active().row_security)
            throw affected_by_policies(session.catalog(), session.role, *table);
        throw error(errc::feature_not_supported, "COPY FROM not supported with row-level security")
            .with_hint("Use INSERT statements instead.");
    }
    std::vector<result_column> columns;
    for (std::int16_t ordinal : ordinals) {
        auto const& column = table->columns[static_cast<std::size_t>(ordinal)];
        columns.push_back({column.name, column.type, table->id, static_cast<std::int16_t>(ordinal + 1)});
    }
    copy_request const request = request_of(node, std::move(columns));
    text_decoder decoder = decoder_of(node, session);
    session.current.statement_ran = true;
    std::optional<copy_condition> condition;
    if (node["whereClause"]) condition.emplace(session, prepared, *table, ordinals);
    bool const is_binary = request.format == copy_request::layout::binary;
    sink.begin_copy_in(request);

    copy_target target(session, table, ordinals, is_binary, condition ? &*condition : nullptr);
    target.set_use(use);
    work_report report(session, maintenance_work::kind::copy_from, table->id);
    std::uint64_t const count =
        is_binary ? import_binary_copy(session, table->name, ordinals.size(), target, sink, report)
                  : copy_import(session, *table, request, std::move(decoder), target).run(sink, report);
    target.finish();
    return "COPY " + std::to_string(count - target.left_out());
}

}  // namespace phantomdb::sql::copying
