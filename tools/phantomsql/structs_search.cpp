// Maps GIN, GiST and BM25 indexes to table options. The conditions mirror `find_search_index` in
// database/stored_search.ipp and `problem_of_search_index` in schema/search_options.hpp.
#include "structs_table.hpp"

#include <phantomdb/database/stored_search.hpp>
#include <phantomdb/schema/search_options.hpp>

namespace phantomsql::structs {

namespace {

struct searched_member {
    std::string option{};  ///< It is empty if no option fits.
    int column = 0;
    std::string_view configuration{};
};

bool is_searchable_text(table_mapping const& table, int column) {
    std::string const& type = table.members.at(column).type;
    return (type == "std::string" || type == "std::optional<std::string>") &&
           table.source->columns.at(column).is_deterministic;
}

searched_member member_of_text_index(table_mapping const& table, index_entry const& index) {
    for (std::string_view const configuration : phantomdb::detail::text_configurations) {
        for (auto const& [column, member] : table.members) {
            if (is_searchable_text(table, column) &&
                phantomdb::detail::is_text_key(index.expressions, configuration, table.source->columns.at(column).name))
                return {"text_index", column, configuration};
        }
    }
    return {};
}

searched_member member_of_bm25_index(index_entry const& index) {
    for (std::string_view const configuration : phantomdb::detail::text_configurations) {
        for (char const end : {',', ')'}) {
            if (index.definition.find("text_config=" + std::string(configuration) + end) != std::string::npos)
                return {"bm25_index", index.columns.back(), configuration};
        }
    }
    return {};
}

searched_member member_of_search_index(table_mapping const& table, index_entry const& index) {
    int const column = index.columns.back();
    if (column == 0 && index.method == "gin") return member_of_text_index(table, index);
    if (!table.members.contains(column)) return {};
    phantomdb::type_id const type = table.members.at(column).sql_type;
    if (index.method == "bm25" && is_searchable_text(table, column)) return member_of_bm25_index(index);
    if (index.method == "gist" && is_range(type))
        return {phantomdb::detail::is_no_overlap(index.exclusion) ? "no_overlap" : "range_index", column};
    if (index.method == "gist" && type == phantomdb::type_id::point) return {"point_index", column};
    if (index.method == "hnsw" && type == phantomdb::type_id::vector) return {"vector_index", column};
    if (index.method != "gin") return {};
    if (is_array(type) || type == phantomdb::type_id::jsonb) return {"inverted_index", column};
    if (is_searchable_text(table, column) && index.definition.find("gin_trgm_ops)") != std::string::npos)
        return {"trigram_index", column};
    return {};
}

}  // namespace

std::string search_index_option(table_mapping const& table, index_entry const& index) {
    searched_member const searched = member_of_search_index(table, index);
    // A member of `per` must have its default operator class.
    if (searched.option.empty() || table.is_collection() || index.definition.find("_ops,") != std::string::npos)
        return "";
    std::string equal;
    for (std::size_t i = 0; i + 1 < index.columns.size(); ++i) {
        auto const member = table.members.find(index.columns[i]);
        if (member == table.members.end() || !phantomdb::detail::is_scalar_key(member->second.sql_type)) return "";
        equal += (equal.empty() ? "" : ", ") + table.pointer(member->first);
    }
    std::string option =
        "pdb::" + searched.option + "<" + cpp_literal(index.name) + ", " + table.pointer(searched.column);
    if (!searched.configuration.empty()) option += ", " + cpp_literal(std::string(searched.configuration));
    for (std::size_t i = 0; char const* const metric : {"euclidean", "inner_product", "cosine", "taxicab"}) {
        if (index.definition.find(std::string(phantomdb::vector_classes[i++]) + ")") != std::string::npos &&
            index.method == "hnsw")
            option.append(", pdb::").append(metric);
    }
    if (!equal.empty()) option += ", pdb::per<" + equal + ">";
    return option + ">";
}

}  // namespace phantomsql::structs
