/// @file Defines what the catalog keeps of publications and subscriptions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::schema {

struct publication_descriptor {
    std::uint32_t id = 0, owner = 0;
    std::string name;
    bool all_tables = false;
    std::vector<std::uint32_t> tables;  ///< may name dropped ones
    std::string kinds = "IUDT";         ///< the letters of `exec::change_kind` that are sent
    bool via_root = false;  ///< This is `publish_via_partition_root`. It is stored behind the database's other fields.

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & id & owner & name & all_tables & tables & kinds;
    }
};

struct subscription_descriptor {
    std::uint32_t id = 0, owner = 0;
    std::string name;
    std::string connection;  ///< libpq's; may hold a password
    std::vector<std::string> publications;
    bool enabled = true, copies = true;
    std::string merge_schema, merge_function;  ///< empty: the newest version of a row wins

    friend bool operator==(subscription_descriptor const&, subscription_descriptor const&) = default;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & id & owner & name & connection & publications & enabled & copies & merge_schema & merge_function;
    }
};

/// Kept with its database.
struct replication_descriptor {
    std::uint64_t origin =
        0;  ///< names this database to others; random, and 0 while it neither publishes nor subscribes
    std::vector<publication_descriptor> publications;
    std::vector<subscription_descriptor> subscriptions;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & origin & publications & subscriptions;
    }
};

}  // namespace phantomdb::schema
