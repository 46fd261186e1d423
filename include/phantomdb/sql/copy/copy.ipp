#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/instance/settings.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/sql/copy/advice.hpp>
#include <phantomdb/sql/copy/binary.hpp>
#include <phantomdb/sql/copy/condition.hpp>
#include <phantomdb/sql/copy/format.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/maintenance_work.hpp>
#include <phantomdb/sql/session/temporary_writes.hpp>
#include <phantomdb/table/lock_batches.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>
#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/recoding.hpp>
#include <phantomdb/value/text_decoder.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <set>
#include <utility>

namespace phantomdb::sql {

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

/// The request of a COPY statement; the columns are known already.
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

/// The ENCODING that is asked for.
std::optional<std::string> encoding_option(ast node) {
    std::optional<std::string> name;
    for (ast option : node.list("options")) {
        if (option.text("defname") == "encoding") name = option_text(option);
    }
    return name;
}

/// What the file is written in: the option, or else what the client writes.
text_encoding const* encoding_of(ast node, session_core& session) {
    auto const name = encoding_option(node);
    if (!name) return session.settings.active().client_encoding.conversion;
    auto const found = find_encoding(*name);
    if (found) return found->conversion;
    throw error(errc::invalid_parameter_value, "argument to option \"encoding\" must be a valid encoding name");
}

/// The same for a file that is read, which may be in UTF-16, too.
text_decoder decoder_of(ast node, session_core& session) {
    auto const utf16 = find_utf16(encoding_option(node).value_or(""));
    return utf16 ? text_decoder(*utf16) : text_decoder(encoding_of(node, session));
}

/// The columns that COPY of a table means: those it names, or all that can be given a value. 42P10 for a generated one.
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

// ---- out ----

class copy_out_sink final : public result_sink {
public:
    copy_out_sink(session_core& session, ast node, result_sink& real, schema::object_id table)
        : session_(session), node_(node), real_(real), report_(session, maintenance_work::kind::copy_to, table) {}

    void begin_rows(std::vector<result_column> const& columns) override {
        request_ = request_of(node_, columns);
        encoding_ = encoding_of(node_, session_);
        real_.begin_copy_out(request_);
        if (is_binary()) {
            line_ = binary_copy_header;  // clients expect it in one piece with the first row
            return;
        }
        writer_.emplace(request_, session_.settings.active().formats);
        if (!request_.header) return;
        writer_->append_header(line_);
        send();
    }
    /// A piece is a row: clients that take a COPY apart row by row rely on it.
    bool rows(row_block const& block) override {
        auto const& active = session_.settings.active();
        for (std::size_t i = 0; i < block.rows; ++i) {
            if (!is_binary()) writer_->append_row(line_, block, i);
            else
                append_binary_copy_row(line_, request_.columns, block, i, active.formats,
                                       active.client_encoding.conversion);
            ++count;
            send();
        }
        report_.copied(std::exchange(unreported_bytes_, 0), count, 0);
        return true;
    }
    void finish() {
        if (!is_binary()) return;
        line_ += binary_copy_trailer;
        send();
    }

    std::uint64_t count = 0;

private:
    bool is_binary() const { return request_.format == copy_request::layout::binary; }

    void send() {
        if (encoding_ != nullptr && !is_binary()) line_ = encoding_->encode(line_);
        real_.copy_out(line_);
        unreported_bytes_ += line_.size();
        line_.clear();
    }

