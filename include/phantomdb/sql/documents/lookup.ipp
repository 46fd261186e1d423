/// @file Implements the join of `$lookup`. A subquery fetches the matches of each local document, in one of three ways:
///
/// 1. If `foreignField` is `_id`, it searches the primary key.
/// 2. If a path index begins with `foreignField`, it searches that index.
/// 3. Otherwise one join of all keys of both sides first collects the `_id`s for each local document. It carries no documents beside
///    their keys, because that would copy a document once for each element of its array.
///
/// The other collection appears as an ordinary table in the SQL, so its privileges and policies apply.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/schema/key_path.hpp>
#include <phantomdb/sql/documents/lookup.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

std::string_view lookup_member(document_view members, std::string_view name) {
    documents::maybe_value const value = members.find(name);
    if (!value || !value->is_string() || value->as_string().empty())
        documents::refuse("$lookup needs a string in " + std::string(name));
    return value->as_string();
}

/// `phantom.holds` can fail, so it must not run before a policy. With row security, it therefore cannot search an index.
bool can_search_path(document_request const& collection, std::string_view path) {
    if (!collection.table || collection.table->row_security.is_used()) return false;
    return std::ranges::any_of(collection.table->indexes, [&](schema::index_descriptor const& index) {
        if (index.is_partial() || index.keys.empty()) return false;
        schema::key_path const key = schema::path_of(index.keys.front());
        return key && key.document == collection.table->find_column("doc") && key.path == path;
    });
}

/// Returns a query with the local documents, their position `n`, and the `ids` of their matches.
std::string join_by_keys(document_selection const& local, document_request const& foreign, lookup_step const& step) {
    std::string const numbered =
        "SELECT pg_catalog.row_number() OVER () AS n, c.doc FROM (" + local.select_documents() + ") c";
    std::string const local_keys = "SELECT c.n, k.key, CASE WHEN k.key IS NULL THEN c.doc END AS doc FROM (" +
                                   numbered + ") c, phantom.join_keys(coalesce(c.doc, 'null'), " +
                                   quote_text(step.local_path) + ", true) k (key)";
    std::string const foreign_keys = "SELECT f._id, k.key FROM " + foreign.table_name +
                                     " f, phantom.join_keys(f.doc, " + quote_text(step.foreign_path) +
                                     ", false) k (key)";
    return "SELECT l.n, phantom.first(l.doc) AS doc, pg_catalog.array_agg(f._id) FILTER (WHERE f._id IS NOT NULL) AS "
           "ids FROM (" +
           local_keys + ") l LEFT JOIN (" + foreign_keys + ") f ON f.key = l.key GROUP BY l.n ORDER BY l.n";
}

}  // namespace

lookup_step::lookup_step(document_view members) {
    if (!members.is_object()) documents::refuse("$lookup needs an object with from, localField, foreignField and as");
    for (std::size_t i = 0; i < members.size(); ++i) {
        std::string_view const key = members.key(i);
        if (key == "let") {
            throw error(errc::feature_not_supported, "let is not supported in $lookup")
                .with_hint(
                    "Join by localField and foreignField, which can be combined with a pipeline, or join in SQL.");
        }
        if (key != "from" && key != "as" && key != "localField" && key != "foreignField" && key != "pipeline") {
            documents::refuse("unknown option " + std::string(key) + " of $lookup",
                              "The options are from, localField, foreignField, pipeline and as.");
        }
    }
    from = lookup_member(members, "from");
    as = lookup_member(members, "as");
    documents::check_path(as);
    if (members.find("pipeline") && !members.find("localField") && !members.find("foreignField")) return;
    local_path = lookup_member(members, "localField");
    foreign_path = lookup_member(members, "foreignField");
    documents::check_path(local_path);
    documents::check_path(foreign_path);
}

std::string join_collections(document_selection const& local, document_request const& foreign,
                             lookup_step const& step) {
    std::string rows = "SELECT c.doc, phantom.lookup_keys(c.doc, " + quote_text(step.local_path) + ") AS keys FROM (" +
                       local.select_documents() + ") c";
    std::string condition;
    if (step.foreign_path == "_id") {
        condition = "f._id = ANY (" + document_selection(foreign).as_id("l.keys", true) + ")";
    } else if (can_search_path(foreign, step.foreign_path)) {
        condition = "phantom.holds(f.doc, " + quote_text(step.foreign_path) + ", '$in', l.keys)";
    } else {
        rows = join_by_keys(local, foreign, step);
        condition = "f._id = ANY (l.ids)";
    }
    return "SELECT l.doc, (SELECT phantom.found(pg_catalog.jsonb_agg(phantom.with_id(f.doc, f._id) ORDER BY f._id)) "
           "FROM " +
           foreign.table_name + " f WHERE " + condition + " AND f.doc IS NOT NULL) AS found FROM (" + rows + ") l";
}

}  // namespace phantomdb::sql
