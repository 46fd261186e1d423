/// @file Defines the statements that stand for `phantom.find`, `insert`, `update` and `delete`.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/functions/documents/change.hpp>
#include <phantomdb/functions/documents/filter.hpp>
#include <phantomdb/functions/documents/positional.hpp>
#include <phantomdb/functions/documents/projection.hpp>
#include <phantomdb/schema/key_path.hpp>
#include <phantomdb/sql/documents/selection.hpp>
#include <phantomdb/value/json.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

class request_translation {
public:
    request_translation(document_request const& request, std::span<nullable_datum const> parameters)
        : request_(request), parameters_(parameters), rows_(request) {}

    std::string run(collection_finder const& find_collection) {
        if (request_.what == verb::insert) return insert("phantom.required(given.filter)") + " RETURNING c._id";
        if (parameters_.empty() && request_.depends_on_parameters()) {
            rows_.add_condition("false");
        } else if (request_.what == verb::aggregate) {
            require_known(document_request::filter, "the steps");
            return translate_steps(request_, *argument(document_request::filter), find_collection);
        } else {
            read_arguments();
        }
        if (request_.what == verb::aggregate) return rows_.select(shown("c") + " AS doc");
        if (request_.what == verb::find) return rows_.select("c._id, " + shown("c") + " AS doc");
        if (request_.what == verb::update) return upserts_ ? upsert() : update();
        return "DELETE FROM " + request_.table_name + " c" + targets(" USING ", " FOR UPDATE") +
               returning(give_.empty() ? "" : "c");
    }

private:
    using verb = document_request::verb;
    using source = document_request::argument::source;

    void require_known(document_request::place place, char const* what) const {
        if (request_.arguments[place].from == source::computed)
            throw error(errc::feature_not_supported, std::string(what) + " must be a constant or a parameter");
    }

    /// Nothing where it is left out, or known only when the statement runs.
    std::optional<given_json> argument(document_request::place place) {
        static constexpr std::string_view names[] = {"given.filter", "given.change", "given.options"};
        auto const& given = request_.arguments[place];
        if (given.from == source::absent || given.from == source::computed) return std::nullopt;
        bool const is_parameter = given.from == source::parameter;
        if (given.from == source::null || (is_parameter && parameters_[given.parameter].null)) {
            if (place == document_request::options) return std::nullopt;
            throw error(errc::null_value_not_allowed, "a filter, change or document cannot be NULL");
        }
        std::string_view bytes = is_parameter ? parameters_[given.parameter].value.t : std::string_view(given.constant);
        if (given.is_text) bytes = parsed_[place] = parse_document(bytes);
        return given_json{document_view(bytes), !is_parameter && request_.inlines_constants ? "" : names[place]};
    }

    void read_arguments() {
        if (auto const filter = argument(document_request::filter)) rows_.add_filter(*filter);
        if (request_.arguments[document_request::filter].from == source::computed)
            rows_.add_condition("phantom.matches(" + std::string(rows_.document()) +
                                ", phantom.required(given.filter))");
        auto const change = argument(document_request::change);
        if (change) documents::check_change(change->value);
        read_options();
        if (change) documents::check_array_filter_names(array_filters_, change->value);
        change_reads_filter_ = !change || documents::has_matched_position(change->value);
    }

    void read_options() {
        require_known(document_request::options, "the options");
        auto const options = argument(document_request::options);
        if (!options || options->value.is_null()) return;
        if (!options->value.is_object()) documents::refuse("options must be an object");
        for (std::size_t i = 0; i < options->value.size(); ++i) {
            if (!options->value.member(i).is_null()) read_option((*options)[i]);
        }
    }