    session_core& session_;
    ast node_;
    result_sink& real_;
    work_report report_;
    std::uint64_t unreported_bytes_ = 0;
    copy_request request_;
    text_encoding const* encoding_ = nullptr;
    std::optional<copy_writer> writer_;
    std::string line_;
};

std::string run_copy_out(session_core& session, prepared_statement const& prepared, result_sink& sink) {
    ast node = prepared.node();
    std::shared_ptr<prepared_statement const> source;
    schema::object_id source_table = 0;
    if (node["query"]) {
        source = inner_statement(prepared, node["query"]);
        if (!source->node().is("SelectStmt") && source->node().list("returningList").empty())
            throw error(errc::feature_not_supported, "COPY query must have a RETURNING clause");
    } else {
        auto name = ddl::name_of(node["relation"]);
        auto const found = ddl::find(session, name);
        if (found && found->type == schema::relation_type::view) {
            throw error(errc::wrong_object_type, "cannot copy from view \"" + name.name + "\"")
                .with_hint("Try the COPY (SELECT ...) TO variant.");
        } else if (!found) {
            throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist");
        }
        if (found->type != schema::relation_type::table) {
            bool const sequence = found->type == schema::relation_type::sequence;
            throw error(errc::wrong_object_type, std::string("cannot copy from ") +
                                                     (sequence ? "sequence" : "non-table relation") + " \"" +
                                                     name.name + "\"");
        }
        auto const table = session.catalog().table(found->id);
        if (table->is_partitioned()) {
            throw error(errc::wrong_object_type, "cannot copy from partitioned table \"" + name.name + "\"")
                .with_hint("Try the COPY (SELECT ...) TO variant.");
        }
        std::string list;
        for (std::int16_t ordinal : copied_columns(*table, node.list("attlist")))
            list += (list.empty() ? "" : ", ") + quote_name(table->columns[static_cast<std::size_t>(ordinal)].name);
        std::string from = (name.schema.empty() ? "" : quote_name(name.schema) + ".") + quote_name(name.name);
        auto made = std::make_shared<prepared_statement>();
        made->script = parse("SELECT " + list + " FROM ONLY " + from);
        made->parsed = made->script.statements().front();
        source = std::move(made);
        source_table = table->id;
    }
    copy_out_sink out(session, node, sink, source_table);
    run_query(session, *source, {}, out);
    out.finish();
    return "COPY " + std::to_string(out.count);
}

// ---- in ----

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
        if (condition_ != nullptr && !meets_condition()) return false;
        if (!insert_) {
            writer_.insert(*layout_, {values_.data(), nulls_.data()});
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

    /// Names the columns that the statement inserts, which errors may show. `use` is borrowed.
    void set_use(relation_use const& use) { triggers_.set_uses({&use, 1}); }

    /// Rows that triggers did not want.
    std::uint64_t left_out() const { return left_out_; }

    void finish() {
        if (key_locks_) key_locks_->settle();
        key_locks_.reset();
        triggers_.end_query(writer_.turn());
        writer_.finish();
    }

private:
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
    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
    std::shared_ptr<prepared_statement> insert_;
    std::vector<nullable_datum> parameters_;
    arena memory_;
};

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
          advice_(request) {}

    /// Rows that were added.
    std::uint64_t run(result_sink& from, work_report& report) {
        try {
            std::string piece;
            for (bool more = true; more;) {
                session_.cancel.check();
                reader_.expect_line();
                more = from.copy_in(piece);
                std::size_t const bytes = more ? piece.size() : 0;
                reader_.feed(more ? decoder_.decode(std::move(piece)) : decoder_.finish());
                if (!more) reader_.end();
                while (reader_.next(fields_)) take_line();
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
        std::string_view const line = reader_.line_text().value_or("");
        if (wrong.code.view().starts_with("22") && find_invalid_utf8(line) != line.npos) {
            wrong = invalid_text(line);
            if (!decoder_.passes_utf8()) wrong.hint.clear();
            wrong.context = place();
            return;
        }
        std::optional<copy_advice::value> about;
        if (copy_field const* const field = field_at_fault()) about = {column_, field->text};
        if (wrong.hint.empty() && !line.empty()) wrong.hint = advice_.hint(wrong, reader_.line(), line, about);
        wrong.context = place() + row_part();
    }

    std::string place() const { return "COPY " + table_.name + ", line " + std::to_string(reader_.line()); }

    copy_field const* field_at_fault() const {
        for (std::size_t i = 0; !column_.empty() && i < fields_.size(); ++i) {
            if (request_.columns[i].name == column_) return &fields_[i];
        }
        return nullptr;
    }

    std::string row_part() const {
        if (!reader_.line_text()) return {};
        copy_field const* const field = field_at_fault();
        if (field == nullptr) return ": " + excerpt_of(*reader_.line_text());
        return ", column " + std::string(column_) + ": " + (field->null ? "null input" : excerpt_of(field->text));
    }

    session_core& session_;
    schema::table_descriptor const& table_;
    copy_request const& request_;
    text_decoder decoder_;
    copy_target& target_;
    copy_reader reader_;
    copy_advice advice_;
    std::vector<copy_field> fields_;
    std::string_view column_;
    std::uint64_t count_ = 0, excluded_ = 0;
    bool header_ = request_.header, delimiter_ends_lines_ = false, is_first_row_ = true;
};

/// The same as `copy_import` for the binary form.
std::uint64_t import_binary_copy(session_core& session, std::string const& table, std::size_t columns,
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

std::string run_copy_in(session_core& session, prepared_statement const& prepared, result_sink& sink) {
    ast node = prepared.node();
    if (session.read_only) {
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
    session.statement_ran = true;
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

}  // namespace

std::string run_copy(session_core& session, prepared_statement const& prepared, result_sink& sink) {
    ast node = prepared.node();
    if (node.flag("is_program") || !node.text("filename").empty()) {
        throw error(errc::feature_not_supported, "COPY with files of the server is not supported")
            .with_hint("Use STDIN or STDOUT; psql's and phantomsql's \\copy do.");
    }
    return node.flag("is_from") ? run_copy_in(session, prepared, sink) : run_copy_out(session, prepared, sink);
}

}  // namespace phantomdb::sql
