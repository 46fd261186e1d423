/// @file Registers the SQL functions over documents: those of docs/guides/documents.md, and the parts that sql/documents/ writes statements of.
#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/functions/documents/expression.hpp>
#include <phantomdb/functions/documents/filter.hpp>
#include <phantomdb/functions/documents/id.hpp>
#include <phantomdb/functions/documents/implied_equalities.hpp>
#include <phantomdb/functions/documents/json_schema.hpp>
#include <phantomdb/functions/documents/positional.hpp>
#include <phantomdb/functions/documents/projection.hpp>
#include <phantomdb/functions/documents/search_text.hpp>
#include <phantomdb/functions/documents/stages.hpp>
#include <phantomdb/functions/documents/type_order.hpp>
#include <phantomdb/functions/documents/update.hpp>
#include <phantomdb/functions/documents/upsert_mismatch.hpp>
#include <phantomdb/functions/documents/values.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/document_builder.hpp>
#include <phantomdb/value/temporal.hpp>
#include <phantomdb/value/uuid.hpp>

#include <unordered_set>

namespace phantomdb::documents {

namespace {

using packed::call;
using packed::registry;

document_view json_at(call in, std::size_t i) { return document_view(in.bytes(i)); }
std::string_view path_at(call in, std::size_t i) { return check_path(in.bytes(i)), in.bytes(i); }

/// An argument that is mostly the same for all rows is checked once.
template <auto Check>
document_view checked_at(call in, std::size_t i) {
    auto& last = per_thread<std::string, struct last_checked>();
    if (last != in.bytes(i)) {
        Check(json_at(in, i));
        std::string(in.bytes(i)).swap(last);  // gives back the memory of a large one
    }
    return json_at(in, i);
}

nullable_datum null_if_empty(call in, std::string const& bytes) {
    return bytes.empty() ? nullable_datum{} : datum{in.context.memory.copy(bytes)};
}

/// SQL can store documents that are no objects; they pass as they are.
std::string with_id(document_view document, maybe_value id) {
    return document.is_object() ? with_member(document, "_id", id) : std::string(document.bytes());
}

/// The second argument is NULL where only its type matters.
template <type_id Column>
void add_id_functions(registry& all) {
    constexpr type_id jsonb = type_id::jsonb;
    all.add("phantom.with_id", {jsonb, Column}, jsonb, [](call in) {
        document_builder id;
        if constexpr (Column == type_id::int8) id.number(in.integer(1));
        else if constexpr (Column == type_id::uuid) id.string(to_text(in[1].u));
        else id.string(in.bytes(1));
        return with_id(json_at(in, 0), document_view(id.take()));
    });
    all.add<registry::nonstrict>("phantom.as_id", {jsonb, Column}, Column, [](call in) {
        if (in.is_null(0) || json_at(in, 0).is_null()) return nullable_datum{};
        if (nullable_datum const id = id_in_column(json_at(in, 0), Column); !id.null) return id;
        char const* const form = Column == type_id::int8   ? "a whole number"
                                 : Column == type_id::uuid ? "a uuid in lower case"
                                                           : "a string";
        refuse(std::string("_id must be ") + form + " in this collection, not " + excerpt(json_at(in, 0)));
    });
    all.add<registry::nonstrict>("phantom.as_ids", {jsonb, Column}, array_of(Column), [](call in) {
        document_view const list = in.is_null(0) ? document_view() : json_at(in, 0);
        array_builder ids(Column);
        for (std::size_t i = 0; list.is_array() && i < list.size(); ++i) ids.add(id_in_column(list.element(i), Column));
        return ids.take();
    });
}

/// The documents of an insert. The second argument says whether they may bring an `_id`.
void emit_new_documents(exec::call_context&, exec::call_arguments const& in, exec::row_emitter const& on_row) {
    document_view const given(in[0].value.t);
    for (std::size_t i = 0; i < (given.is_array() ? given.size() : 1); ++i) {
        document_view const one = given.is_array() ? given.element(i) : given;
        if (!one.is_object()) refuse("a document must be an object, not " + excerpt(one));
        if (in[1].value.i == 0 && !one.find("_id").value_or(document_view()).is_null())
            refuse("_id cannot be given: it is GENERATED ALWAYS in this collection");
        if (!packed::emit_one(on_row, datum{one.bytes()})) return;
    }
}

/// The long form also takes the path for the index or an empty string, and whether documents without elements pass.
void emit_unwound(exec::call_context& context, exec::call_arguments const& arguments, exec::row_emitter const& on_row) {
    call const in{context, arguments};
    unwind_options options{path_at(in, 1), "", in.size() > 2 && in.integer(3) != 0};
    if (in.size() > 2 && !in.bytes(2).empty()) options.index_path = path_at(in, 2);
    unwind(json_at(in, 0), options, [&](std::string_view one) { return packed::emit_one(on_row, datum{one}); });
}

/// The third argument chooses the side of the join. The local side begins with a NULL key, whose row carries the document.
void emit_join_keys(exec::call_context& context, exec::call_arguments const& arguments,
                    exec::row_emitter const& on_row) {
    call const in{context, arguments};
    bool const is_local = in.integer(2) != 0;
    if (is_local && !packed::emit_one(on_row, nullable_datum{})) return;
    for (document_view const key : (is_local ? local_join_keys : foreign_join_keys)(json_at(in, 0), path_at(in, 1))) {
        if (!packed::emit_one(on_row, datum{key.bytes()})) return;
    }
}

/// The arguments are the document, the change, and the members of `update_context`. The filter may be JSON null.
std::string call_updated(call in) {
    if (in.integer(4) == INT64_MIN || in.integer(4) == INT64_MAX) refuse("the time of an update must be finite");
    document_view const change = checked_at<check_change>(in, 1);
    update_context context{std::nullopt, checked_at<check_array_filters>(in, 3), in.integer(4), in.integer(5) != 0};
    if (!json_at(in, 2).is_null()) context.filter = checked_at<check_collection_filter>(in, 2);
    if (context.array_filters.size() > 0) check_array_filter_names(context.array_filters, change);
    return updated(json_at(in, 0), change, context);
}

nullable_datum call_computed(call in) {
    evaluator expressions(json_at(in, 0));
    document_view const expression = checked_at<check_expression>(in, 1);
    maybe_value const value = expressions.evaluate(expression);
    if (!value) return {};
    if (!expression.is_scalar()) check_depth(*value);
    return datum{in.context.memory.copy(value->bytes())};
}

void keep_first_value(std::string&, std::string_view) {}
void keep_last_value(std::string& so_far, std::string_view next) { so_far = next; }
void keep_least_value(std::string& so_far, std::string_view next) {
    if (precedes_in_type_order(document_view(next), document_view(so_far))) so_far = next;
}
void keep_greatest_value(std::string& so_far, std::string_view next) {
    if (precedes_in_type_order(document_view(so_far), document_view(next))) so_far = next;
}

/// Returns an array of the values at the paths. A value that is reached in several ways appears once.
std::string values_at(document_view document, array_value const& paths) {
    document_builder values;
    std::unordered_set<char const*> visited;
    values.begin_array();
    for (std::size_t i = 0; i < paths.size(); ++i) {
        if (paths[i].null) raise(errc::null_value_not_allowed, "a path cannot be NULL");
        check_path(paths[i].value.t);
        any_at(document, paths[i].value.t, [&](maybe_value end) {
            if (end && visited.insert(end->bytes().data()).second) values.value(*end);
            return false;
        });
    }
    values.end_array();
    return values.take();
}

void add_documented_functions(registry& all) {
    constexpr type_id jsonb = type_id::jsonb, text = type_id::text, boolean = type_id::boolean;
    all.add<function_signature::volatile_>("uuidv7", {}, type_id::uuid, [](call in) {
        return time_ordered_uuid(in.context.clock() - unix_epoch_microseconds, in.context.random.next());
    });
    all.add("phantom.path", {jsonb, text}, jsonb, [](call in) {
        maybe_value const least = least_value(json_at(in, 0), path_at(in, 1));
        return least ? datum{least->bytes()} : nullable_datum{};
    });
    all.add("phantom.values_at", {jsonb, array_of(text)}, jsonb,
            [](call in) { return values_at(json_at(in, 0), array_value(in.bytes(1))); });
    all.add("phantom.matches", {jsonb, jsonb}, boolean,
            [](call in) { return matches(json_at(in, 0), checked_at<check_filter>(in, 1)); });
    all.add("phantom.changed", {jsonb, jsonb}, jsonb,
            [](call in) { return changed(json_at(in, 0), checked_at<check_change>(in, 1)); });
    all.add("phantom.valid", {jsonb, jsonb}, boolean,
            [](call in) { return violation(checked_at<check_schema>(in, 0), json_at(in, 1)).empty(); });
    all.add("phantom.violation", {jsonb, jsonb}, text,
            [](call in) { return null_if_empty(in, violation(checked_at<check_schema>(in, 0), json_at(in, 1))); });
}

void add_statement_parts(registry& all) {
    constexpr type_id jsonb = type_id::jsonb, text = type_id::text;
    add_id_functions<text>(all);
    add_id_functions<type_id::int8>(all);
    add_id_functions<type_id::uuid>(all);
    all.add("phantom.without_id", {jsonb}, jsonb, [](call in) { return with_id(json_at(in, 0), std::nullopt); });
    all.add<registry::nonstrict>("phantom.required", {jsonb}, jsonb, [](call in) {
        if (in.is_null(0)) raise(errc::null_value_not_allowed, "a filter, change or document cannot be NULL");
        return in.bytes(0);
    });
    all.add<function_signature::volatile_>("phantom.refuse_upsert", {text}, jsonb, [](call in) -> std::string_view {
        throw upsert_mismatch(std::string(in.bytes(0)));
    });
    // Stable, so that it is not computed ahead: an upsert that finds its document must not fail for the one that it does not insert.
    all.add<registry::stable>("phantom.equalities", {jsonb}, jsonb,
                              [](call in) { return equalities_of(checked_at<check_collection_filter>(in, 0)); });
    all.add("phantom.has_values", {jsonb, jsonb}, type_id::boolean,
            [](call in) { return has_values(json_at(in, 0), checked_at<check_filter>(in, 1)); });
    all.add("phantom.text_query", {text, type_id::boolean}, text,
            [](call in) { return search_text(in.bytes(0)).query(in.integer(1) != 0); });
    all.add("phantom.projected", {jsonb, jsonb}, jsonb,
            [](call in) { return projected(json_at(in, 0), checked_at<check_projection>(in, 1)); });
    all.add("phantom.updated", {jsonb, jsonb, jsonb, jsonb, type_id::timestamptz, type_id::boolean}, jsonb,
            [](call in) { return call_updated(in); });
    all.add_set("phantom.new_documents", {jsonb, type_id::boolean}, jsonb, emit_new_documents);
}

void add_aggregation_parts(registry& all) {
    constexpr type_id jsonb = type_id::jsonb, text = type_id::text, boolean = type_id::boolean;
    all.add("phantom.computed", {jsonb, jsonb}, jsonb, [](call in) { return call_computed(in); });
    all.add("phantom.with_fields", {jsonb, jsonb}, jsonb,
            [](call in) { return with_added_fields(json_at(in, 0), checked_at<check_added_fields>(in, 1)); });
    all.add("phantom.with_field", {jsonb, text, jsonb}, jsonb, [](call in) {
        check_depth(json_at(in, 2), check_path(in.bytes(1)));
        return with_nested_field(json_at(in, 0), in.bytes(1), json_at(in, 2));
    });
    all.add<registry::nonstrict>("phantom.new_root", {jsonb}, jsonb, [](call in) {
        if (!in.is_null(0) && json_at(in, 0).is_object()) return in.bytes(0);
        refuse("the new root must be an object, not " + (in.is_null(0) ? "a missing value" : excerpt(json_at(in, 0))));
    });
    all.add("phantom.if_number", {jsonb}, jsonb,
            [](call in) { return json_at(in, 0).is_number() ? in[0] : nullable_datum{}; });
    // These two are volatile only to restrain the planner. It must compute the keys once for each document, and must not turn the
    // subquery for the matches into a join, which would compare all pairs of documents.
    all.add<function_signature::volatile_>("phantom.lookup_keys", {jsonb, text}, jsonb, [](call in) {
        return encode_array(local_join_keys(json_at(in, 0), path_at(in, 1)));
    });
    all.add<registry::nonstrict | function_signature::volatile_>("phantom.found", {jsonb}, jsonb, [](call in) {
        return in.is_null(0) ? encode_array({}) : std::string(in.bytes(0));
    });
    all.add_set("phantom.join_keys", {jsonb, text, boolean}, jsonb, emit_join_keys);
    all.add_set("phantom.unwound", {jsonb, text}, jsonb, emit_unwound);
    all.add_set("phantom.unwound", {jsonb, text, text, boolean}, jsonb, emit_unwound);
    all.add_aggregate<packed::folding<keep_least_value>>("phantom.min", jsonb, jsonb);
    all.add_aggregate<packed::folding<keep_greatest_value>>("phantom.max", jsonb, jsonb);
    all.add_aggregate<packed::folding<keep_first_value>>("phantom.first", jsonb, jsonb);
    all.add_aggregate<packed::folding<keep_last_value>>("phantom.last", jsonb, jsonb);
}

}  // namespace

}  // namespace phantomdb::documents

void phantomdb::packed::add_documents(registry& all) {
    documents::add_documented_functions(all);
    documents::add_statement_parts(all);
    documents::add_aggregation_parts(all);
}