    void read_option(given_json const& option) {
        bool const finds = request_.what == verb::find, updates = request_.what == verb::update;
        if (option.name == "sort") return rows_.set_sort(option.value);
        if (option.name == "skip" && finds) return rows_.set_skip(option);
        if (option.name == "limit") {
            rows_.set_limit(option.value);
            wants_none_ = documents::whole_number(option.value) == 0;
            if (rows_.fixes_id && !wants_none_) rows_.limit.clear();
        } else if (option.name == "fields") {
            documents::check_projection(option.value);
            fields_ = option.sql();
        } else if (option.name == "give" && !finds) {
            if (option.value.is_string()) give_ = option.value.as_string();
            if (give_ != "before" && (give_ != "after" || !updates))
                documents::refuse("give needs \"before\", or in an update \"after\"");
        } else if (option.name == "upsert" && updates) {
            if (!option.value.is_boolean()) documents::refuse("upsert needs true or false");
            upserts_ = option.value.as_boolean();
        } else if (option.name == "arrayFilters" && updates) {
            documents::check_array_filters(option.value);
            array_filters_ = option.value;
            array_filters_sql_ = option.sql();
        } else {
            documents::refuse(
                "unknown option \"" + std::string(option.name) + "\"",
                std::string("The options are sort, limit, fields") + (finds     ? " and skip."
                                                                      : updates ? ", give, upsert and arrayFilters."
                                                                                : " and give."));
        }
    }

    /// The document of the row with this alias, as the caller gets it; NULL without an alias.
    std::string shown(std::string const& row) const {
        if (row.empty()) return "NULL::pg_catalog.jsonb";
        std::string whole = "phantom.with_id(" + row + ".doc, c._id)";
        return fields_.empty() ? whole : "phantom.projected(" + whole + ", " + fields_ + ")";
    }
    std::string returning(std::string const& row) const { return " RETURNING c._id, " + shown(row) + " AS doc"; }

    /// Rows are locked below the limit, so that clients that compete for one document each get another.
    std::string targets(char const* joining, char const* lock, bool reads_old = false) const {
        if (rows_.limit.empty() && rows_.order.empty() && !reads_old) return rows_.where;
        return joining + ("(" + rows_.select(reads_old ? "c._id, c.doc" : "c._id")) + lock + ") o WHERE c._id = o._id";
    }

    /// Returns an expression that applies the change to a document.
    std::string changed(char const* document, bool inserts) const {
        char const* const filter = change_reads_filter_ ? "phantom.required(given.repeatable_filter)" : "'null'";
        return std::string("phantom.updated(") + document + ", phantom.required(given.change), " + filter + ", " +
               array_filters_sql_ + ", pg_catalog.statement_timestamp(), " + (inserts ? "true)" : "false)");
    }

    std::string update() const {
        bool const reads_old = give_ == "before";
        return "UPDATE " + request_.table_name + " c SET doc = phantom.without_id(" +
               changed("phantom.with_id(coalesce(c.doc, '{}'), c._id)", false) + ")" +
               targets(" FROM ", " FOR NO KEY UPDATE", reads_old) +
               returning(reads_old       ? "o"
                         : give_.empty() ? ""
                                         : "c") +
               ", false AS inserted";
    }

    std::string insert(std::string const& json) const {
        auto const& column = request_.table->columns[static_cast<std::size_t>(request_.table->find_column("_id"))];
        std::string const head = "INSERT INTO " + request_.table_name + " AS c ";
        std::string const tail = "phantom.without_id(d) FROM phantom.new_documents(" + json;
        if (column.generated == schema::generation::always_as_identity ||
            column.generated == schema::generation::always_stored)
            return head + "(doc) SELECT " + tail + ", false) d";
        std::string fresh = column.default_expression;
        if (fresh.empty()) fresh = request_.id_type == type_id::int8 ? "NULL" : "pg_catalog.uuidv7()";
        return head + "(_id, doc) SELECT coalesce(" + rows_.as_id("d -> '_id'") + ", (" + fresh +
               ")::" + std::string(facts(request_.id_type).name) + "), " + tail + ", true) d";
    }

