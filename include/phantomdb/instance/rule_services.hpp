/// @file Defines `rule_services`: what rules of tables ask of a session, answered in programs without SQL. Private to the library.
///
/// A typed transaction counts as a session of its own, of the superuser `postgres`: its settings and advisory locks end with it.
/// It has the process id 0; there are no other sessions to interrupt, no counters to reset, and no cluster.
#pragma once

#include <phantomdb/functions/system_services.hpp>
#include <phantomdb/instance/system/advisory_locks.hpp>
#include <phantomdb/instance/system/caller.hpp>
#include <phantomdb/value/object_names.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb {

/// Belongs to one transaction, and is destroyed when that ends. One thread at a time.
class rule_services final : public exec::system_services, sql::system_caller, object_names {
public:
    /// Where the answers come from; all of it borrowed.
    struct sources {
        data_directory::engine& directory;
        exec::stored_catalog::shared const& catalog;  ///< may be replaced between statements
        database_place const& place;
        exec::taken_numbers& numbers;
        exec::sql_transaction& transaction;
        std::int64_t began = 0;
    };

    explicit rule_services(sources const& from) : from_(from) {}
    rule_services(rule_services const&) = delete;
    rule_services& operator=(rule_services const&) = delete;

    /// The surroundings of a rule that depends on settings or names. Throws as `sql::configuration` does.
    exec::call_context call(arena& memory, exec::random_stream& random);
    /// To be called last before the commit: leaves the record that `phantom.transaction_id()` has promised.
    void record_outcome();

    nullable_datum ask(function_id which, exec::call_context& context,
                       std::span<nullable_datum const> arguments) override;
    /// 0A000: no rule can call a function that returns rows.
    void check_database(exec::call_context&, std::function<bool(std::span<nullable_datum const>)> const&) override;

private:
    class own_functions;

    data_directory::engine& directory() const override { return from_.directory; }
    exec::sql_transaction& transaction() const override { return from_.transaction; }
    schema::catalog const& catalog() const override { return catalog_ ? *catalog_ : *from_.catalog; }
    sql::object_lookup objects() const override { return {names_, from_.place.database, sql::read_written_type}; }
    schema::object_id role() const override { return role_; }
    bool is_superuser() const override { return names_.role == 0; }
    sql::session_settings const& settings() const override { return *settings_; }
    std::string setting(std::string_view name) const override;
    exec::taken_numbers& numbers() const override { return from_.numbers; }
    std::mutex& backup_mutex() const override { return from_.directory.surroundings->backup_mutex; }
    void require_writing(char const* refusal) const override;
    void check_interrupts() const override {}

    std::uint32_t find(type_id type, std::string_view name) const override { return objects().find(type, name); }
    void append(std::string& out, type_id type, std::uint32_t id) const override { objects().append(out, type, id); }
    enum_type const* find_enum(std::uint32_t id) const override;
    type_id find_subtype(std::uint32_t id) const override { return schema::describe_subtype(catalog(), id); }
    std::shared_ptr<record_type const> find_record(std::uint32_t id) const override {
        return schema::describe_record(catalog(), id);
    }
    schema::catalog const* find_catalog() const override { return &catalog(); }

    void follow_settings();

    sources from_;
    // Both null until the first `call`: immutable functions need neither.
    exec::stored_catalog::shared catalog_;
    std::shared_ptr<sql::session_settings const> settings_;
    // What `follow_settings` derives from these two.
    format_settings formats_;
    exec::session_facts facts_;
    sql::name_space names_;
    schema::object_id role_ = 0;

    sql::advisory_locks advisory_locks_;
    std::string outcome_id_;
};

}  // namespace phantomdb
