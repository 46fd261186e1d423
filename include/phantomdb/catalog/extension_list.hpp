/// @file Defines which of PostgreSQL's extensions are built in, and which of them a database has created. Private to the library.
///
/// Their functions work without CREATE EXTENSION, their types (extension_types.hpp) do not.
#pragma once

#include <phantomdb/schema/catalog.hpp>

#include <algorithm>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

inline constexpr schema::object_id pg_extension_id = 3079, plpgsql_extension_id = 13559;

struct built_in_extension {
    std::string_view name, version, comment;
    std::string_view members{};  ///< its functions and types, each between spaces
    std::string_view missing{};  ///< its functions that are not there, as told to who creates it; empty: all are
};

inline constexpr built_in_extension built_in_extensions[] = {
    {"plpgsql", "1.0", "PL/pgSQL procedural language"},
    {"bloom", "1.0", "bloom access method - signature file based index"},
    {"btree_gin", "1.3", "support for indexing common datatypes in GIN"},
    {"btree_gist", "1.7", "support for indexing common datatypes in GiST"},
    {"citext", "1.6", "data type for case-insensitive character strings", " citext "},
    {"hstore", "1.8", "data type for storing sets of (key, value) pairs",
     " hstore akeys avals skeys svals each exist defined delete slice hstore_to_array hstore_to_matrix hstore_to_json"
     " hstore_to_jsonb hstore_to_json_loose hstore_to_jsonb_loose gist_hstore_ops "},
    {"ltree", "1.2", "data type for hierarchical tree-like structures",
     " ltree lquery ltxtquery subltree subpath nlevel index lca text2ltree ltree2text gist_ltree_ops gist__ltree_ops "},
    {"pg_stat_statements", "1.10", "track planning and execution statistics of all SQL statements executed",
     " pg_stat_statements_reset "},
    {"pg_textsearch", "1.0", "full-text search with BM25 ranking", " to_bm25query "},
    {"pg_trgm", "1.6", "text similarity measurement and index searching based on trigrams",
     " similarity word_similarity strict_word_similarity show_trgm show_limit set_limit gin_trgm_ops gist_trgm_ops "},
    {"pgcrypto", "1.3", "cryptographic functions", " digest hmac gen_random_bytes crypt gen_salt ",
     "encrypt, decrypt and the pgp functions"},
    {"unaccent", "1.1", "text search dictionary that removes accents", " unaccent "},
    {"uuid-ossp", "1.1", "generate universally unique identifiers (UUIDs)",
     " uuid_generate_v1 uuid_generate_v1mc uuid_generate_v3 uuid_generate_v4 uuid_generate_v5 uuid_nil uuid_ns_dns"
     " uuid_ns_oid uuid_ns_url uuid_ns_x500 "},
    {"vector", "0.8.1", "vector data type and ivfflat and hnsw access methods",
     " vector halfvec sparsevec l2_distance cosine_distance l1_distance inner_product hamming_distance "
     "jaccard_distance vector_dims vector_norm l2_norm l2_normalize binary_quantize subvector vector_l2_ops "
     "vector_ip_ops vector_cosine_ops vector_l1_ops halfvec_l2_ops halfvec_ip_ops halfvec_cosine_ops halfvec_l1_ops "
     "sparsevec_l2_ops sparsevec_ip_ops sparsevec_cosine_ops sparsevec_l1_ops bit_hamming_ops bit_jaccard_ops "},
};

/// Null where none has the name.
inline built_in_extension const* find_built_in_extension(std::string_view name) {
    auto const found = std::ranges::find(built_in_extensions, name, &built_in_extension::name);
    return found == std::end(built_in_extensions) ? nullptr : found;
}

/// The name of the extension that has a function or type; empty where none has.
inline std::string_view extension_with(std::string_view member) {
    std::string const word = " " + std::string(member) + " ";
    for (auto const& extension : built_in_extensions) {
        if (extension.members.find(word) != std::string_view::npos) return extension.name;
    }
    return {};
}

/// Whether a function may be called by the schema that its extension was put into.
inline bool is_of_extension(std::string_view function) {
    return function == "gen_random_uuid" || !extension_with(function).empty();
}

/// Those that a database has created, and plpgsql, which each has.
inline std::vector<schema::extension_descriptor> extensions_of(schema::catalog const& catalog,
                                                               schema::object_id database) {
    auto const stored = catalog.database(database);
    if (stored && !stored->extensions.empty()) return stored->extensions;
    return {{plpgsql_extension_id, schema::pg_catalog_id, "plpgsql", std::string(built_in_extensions[0].comment)}};
}

}  // namespace phantomdb::sql
