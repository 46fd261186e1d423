/// @file Runs COPY TO.
#pragma once

#include <phantomdb/sql/copy/binary.hpp>
#include <phantomdb/sql/copy/format.hpp>
#include <phantomdb/sql/copy/statement.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/maintenance_work.hpp>

#include <utility>

namespace phantomdb::sql::copying {

namespace {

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

}  // namespace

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

}  // namespace phantomdb::sql::copying
