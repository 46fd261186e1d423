/// @file Defines `storage_functions`: sizes of objects, and backups. Private to the library.
#pragma once

#include <phantomdb/functions/pretty_size.hpp>
#include <phantomdb/instance/backup.hpp>
#include <phantomdb/instance/system/call.hpp>
#include <phantomdb/table/relation_size.hpp>

#include <algorithm>
#include <mutex>

namespace phantomdb::sql {

class storage_functions : system_call {
public:
    explicit storage_functions(system_call const& call) : system_call(call) {}

    /// Nothing for a function of another family.
    std::optional<nullable_datum> answer(function_id which) {
        switch (which) {
            case function_id::pg_relation_size:
            case function_id::pg_table_size: return size_if_there([&] { return size_of(oid(0), false); });
            case function_id::pg_relation_size_fork: return fork_size();
            case function_id::pg_total_relation_size: return size_if_there([&] { return size_of(oid(0), true); });
            case function_id::pg_size_pretty: return made(exec::functions::pretty_size(integer(0)));
            case function_id::pg_indexes_size:
                return size_if_there([&] { return size_of(oid(0), true) - size_of(oid(0), false); });
            case function_id::pg_database_size: return number(database_size(oid(0)));
            case function_id::pg_database_size_name: {
                auto const* database = catalog_.find_database(text(0));
                if (!database) {
                    throw error(errc::invalid_catalog_name, "database \"" + std::string(text(0)) + "\" does not exist");
                }
                return number(database_size(database->id));
            }
            case function_id::phantomdb_backup: return number(backup(std::string(text(0))));
            case function_id::phantomdb_backup_since: return number(backup(std::string(text(0)), std::string(text(1))));
            default: return std::nullopt;
        }
    }

private:
    // ---- sizes ----

    std::int64_t database_size(schema::object_id database) const {
        std::int64_t bytes = 0;
        for (auto const& [id, table] : catalog_.tables()) {
            auto home = catalog_.schema(table->schema);
            if (home && home->database == database) bytes += size_of(id, true);
        }
        return bytes;
    }

    std::int64_t size_of(schema::object_id id, bool with_indexes) const {
        auto bytes_below = [&](schema::object_id prefix, bool is_search) {
            context_.check_cancelled();
            auto const view = caller_.transaction().view();
            return static_cast<std::int64_t>(is_search ? exec::search_index_bytes(view, prefix)
                                                       : exec::relation_bytes(view, prefix));
        };
        if (id < schema::first_user_id) return 0;
        std::int64_t bytes = bytes_below(id, !catalog_.table(id) && is_search_index(id));
        if (auto table = catalog_.table(id); table && with_indexes) {
            for (auto const& index : table->indexes) {
                if (!index.primary) bytes += bytes_below(index.id, index.is_search());
            }
        }
        return bytes;
    }
    bool is_search_index(schema::object_id id) const {
        auto const is_meant = [&](auto const& index) { return index.id == id && index.is_search(); };
        return std::ranges::any_of(
            catalog_.tables(), [&](auto const& entry) { return std::ranges::any_of(entry.second->indexes, is_meant); });
    }
    bool is_relation(schema::object_id id) const {
        if (catalog_.table(id) || catalog_.view(id) || catalog_.sequence(id)) return true;
        return std::ranges::any_of(catalog_.tables(), [&](auto const& one) {
            return std::ranges::any_of(one.second->indexes, [&](auto const& index) { return index.id == id; });
        });
    }
    template <class Size>
    nullable_datum size_if_there(Size const& size) const {
        if (!is_relation(oid(0))) return {};
        return number(size());
    }
    /// Everything of a relation is in its main fork.
    nullable_datum fork_size() const {
        if (text(1) != "main" && text(1) != "fsm" && text(1) != "vm" && text(1) != "init") {
            throw error(errc::invalid_parameter_value, "invalid fork name")
                .with_hint("Valid fork names are \"main\", \"fsm\", \"vm\", and \"init\".");
        }
        return size_if_there([&] { return text(1) == "main" ? size_of(oid(0), false) : 0; });
    }

    // ---- the data directory ----

    std::int64_t backup(std::string const& file, std::string since = {}) {
        require_superuser("write a backup");
        if (!caller_.directory().shard) throw error(errc::feature_not_supported, "simulated nodes write no backups");
        if (!env::is_absolute(file)) {
            throw error(errc::invalid_name,
                        "a backup is written to an absolute path on the server, not to \"" + file + "\"");
        }
        if (!since.empty() && !env::is_absolute(since)) since = env::join(env::parent(file), since);
        std::unique_lock const alone(caller_.backup_mutex(), std::try_to_lock);
        if (!alone) throw error(errc::object_in_use, "another session is writing a backup");
        auto const progress = [&](std::string_view, std::uint64_t, std::uint64_t) { caller_.check_interrupts(); };
        return static_cast<std::int64_t>(write_backup(*caller_.directory().shard, file, progress, since).bytes);
    }
};

}  // namespace phantomdb::sql
