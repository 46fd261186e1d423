#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/session/catalog_names.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <utility>

namespace phantomdb::sql {

namespace {

/// Reads a type with PostgreSQL's grammar, whose errors name the token at fault.
written_type parse_written_type(std::string_view written) {
    parsed_expression parsed;
    try {
        parsed = parse_expression("NULL::" + std::string(written));
    } catch (error& wrong) {
        wrong.position = 0;
        wrong.context = "invalid type name \"" + std::string(written) + "\"";
        throw;
    }
    ast type = parsed.root["typeName"];
    if (!parsed.root.is("TypeCast") || !parsed.root["arg"].is("A_Const") || type.flag("setof")) {
        throw invalid_type_name(written);
    }
    auto const parts = type.names("names");
    return {std::vector<std::string>(parts.begin(), parts.end()), !type.list("arrayBounds").empty()};
}

}  // namespace

object_lookup lookup_of(name_context const& session, name_space names) {
    return {std::move(names), session.options.database, parse_written_type};
}

std::uint32_t catalog_names::find(type_id type, std::string_view written) const {
    if (session_.transaction()) return lookup_of(session_, session_.names()).find(type, written);
    auto const newest = session_.shared.catalog.current();  // parameters are read between transactions, too
    return lookup_of(session_, session_.names_in(*newest)).find(type, written);
}

enum_type const* catalog_names::find_enum(std::uint32_t id) const {
    if (session_.transaction()) asked_type_ = session_.names().catalog->type(id);
    else asked_type_ = session_.shared.catalog.current()->type(id);
    return asked_type_ ? &asked_type_->labels : nullptr;
}

std::shared_ptr<record_type const> catalog_names::find_record(std::uint32_t id) const {
    return records_.find(session_.transaction() ? *session_.names().catalog : *session_.shared.catalog.current(), id);
}

type_id catalog_names::find_subtype(std::uint32_t id) const {
    return schema::describe_subtype(
        session_.transaction() ? *session_.names().catalog : *session_.shared.catalog.current(), id);
}

sql_type catalog_names::find_type(std::uint32_t id) const {
    return type_with_oid(session_.transaction() ? *session_.names().catalog : *session_.shared.catalog.current(), id)
        .value_or(sql_type{});
}

schema::catalog const* catalog_names::find_catalog() const {
    if (session_.transaction()) return &session_.catalog();
    asked_catalog_ = session_.shared.catalog.current();
    return asked_catalog_.get();
}

void catalog_names::require_domain(std::uint32_t id, nullable_datum const& cell) const {
    arena memory;
    exec::call_context call = session_.call(memory);
    if (!session_.transaction()) call.services = nullptr;  // parameters are read before their statement begins
    session_.shared.engine.domains.require(
        session_.transaction() ? *session_.names().catalog : *session_.shared.catalog.current(), id, call, cell);
}

void catalog_names::append(std::string& out, type_id type, std::uint32_t id) const {
    lookup_of(session_, session_.names()).append(out, type, id);
}

}  // namespace phantomdb::sql
