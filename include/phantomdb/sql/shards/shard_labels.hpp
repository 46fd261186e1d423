/// @file Defines how system tables show the bounds and the nodes of shards. Private to the library.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/cluster/incarnation.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/shards/stored_objects.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/text_io.hpp>

#include <set>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// Returns an array of the numbers of these nodes.
inline std::string node_numbers(std::set<raft::node_id> const& nodes) {
    std::set<raft::node_id> numbers;  // A node whose disk was replaced may have two IDs.
    for (raft::node_id const id : nodes) numbers.insert(cluster::number_of(id));
    return make_array(array_of(type_id::int8), numbers);
}

class shard_labels {
public:
    explicit shard_labels(system_rows const& rows) : rows_(rows) {}

    /// Bounds are values of rows.
    bool may_read(stored_object const& object) const {
        if (rows_.session.is_superuser()) return true;
        return rows_.is_here(object.table->schema) &&
               !obeys_policies(rows_.catalog, rows_.session.role, *object.table) &&
               (rights_on(rows_.catalog, rows_.session.role, guarded_object_of(rows_.catalog, *object.table)) &
                schema::rights::select) != 0;
    }

    /// Returns a text such as `public.orders (17, 'b')`. `key` lacks the object's ID, and may be empty.
    std::string bound(stored_object const& object, std::vector<schema::key_part> const& parts,
                      std::string_view key) const {
        if (!may_read(object)) return "(hidden)";
        std::string text = quote_name(object.table->schema_name) + '.' + quote_name(object.name());
        if (!rows_.is_here(object.table->schema))
            text = quote_name(rows_.catalog.database(rows_.catalog.schema(object.table->schema)->database)->name) +
                   '.' + text;
        return key.empty() ? text : text + ' ' + key_text(object, parts, std::string(key));
    }

    /// `key` lacks the object's ID. Bytes that do not give their value back are shown in hex.
    static std::string key_text(stored_object const& object, std::vector<schema::key_part> const& parts,
                                std::string key) {
        constexpr std::size_t most_shown = 16;
        bool const is_after = key.ends_with(std::string_view("\0\2", 2)) &&
                              object.table->place == schema::table_place::by_region && key.find('\0') == key.size() - 2;
        if (is_after) --key.back();  // the end of a region
        std::string_view rest = key;
        std::string text;
        arena memory;
        try {
            for (schema::key_part const& part : parts) {
                if (rest.empty() || !codec::is_decodable(part.type) || part.type == type_id::enumeration) break;
                nullable_datum const value = codec::take_key(rest, part.type, memory, part.order);
                std::string const shown = value.null ? "NULL" : to_text({part.type}, value.value);
                text += (text.empty() ? "" : ", ") +
                        (!value.null && physical_of(part.type) == physical::text ? quote_text(shown) : shown);
            }
        } catch (error const&) {  // NOLINT(bugprone-empty-catch): The key's columns have changed since the split.
        }
        if (!rest.empty())
            text += (text.empty() ? "" : ", ") + to_text({type_id::bytea}, datum{rest.substr(0, most_shown)});
        if (rest.size() > most_shown) text += "…";
        return (is_after ? "after (" : "(") + text + ')';
    }

private:
    system_rows const& rows_;
};

}  // namespace phantomdb::sql
