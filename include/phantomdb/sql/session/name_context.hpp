/// @file Defines `name_context`, by which a session resolves names and checks privileges. Private to the library.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/instance/settings.hpp>
#include <phantomdb/instance/transaction_context.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/session.hpp>
#include <phantomdb/sql/session/catalog_names.hpp>
#include <phantomdb/sql/session/temporary_objects.hpp>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace phantomdb::sql {

struct bind_context;

/// The roles from which a session's current role derives.
struct session_authorization {
    schema::object_id login_role = 0;
    schema::object_id session_role = 0;  ///< SET SESSION AUTHORIZATION changes it.
    std::string start_role = "none";     ///< RESET ROLE returns to it.
    bool acts_as_definer = false;        ///< A SECURITY DEFINER routine, or code that acts like one, has set the role.
};

/// The database, roles and settings of a session, and the catalog of its transaction. The session's thread uses it.
class name_context {
public:
    name_context(name_context const&) = delete;
    name_context& operator=(name_context const&) = delete;

    instance::shared_state& shared;
    session_options options;
    session_settings settings;
    schema::object_id database = 0;
    schema::object_id role = 0;  ///< whose rights count: the session's own, or that of SET ROLE
    session_authorization authorization;
    exec::session_facts facts;
    catalog_names objects;  ///< It prints and reads regclass and related types.
    temporary_objects temporary;

    /// Returns the session's own transaction context, or that of the typed transaction to which it is attached.
    transaction_context& context() const { return *context_; }
    schema::catalog const& catalog() const { return *context_->catalog; }
    /// Returns the catalog without the transaction's own DDL.
    schema::catalog const& committed_catalog() const { return context_->committed_catalog(); }

    name_space names() const;
    name_space names_in(schema::catalog const& catalog) const;
    bind_context binding() const;
    /// The first schema of the search path that exists, or the named one, to create things in. 3F000.
    schema::schema_descriptor const& creation_schema(std::string_view explicit_name) const;
    /// The first schema of the search path that exists; null where none does.
    schema::schema_descriptor const* current_schema(schema::catalog const& now) const;
    /// Whether the session's role has the right USAGE on a schema.
    bool may_use(schema::catalog const& now, schema::schema_descriptor const& place) const;
    /// SET ROLE, or SET SESSION AUTHORIZATION; an empty name is that of the start. 22023, 42501.
    void set_role(std::string_view setting, std::string_view name, session_settings::scope where);

    /// The session's role as it is now; null once it was dropped.
    std::shared_ptr<schema::role_descriptor const> own_role() const;
    bool is_superuser() const;
    /// 42501 unless the session's role is a superuser.
    void require_superuser(std::string_view what) const;

    /// Makes the next statement look up `facts.schema` again. A caller that sets `role` directly needs this.
    void forget_current_schema() { schema_seen_ = {}; }
    /// Applies the settings that limit memory and temporary files to the session's spill account.
    void apply_spill_settings() {
        if (auto const& now = settings.active(); spill_) {
            spill_->configure(now.work_memory_kb, now.operator_memory_kb, now.temp_file_limit_kb,
                              now.logged_temp_file_kb);
        }
    }

protected:
    /// `core` is the session that this is a part of. It is not used during the construction.
    name_context(session_core& core, instance::shared_state& where, session_options wanted,
                 std::function<void(std::string const&)> warn_of_types);
    ~name_context() = default;

    void settle_roles();

    std::shared_ptr<configuration::snapshot const> configured_;  // `settings` were made from it.
    std::shared_ptr<storage::spill_account> spill_;  // It outlives the transaction, and is null without a directory.
    std::pair<std::uint64_t, std::uint64_t> schema_seen_{};  // The catalog and settings versions of `facts.schema`.
    transaction_context own_context_;
    transaction_context* context_ = &own_context_;
    std::map<std::string, schema::object_id, std::less<>> roles_set_;  // by the names that the settings hold

private:
    std::function<void(std::string const&)> warn_of_types_;
};

}  // namespace phantomdb::sql