    /// DO UPDATE is reached only for a document that the update did not change. If another client wrote that document first, the
    /// statement restarts and the update finds it. Otherwise the upsert fails: functions/documents/upsert_mismatch.hpp.
    std::string upsert() {
        if (wants_none_) documents::refuse("an upsert cannot have the limit 0");
        schema::index_descriptor const& index = arbiter();
        std::string keys;
        for (auto const& key : index.keys)
            keys += (keys.empty() ? "(" : ", (") + (key.column < 0 ? key.expression : "_id") + ")";
        rows_.limit.clear();
        return "WITH updated AS (" + update() + "), inserted AS (" +
               insert("CASE WHEN NOT EXISTS (TABLE updated) THEN " + changed("phantom.equalities(given.filter)", true) +
                      " END") +
               " ON CONFLICT (" + keys + ") DO UPDATE SET doc = phantom.refuse_upsert(" + quote_text(index.name) + ")" +
               returning(give_ == "after" ? "c" : "") +
               ", true AS inserted) SELECT; TABLE updated UNION ALL TABLE inserted";
    }

    static bool has_expression(document_view filter) {
        for (std::string_view const connective : {"$and", "$or", "$nor"}) {
            document_view const parts = filter.find(connective).value_or(document_view());
            for (std::size_t i = 0; i < parts.size(); ++i) {
                if (has_expression(parts.element(i))) return true;
            }
        }
        return filter.find("$expr").has_value();
    }

    /// A unique index whose keys the filter fixes.
    schema::index_descriptor const& arbiter() {
        require_known(document_request::filter, "the filter of an upsert");
        schema::table_descriptor const& table = *request_.table;
        document_view const filter = argument(document_request::filter)->value;
        if (has_expression(filter)) documents::refuse("$expr is not supported in the filter of an upsert");
        std::string const equalities = documents::equalities_of(filter);
        auto const is_fixed = [&](schema::index_key const& key) {
            bool const is_id = key.column == table.find_column("_id");
            if (!is_id && schema::path_of(key).document != table.find_column("doc")) return false;
            auto const fixed =
                documents::value_at(document_view(equalities), is_id ? "_id" : schema::path_of(key).path);
            return fixed && !fixed->is_null() && !fixed->is_array();
        };
        for (auto const& index : table.indexes) {
            if (index.unique && !index.is_partial() && std::ranges::all_of(index.keys, is_fixed)) return index;
        }
        throw error(errc::invalid_column_reference,
                    "the filter of an upsert must fix _id or the paths of a unique index")
            .with_detail("Otherwise two clients could each insert a document.")
            .with_hint("CREATE UNIQUE INDEX ON " + request_.table_name +
                       " (phantom.path(doc, 'name')) makes a path unique.");
    }

    document_request const& request_;
    std::span<nullable_datum const> parameters_;
    document_selection rows_;
    std::array<std::string, 3> parsed_;
    std::string fields_, array_filters_sql_ = "'null'";
    document_view array_filters_;
    std::string_view give_;
    bool upserts_ = false, wants_none_ = false, change_reads_filter_ = false;
};

}  // namespace

void document_request::read_arguments(query::query_view const& q) {
    if (what == verb::insert) return;  // has one shape
    for (argument& given : arguments) {
        if (given.expression == query::none) continue;
        query::expression const& e = q.expressions[given.expression];
        given.is_text = e.type.id != type_id::jsonb;
        given.from = argument::source::computed;
        if (e.kind == query::expression_kind::parameter) {
            given.from = argument::source::parameter;
            given.parameter = static_cast<std::size_t>(e.detail);
        } else if (e.kind == query::expression_kind::literal) {
            given.from = q.literals[e.detail].null ? argument::source::null : argument::source::constant;
            given.constant = q.name(q.literals[e.detail].characters);
        }
    }
}

bool document_request::depends_on_parameters() const {
    return std::ranges::count(arguments, argument::source::parameter, &argument::from) > 0;
}

std::string document_request::translate(std::span<nullable_datum const> parameters) const {
    return request_translation(*this, parameters).run({});
}

std::string translate_for_binding(document_request const& request, std::span<nullable_datum const> parameters,
                                  collection_finder const& find_collection) {
    if (request.what != document_request::verb::aggregate) return request.text;
    return request_translation(request, parameters).run(find_collection);
}

}  // namespace phantomdb::sql
