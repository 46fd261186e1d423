/// @file Defines how transactions that define something keep out of each other's way.
///
/// 1. An object that is changed or dropped is locked; whoever uses it meanwhile in a definition of its own locks it, too, beside others who
///    do. So is a name that is taken. The locks last as long as the transaction: others wait for its end, and for nothing else.
/// 2. A lock may come late: what the definition was made from is an older catalog then, and it has to be made again from the newest
///    (`definitions_moved`).
#pragma once

#include <phantomdb/schema/object_uses.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>
#include <phantomdb/table/stored_catalog.hpp>
#include <phantomdb/table/table_locks.hpp>

#include <algorithm>
#include <string>
#include <type_traits>
#include <vector>

namespace phantomdb::exec {

/// Others have defined something meanwhile. Whoever can begins again from the newest catalog, and keeps the locks; to all others it
/// is a serialization failure.
struct definitions_moved : error {
    definitions_moved()
        : error(errc::serialization_failure, "could not serialize access due to concurrent schema changes") {
        hint = "Run the transaction again.";
    }
};

/// The key that stands for an object among the locks of transactions.
inline std::string object_lock_key(schema::object_id object) {
    std::string key;
    schema::append_id(key, schema::catalog_records_id);
    schema::append_id(key, object);
    return key;
}

inline std::string name_lock_key(schema::taken_name const& name) {
    std::string key;
    schema::append_id(key, schema::catalog_records_id);
    key.push_back(static_cast<char>(name.where));
    schema::append_id(key, name.parent);
    return key + name.text;
}

/// Takes the locks for what one statement has made of `objects`.
class definition_locks {
public:
    /// `base`: what others had committed when the statement began. `after`: what it has made.
    definition_locks(sql_transaction& transaction, schema::catalog const& base, schema::catalog const& after)
        : transaction_(transaction), base_(base), after_(after) {}

    /// Throws `definitions_moved`, and as `transaction.lock`.
    void take(schema::changed_objects const& objects, stored_catalog const& stored) {
        for (auto const& [kind, id] : objects) {
            schema::with_descriptor(kind, [&]<class Descriptor>(std::type_identity<Descriptor>) {
                take_for(base_.get<Descriptor>(id).get(), after_.get<Descriptor>(id).get());
            });
        }
        if (!took_any_) return;
        auto const newest = stored.settled();
        if (newest->version() == base_.version()) return;
        auto const has_other_holder = [&](schema::taken_name const& name) {
            return schema::holder_of(*newest, name) != schema::holder_of(base_, name);
        };
        auto const has_changed = [&](schema::object_id id) { return newest->object(id) != base_.object(id); };
        if (took_existing_ || std::ranges::any_of(names_, has_other_holder) || std::ranges::any_of(used_, has_changed))
            throw definitions_moved();
    }

private:
    template <class Descriptor>
    void take_for(Descriptor const* before, Descriptor const* after) {
        using namespace schema;
        std::set<taken_name> names_before;
        std::set<object_id> uses_before;
        if (before != nullptr) names_before = names_of(*before), uses_before = uses_of(*before);
        std::set<taken_name> names;
        std::set<object_id> uses;
        if (after != nullptr) names = names_of(*after), uses = uses_of(*after);
        if constexpr (std::is_same_v<Descriptor, database_descriptor>) {
            if (after != nullptr && after_.find_role(after->owner) != nullptr)
                uses.insert(after_.find_role(after->owner)->id);
        }
        if (before != nullptr) {
            if constexpr (std::is_same_v<Descriptor, table_descriptor>) lock_as_writer(before->id);
            // What others hold on to is the table, with its columns; of other kinds it is that they are there, and called so.
            constexpr bool is_shape = std::is_same_v<Descriptor, table_descriptor> ||
                                      std::is_same_v<Descriptor, view_descriptor> ||
                                      std::is_same_v<Descriptor, type_descriptor>;
            bool const stays = !is_shape && names == names_before;
            took_existing_ |=
                lock(object_lock_key(before->id), stays ? mvcc::lock_mode::no_key_update : mvcc::lock_mode::update);
        }
        for (taken_name const& name : names) {
            if (!names_before.contains(name) && lock(name_lock_key(name), mvcc::lock_mode::update))
                names_.push_back(name);
        }
        for (object_id const used : uses) {
            if (base_.object(used) == nullptr || uses_before.contains(used)) continue;
            if (base_.table(used)) lock_as_writer(used);
            if (lock(object_lock_key(used), mvcc::lock_mode::key_share)) used_.push_back(used);
        }
    }

    /// Who changes a table's definition locks it for writers first. Whoever comes in between waits there, with nothing in its hands that
    /// we could wait for when we write rows.
    void lock_as_writer(schema::object_id table) {
        std::string const key = table_lock_key(table);
        if (transaction_.holds(key, mvcc::lock_mode::key_share)) return;
        // A concurrent index build has the object's lock, and needs the table's lock at its end.
        transaction_.lock(concurrent_build_lock_key(table), mvcc::lock_mode::key_share);
        transaction_.lock(key, mvcc::lock_mode::key_share);
    }

    /// False where the transaction has had it.
    bool lock(std::string const& key, mvcc::lock_mode mode) {
        if (transaction_.holds(key, mode)) return false;
        transaction_.lock(key, mode);
        return took_any_ = true;
    }

    sql_transaction& transaction_;
    schema::catalog const& base_;
    schema::catalog const& after_;
    bool took_any_ = false, took_existing_ = false;
    std::vector<schema::taken_name> names_;
    std::vector<schema::object_id> used_;
};

}  // namespace phantomdb::exec
