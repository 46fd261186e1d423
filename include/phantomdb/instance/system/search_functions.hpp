/// @file Defines `search_functions`, the system functions about search indexes. Private to the library.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/instance/system/call.hpp>

namespace phantomdb::sql {

class search_functions : system_call {
public:
    explicit search_functions(system_call const& call) : system_call(call) {}

    /// Returns nothing for a function of another family.
    std::optional<nullable_datum> answer(function_id which) {
        switch (which) {
            case function_id::gin_clean_pending_list: return number(static_cast<std::int64_t>(pack(oid(0))));
            // Queries replace these calls when they are bound.
            case function_id::bm25_operator:
            case function_id::bm25_score:
            case function_id::to_bm25query:
            case function_id::to_bm25query_index:
                throw error(errc::feature_not_supported,
                            "BM25 scores are supported only as column <@> query, in a query of the indexed table");
            default: return std::nullopt;
        }
    }

private:
    std::uint64_t pack(schema::object_id id) const {
        caller_.require_writing("cannot execute gin_clean_pending_list() in a read-only transaction");
        for (auto const& [table_id, table] : catalog_.tables()) {
            auto const index = std::ranges::find(table->indexes, id, &schema::index_descriptor::id);
            if (index == table->indexes.end()) continue;
            if (index->method_name() != "gin" && index->method_name() != "bm25" && !index->is_vector())
                throw error(errc::wrong_object_type, "\"" + index->name + "\" is not a GIN index");
            if (!caller_.is_superuser() && !owns(catalog_, caller_.role(), guarded_object_of(catalog_, *table)))
                throw error(errc::insufficient_privilege, "must be owner of index " + index->name);
            if (auto const& refuse = caller_.directory().group.refuse_writes) refuse();
            return caller_.directory().packing.pack(table_id, *index, [&] { caller_.check_interrupts(); });
        }
        auto const table = catalog_.table(id);
        throw error(errc::wrong_object_type, "\"" + (table ? table->name : std::to_string(id)) + "\" is not an index");
    }
};

}  // namespace phantomdb::sql
