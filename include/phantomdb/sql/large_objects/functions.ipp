/// @file Implements the SQL functions of large objects.
#pragma once

#include <phantomdb/sql/large_objects/functions.hpp>
#include <phantomdb/sql/large_objects/store.hpp>

#include <string>

namespace phantomdb::sql {

namespace {

/// It lives for one call, whose first argument is an object or a descriptor.
class large_object_call {
public:
    large_object_call(session_core& session, std::span<nullable_datum const> arguments)
        : session_(session), store_(session), arguments_(arguments) {}

    std::int64_t number_from(function_id which) {
        switch (which) {
            case function_id::lo_create: return store_.create(object_id());
            case function_id::lo_creat: return store_.create(0);
            case function_id::lo_from_bytea: {
                schema::object_id const id = store_.create(object_id());
                store_.write(id, 0, arguments_[1].value.t);
                return id;
            }
            case function_id::lo_unlink:
                require_owner(session_.catalog(), session_.role, store_.find(store_.current(), object_id()));
                store_.erase(store_.lock(object_id()).id);
                std::erase_if(session_.current.large_objects,
                              [&](auto const& entry) { return entry.second.id == object_id(); });
                return 1;
            case function_id::lo_open: return open();
            case function_id::lo_close:
                descriptor();
                session_.current.large_objects.erase(integer(0));
                return 0;
            case function_id::lowrite:
                store_.write(lock_for_descriptor(), descriptor().position, arguments_[1].value.t);
                descriptor().position += std::ssize(arguments_[1].value.t);
                return std::ssize(arguments_[1].value.t);
            case function_id::lo_truncate:
            case function_id::lo_truncate64: store_.truncate(lock_for_descriptor(), integer(1)); return 0;
            case function_id::lo_lseek:
            case function_id::lo_lseek64: return seek();
            default: return descriptor().position;
        }
    }

    std::string bytes_from(function_id which) {
        if (which == function_id::loread) {
            std::string bytes = store_.read(view(), descriptor().id, descriptor().position, integer(1));
            descriptor().position += std::ssize(bytes);
            return bytes;
        }
        if (which == function_id::lo_put) {
            require(store_.current(), true);
            store_.write(store_.lock(object_id()).id, checked_offset(0, integer(1)), arguments_[2].value.t);
            return {};
        }
        bool const is_part = which == function_id::lo_get_part;
        if (is_part && integer(2) < 0)
            throw error(errc::invalid_parameter_value, "requested length cannot be negative");
        exec::sql_view const snapshot = session_.transaction()->view();
        require(snapshot, false);
        return store_.read(snapshot, object_id(), is_part ? checked_offset(0, integer(1)) : 0,
                           is_part ? integer(2) : INT64_MAX);
    }

private:
    std::int64_t integer(std::size_t i) const { return arguments_[i].value.i; }
    schema::object_id object_id() const { return static_cast<schema::object_id>(integer(0)); }

    open_large_object& descriptor() const {
        auto const entry = session_.current.large_objects.find(integer(0));
        if (entry == session_.current.large_objects.end())
            throw error(errc::undefined_object, "invalid large-object descriptor: " + std::to_string(integer(0)));
        return entry->second;
    }
    exec::sql_view view() const {
        auto const& snapshot = descriptor().snapshot;
        return snapshot ? *snapshot : store_.current();
    }
    schema::object_id lock_for_descriptor() const {
        if (descriptor().snapshot)
            throw error(errc::object_not_in_prerequisite_state,
                        "large object descriptor " + std::to_string(integer(0)) + " was not opened for writing");
        return store_.lock(descriptor().id).id;
    }

    void require(exec::sql_view const& in, bool writes) const {
        guarded_object const object = store_.find(in, object_id());
        require_any_right(session_.catalog(), session_.role, object, schema::rights::select);
        if (writes) require_any_right(session_.catalog(), session_.role, object, schema::rights::update);
    }

    std::int64_t open() const {
        constexpr std::int64_t write_flag = 0x20000, read_flag = 0x40000;
        if ((integer(1) & (write_flag | read_flag)) == 0)
            throw error(errc::invalid_parameter_value,
                        "invalid flags for opening a large object: " + std::to_string(integer(1)));
        bool const writes = (integer(1) & write_flag) != 0;
        exec::sql_view const snapshot = writes ? store_.current() : session_.transaction()->view();
        require(snapshot, writes);
        open_large_objects& all = session_.current.large_objects;
        std::int64_t const number = all.empty() ? 0 : all.rbegin()->first + 1;
        all[number] = {object_id(), 0, writes ? std::nullopt : std::optional(snapshot),
                       ++session_.routines.trigger_clock};
        return number;
    }

    static std::int64_t checked_offset(std::int64_t base, std::int64_t distance) {
        if (distance >= -base && distance <= large_object_store::most_bytes - base) return base + distance;
        throw error(errc::invalid_parameter_value,
                    "invalid large object seek target: " + std::to_string(base + std::min(distance, INT64_MAX - base)));
    }

    std::int64_t seek() const {
        open_large_object& object = descriptor();
        std::int64_t const whence = integer(2);
        if (whence < 0 || whence > 2)
            throw error(errc::invalid_parameter_value, "invalid whence setting: " + std::to_string(whence));
        return object.position = checked_offset(whence == 0   ? 0
                                                : whence == 1 ? object.position
                                                              : store_.size(view(), object.id),
                                                integer(1));
    }

    session_core& session_;
    large_object_store store_;
    std::span<nullable_datum const> arguments_;
};

}  // namespace

nullable_datum call_large_object_function(session_core& session, function_id which,
                                          std::span<nullable_datum const> arguments, arena& memory) {
    function_signature const& signature = signature_of(which);
    if (writes_large_objects(which) && session.modes.read_only)
        throw session.refuse_writing("cannot execute " + std::string(signature.name) + "() in a read-only transaction");
    large_object_call call(session, arguments);
    if (signature.result == type_id::bytea || signature.result == type_id::void_)
        return datum{memory.copy(call.bytes_from(which))};
    std::int64_t const number = call.number_from(which);
    if (signature.result == type_id::int4 && number > INT32_MAX) {
        throw error(errc::numeric_value_out_of_range, std::string(signature.name) +
                                                          " result out of range for large-object descriptor " +
                                                          std::to_string(arguments[0].value.i));
    }
    return datum{number};
}

}  // namespace phantomdb::sql
