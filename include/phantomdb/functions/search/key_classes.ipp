/// @file Defines the table of operator classes, with the names, extensions and defaults of PostgreSQL 15.
#pragma once

#include <phantomdb/functions/search/class_functions.hpp>
#include <phantomdb/functions/search/lexeme_keys.hpp>
#include <phantomdb/functions/search/sparse_keys.hpp>
#include <phantomdb/value/compare.hpp>

namespace phantomdb::search {

namespace {

template <type_id... Types>
bool is_type(type_id type) {
    return ((type == Types) || ...);
}
bool is_comparable_array(type_id type) { return is_array(type) && is_comparable(type); }
bool is_oid_column(type_id type) { return is_object_id(type) || type == type_id::int4; }
constexpr auto is_text_column = is_type<type_id::text, type_id::varchar, type_id::citext>;
constexpr auto is_network_column = is_type<type_id::inet, type_id::cidr>;
constexpr auto is_int4_array = is_type<array_of(type_id::int4)>;

/// The part of a class that several names and methods share.
struct key_family {
    key_storage storage;
    std::string_view operators;
    decltype(key_class::keys_of) keys_of;
    decltype(key_class::query_of) query_of;
    decltype(key_class::least_distance) least_distance = nullptr;

    constexpr key_class named(std::string_view method, std::string_view name, bool (*accepts)(type_id),
                              std::string_view extension = {}) const {
        return {method, name, extension, false, storage, operators, accepts, keys_of, query_of, least_distance};
    }
    constexpr key_class as_default(std::string_view method, std::string_view name, bool (*accepts)(type_id),
                                   std::string_view extension = {}) const {
        return {method, name, extension, true, storage, operators, accepts, keys_of, query_of, least_distance};
    }
};

constexpr key_family array_family{key_storage::postings, "@> <@ && =", array_keys, array_query};
constexpr key_family jsonb_family{key_storage::postings, "@> ? ?| ?& @? @@ phantom.has_values", document_keys,
                                  document_query};
constexpr key_family jsonb_path_family{key_storage::postings, jsonb_family.operators, compact_document_keys,
                                       compact_document_query};
constexpr key_family hstore_family{key_storage::postings, "@> ? ?| ?&", document_keys, document_query};
constexpr key_family trigram_family{key_storage::postings, "~~ ~~* ~ ~* = ^@ % %> %>> <-> <->> <->>>", trigram_keys,
                                    trigram_query};
constexpr key_family lexeme_family{key_storage::postings, "@@ @@@", lexeme_keys, lexeme_query};
constexpr key_family tsquery_family{key_storage::postings, "@> <@", tsquery_keys, tsquery_containment};
constexpr key_family ltree_array_family{key_storage::postings, "@> <@ ~ ? @", ltree_array_keys, ltree_query};
constexpr key_family ltree_family{key_storage::entries, "@> <@ ~ ? @ = < <= > >=", verbatim_keys, ltree_query};
constexpr key_family range_family{key_storage::entries, "&& @> <@ = -|- << >> &< &>", range_keys, range_query};
constexpr key_family network_family{key_storage::entries, "&& << <<= >> >>= = < <= > >=", network_keys, network_query};
constexpr key_family point_family{key_storage::entries, "<@ ~= << >> <<| |>> <->", shape_keys, shape_query,
                                  least_shape_distance};
constexpr key_family shape_family{key_storage::entries, "&& @> <@ ~= <->", shape_keys, shape_query,
                                  least_shape_distance};
constexpr key_family text_family{key_storage::entries, "^@ ~~ = < <= > >=", verbatim_keys, text_query};
constexpr key_family scalar_family{key_storage::scalar, "= < <= > >=", scalar_keys, scalar_query};

constexpr key_class scalar_class(std::string_view name, bool (*accepts)(type_id)) {
    bool const is_gist = name.starts_with("gist_");
    return scalar_family.as_default(is_gist ? "gist" : "gin", name, accepts, is_gist ? "btree_gist" : "btree_gin");
}

/// It serves one distance. The trees of table/vectors/ need no keys.
template <type_id Type>
constexpr key_class vector_class(std::string_view method, std::string_view name, std::string_view distance) {
    constexpr bool is_sparse = Type == type_id::sparsevec;
    bool const is_default = method == "ivfflat" && name == "vector_l2_ops";
    return {method,
            name,
            "vector",
            is_default,
            is_sparse ? key_storage::postings : key_storage::entries,
            distance,
            is_type<Type>,
            is_sparse ? sparse_keys : nullptr,
            nullptr};
}

/// If several default classes of a method accept a type, the first is used.
constexpr key_class key_class_table[] = {
    array_family.as_default("gin", "array_ops", is_comparable_array),
    array_family.named("gin", "gin__int_ops", is_int4_array, "intarray"),
    array_family.as_default("gist", "gist__int_ops", is_int4_array, "intarray"),
    array_family.named("gist", "gist__intbig_ops", is_int4_array, "intarray"),
    jsonb_family.as_default("gin", "jsonb_ops", is_type<type_id::jsonb>),
    jsonb_path_family.named("gin", "jsonb_path_ops", is_type<type_id::jsonb>),
    hstore_family.as_default("gin", "gin_hstore_ops", is_type<type_id::hstore>, "hstore"),
    hstore_family.as_default("gist", "gist_hstore_ops", is_type<type_id::hstore>, "hstore"),
    trigram_family.named("gin", "gin_trgm_ops", is_text_column, "pg_trgm"),
    trigram_family.named("gist", "gist_trgm_ops", is_text_column, "pg_trgm"),
    lexeme_family.as_default("gin", "tsvector_ops", is_type<type_id::tsvector>),
    lexeme_family.as_default("gist", "tsvector_ops", is_type<type_id::tsvector>),
    tsquery_family.as_default("gist", "tsquery_ops", is_type<type_id::tsquery>),
    ltree_family.as_default("gist", "gist_ltree_ops", is_type<type_id::ltree>, "ltree"),
    ltree_array_family.as_default("gist", "gist__ltree_ops", is_type<array_of(type_id::ltree)>, "ltree"),
    range_family.as_default("gist", "range_ops", is_range),
    range_family.as_default("spgist", "range_ops", is_range),
    range_family.as_default("gist", "multirange_ops", is_multirange),
    network_family.named("gist", "inet_ops", is_network_column),
    network_family.as_default("spgist", "inet_ops", is_network_column),
    point_family.as_default("gist", "point_ops", is_type<type_id::point>),
    point_family.as_default("spgist", "quad_point_ops", is_type<type_id::point>),
    point_family.named("spgist", "kd_point_ops", is_type<type_id::point>),
    shape_family.as_default("gist", "box_ops", is_type<type_id::box>),
    shape_family.as_default("spgist", "box_ops", is_type<type_id::box>),
    shape_family.as_default("gist", "circle_ops", is_type<type_id::circle>),
    text_family.as_default("spgist", "text_ops", is_text_column),

    vector_class<type_id::vector>("hnsw", "vector_l2_ops", "<->"),
    vector_class<type_id::vector>("hnsw", "vector_ip_ops", "<#>"),
    vector_class<type_id::vector>("hnsw", "vector_cosine_ops", "<=>"),
    vector_class<type_id::vector>("hnsw", "vector_l1_ops", "<+>"),
    vector_class<type_id::halfvec>("hnsw", "halfvec_l2_ops", "<->"),
    vector_class<type_id::halfvec>("hnsw", "halfvec_ip_ops", "<#>"),
    vector_class<type_id::halfvec>("hnsw", "halfvec_cosine_ops", "<=>"),
    vector_class<type_id::halfvec>("hnsw", "halfvec_l1_ops", "<+>"),
    vector_class<type_id::sparsevec>("hnsw", "sparsevec_l2_ops", "<->"),
    vector_class<type_id::sparsevec>("hnsw", "sparsevec_ip_ops", "<#>"),
    vector_class<type_id::sparsevec>("hnsw", "sparsevec_cosine_ops", "<=>"),
    vector_class<type_id::sparsevec>("hnsw", "sparsevec_l1_ops", "<+>"),
    vector_class<type_id::bit>("hnsw", "bit_hamming_ops", "<~>"),
    vector_class<type_id::bit>("hnsw", "bit_jaccard_ops", "<%>"),
    vector_class<type_id::vector>("ivfflat", "vector_l2_ops", "<->"),
    vector_class<type_id::vector>("ivfflat", "vector_ip_ops", "<#>"),
    vector_class<type_id::vector>("ivfflat", "vector_cosine_ops", "<=>"),
    vector_class<type_id::halfvec>("ivfflat", "halfvec_l2_ops", "<->"),
    vector_class<type_id::halfvec>("ivfflat", "halfvec_ip_ops", "<#>"),
    vector_class<type_id::halfvec>("ivfflat", "halfvec_cosine_ops", "<=>"),
    vector_class<type_id::bit>("ivfflat", "bit_hamming_ops", "<~>"),

    scalar_class("bool_ops", is_type<type_id::boolean>),
    scalar_class("int2_ops", is_type<type_id::int2>),
    scalar_class("int4_ops", is_type<type_id::int4>),
    scalar_class("int8_ops", is_type<type_id::int8>),
    scalar_class("float4_ops", is_type<type_id::float4>),
    scalar_class("float8_ops", is_type<type_id::float8>),
    scalar_class("numeric_ops", is_type<type_id::numeric>),
    scalar_class("money_ops", is_type<type_id::money>),
    scalar_class("oid_ops", is_oid_column),
    scalar_class("date_ops", is_type<type_id::date>),
    scalar_class("time_ops", is_type<type_id::time>),
    scalar_class("timetz_ops", is_type<type_id::timetz>),
    scalar_class("timestamp_ops", is_type<type_id::timestamp>),
    scalar_class("timestamptz_ops", is_type<type_id::timestamptz>),
    scalar_class("interval_ops", is_type<type_id::interval>),
    scalar_class("text_ops", is_text_column),
    scalar_class("varchar_ops", is_text_column),
    scalar_class("bpchar_ops", is_type<type_id::bpchar, type_id::text, type_id::varchar>),
    scalar_class("name_ops", is_type<type_id::name>),
    scalar_class("char_ops", is_type<type_id::char_>),
    scalar_class("bytea_ops", is_type<type_id::bytea>),
    scalar_class("bit_ops", is_type<type_id::bit, type_id::varbit>),
    scalar_class("varbit_ops", is_type<type_id::bit, type_id::varbit>),
    scalar_class("uuid_ops", is_type<type_id::uuid>),
    scalar_class("cidr_ops", is_type<type_id::cidr>),
    scalar_class("inet_ops", is_network_column),
    scalar_class("macaddr_ops", is_type<type_id::macaddr>),
    scalar_class("macaddr8_ops", is_type<type_id::macaddr8>),
    scalar_class("enum_ops", is_type<type_id::enumeration>),

    scalar_class("gist_bool_ops", is_type<type_id::boolean>),
    scalar_class("gist_int2_ops", is_type<type_id::int2>),
    scalar_class("gist_int4_ops", is_type<type_id::int4>),
    scalar_class("gist_int8_ops", is_type<type_id::int8>),
    scalar_class("gist_float4_ops", is_type<type_id::float4>),
    scalar_class("gist_float8_ops", is_type<type_id::float8>),
    scalar_class("gist_numeric_ops", is_type<type_id::numeric>),
    scalar_class("gist_cash_ops", is_type<type_id::money>),
    scalar_class("gist_oid_ops", is_oid_column),
    scalar_class("gist_date_ops", is_type<type_id::date>),
    scalar_class("gist_time_ops", is_type<type_id::time>),
    scalar_class("gist_timetz_ops", is_type<type_id::timetz>),
    scalar_class("gist_timestamp_ops", is_type<type_id::timestamp>),
    scalar_class("gist_timestamptz_ops", is_type<type_id::timestamptz>),
    scalar_class("gist_interval_ops", is_type<type_id::interval>),
    scalar_class("gist_text_ops", is_text_column),
    scalar_class("gist_bpchar_ops", is_type<type_id::bpchar, type_id::text, type_id::varchar>),
    scalar_class("gist_bytea_ops", is_type<type_id::bytea>),
    scalar_class("gist_bit_ops", is_type<type_id::bit, type_id::varbit>),
    scalar_class("gist_vbit_ops", is_type<type_id::bit, type_id::varbit>),
    scalar_class("gist_uuid_ops", is_type<type_id::uuid>),
    scalar_class("gist_cidr_ops", is_type<type_id::cidr>),
    scalar_class("gist_inet_ops", is_network_column),
    scalar_class("gist_macaddr_ops", is_type<type_id::macaddr>),
    scalar_class("gist_macaddr8_ops", is_type<type_id::macaddr8>),
    scalar_class("gist_enum_ops", is_type<type_id::enumeration>),
};

}  // namespace

std::span<key_class const> key_classes() { return key_class_table; }

key_class const* find_key_class(std::string_view method, std::string_view name, type_id type) {
    for (key_class const& entry : key_class_table) {
        if (entry.method == method && (name.empty() ? entry.is_default : entry.name == name) && entry.accepts(type))
            return &entry;
    }
    // The prefix columns of a vector index have the scalar classes of GIN.
    bool const may_be_prefix = name.empty() && (method == "hnsw" || method == "ivfflat") && type != type_id::bit;
    key_class const* const other = may_be_prefix ? find_key_class("gin", name, type) : nullptr;
    return other != nullptr && other->storage == key_storage::scalar ? other : nullptr;
}

}  // namespace phantomdb::search
