/// @file Defines `infer_documents`, which derives the structs of a collection from its documents.
#pragma once

#include "source_text.hpp"
#include "structs_catalog.hpp"

namespace phantomsql::structs {

struct document_structs {
    std::string name;  ///< This struct is a whole document. The name is empty if no field can be a member.
    std::string definitions;
    std::map<std::string, std::string> paths;  ///< It maps "home.city" to the arguments of `path_index`.
    std::vector<std::string> warnings;
};

/// Reads the first 10,000 documents of a collection. The names of the structs begin with `stem` and are added to
/// `scope`, which is that of the namespace `space`. Throws `report`.
document_structs infer_documents(target& from, table_entry const& collection, std::string const& stem,
                                 std::string const& space, name_scope& scope);

}  // namespace phantomsql::structs
