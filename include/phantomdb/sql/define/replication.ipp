/// @file Defines what sql/define/replication.hpp declares.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/schema/inheritance.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/replication.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/replication/subscription_records.hpp>
#include <phantomdb/table/definition_locks.hpp>
#include <phantomdb/value/interval_text.hpp>

#include <boost/algorithm/string/classification.hpp>
#include <boost/algorithm/string/split.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::sql::ddl {

namespace {

/// The value of an option as text; a bare number counts as its digits.
std::string replication_option_text(ast option) {
    ast const argument = option["arg"];
    if (!argument) throw wrong_option(option.text("defname"), "a value");
    if (argument.is("Integer")) return std::to_string(argument.number("ival"));
    if (argument.is("Float")) return std::string(argument.text("fval"));
    if (!argument.is("TypeName")) return std::string(argument.text("sval"));
    std::string name;
    for (std::string_view const part : argument.names("names")) name += (name.empty() ? "" : ".") + quote_name(part);
    return name;
}

void set_feed_options(session_context& session, schema::table_descriptor& table, ast_list options, bool resets) {
    for (ast option : options) {
        if (option.text("defname") != "keep_changes") continue;
        std::int64_t seconds = 0;
        if (!resets) {
            interval const period = parse_interval(replication_option_text(option), -1);
            seconds = (std::int64_t{period.months} * 30 + period.days) * 86'400 + period.microseconds / 1'000'000 +
                      (period.microseconds % 1'000'000 > 0);
        }
        set_keep_seconds(session.edit().now(), table, seconds);
    }
}

/// One statement about publications or subscriptions: changes a copy of the database's descriptor, and stores it in the end.
class replication_statement {
public:
    replication_statement(session_context& session, ast node, std::string_view text)
        : session_(session), node_(node), text_(text), database_(*session.edit().now().database(session.database)) {}
    replication_statement(session_context& session, schema::object_id database)
        : session_(session), database_(*session.edit().now().database(database)) {}

    void create_publication() {
        std::string const name(node_.text("pubname"));
        require_any_right(session_.catalog(), session_.role, guarded_object_of(session_.catalog(), database_),
                          schema::rights::create);
        require_free(publications(), "publication", name);
        if (node_.flag("for_all_tables")) session_.require_superuser("create FOR ALL TABLES publication");
        schema::publication_descriptor publication;
        publication.id = session_.new_id();
        publication.owner = session_.role;
        publication.name = name;
        publication.all_tables = node_.flag("for_all_tables");
        if (publication.all_tables) exclude_new_tables();
        add_tables(publication);
        set_options(publication);
        publications().push_back(std::move(publication));
    }

    void alter_publication() {
        schema::publication_descriptor& publication = own_publication(node_.text("pubname"));
        set_options(publication);
        if (node_.list("pubobjects").empty()) return;
        if (publication.all_tables) {
            throw error(errc::object_not_in_prerequisite_state,
                        "publication \"" + publication.name + "\" is defined as FOR ALL TABLES")
                .with_detail("Tables cannot be added to or dropped from FOR ALL TABLES publications.");
        }
        if (node_.text("action") == "AP_SetObjects") publication.tables.clear();
        if (node_.text("action") != "AP_DropObjects") return add_tables(publication);
        for (auto const& table : named_tables()) {
            if (std::erase(publication.tables, table->id) == 0)
                throw error(errc::undefined_object, "relation \"" + table->name + "\" is not part of the publication");
        }
    }

    void drop_publications() {
        for (ast object : node_.list("objects")) {
            std::string const name(object.text("sval"));
            if (is_skipped(publications(), "publication", name)) continue;
            std::uint32_t const id = own_publication(name).id;
            std::erase_if(publications(), [&](auto const& publication) { return publication.id == id; });
        }
    }

    void create_subscription() {
        session_.require_superuser("create subscriptions");
        schema::subscription_descriptor subscription;
        subscription.name = node_.text("subname");
        require_free(subscriptions(), "subscription", subscription.name);
        subscription.id = session_.new_id();
        subscription.owner = session_.role;
        subscription.connection = node_.text("conninfo");
        add_publications(subscription);
        set_options(subscription);
        subscriptions().push_back(std::move(subscription));
        session_.note(severity::notice, sqlstate{"00000"}, "phantomd connects to the publisher in the background", {},
                      "phantom.subscriptions shows its progress, or what is blocking it.");
    }

    void alter_subscription() {
        schema::subscription_descriptor& subscription = own_subscription(node_.text("subname"));
        std::string_view const kind = node_.text("kind");
        if (kind == "ALTER_SUBSCRIPTION_SKIP") {
            throw error(errc::feature_not_supported, "ALTER SUBSCRIPTION … SKIP is not supported")
                .with_hint("Rows that cannot be applied are skipped, and listed in phantom.rejected_changes.");
        }
        if (kind == "ALTER_SUBSCRIPTION_CONNECTION") subscription.connection = node_.text("conninfo");
        if (kind == "ALTER_SUBSCRIPTION_SET_PUBLICATION") subscription.publications.clear();
        if (kind == "ALTER_SUBSCRIPTION_DROP_PUBLICATION") remove_publications(subscription);
        else add_publications(subscription);
        set_options(subscription);
    }

    void drop_subscription() {
        std::string const name(node_.text("subname"));
        if (is_skipped(subscriptions(), "subscription", name)) return;
        std::uint32_t const id = own_subscription(name).id;
        replication::erase_subscription_records(*session_.transaction(), id);
        std::erase_if(subscriptions(), [&](auto const& subscription) { return subscription.id == id; });
    }

    void rename(bool is_publication) {
        std::string const name(node_.text("newname"));
        std::string_view const old_name = node_["object"].text("sval");
        std::string& stored = is_publication ? own_publication(old_name).name : own_subscription(old_name).name;
        if (is_publication) require_free(publications(), "publication", name);
        else require_free(subscriptions(), "subscription", name);
        stored = name;
    }

    void change_owner(bool is_publication) {
        give_to(role_of(session_, node_["newowner"])->id, node_["object"].text("sval"), is_publication);
    }

    void reassign_owned(schema::object_id owner, schema::object_id new_owner) {
        bool has_changed = false;
        auto const reassign = [&](auto const& objects, bool is_publication) {
            for (auto const& object : objects) {
                if (object.owner != owner) continue;
                give_to(new_owner, object.name, is_publication);
                has_changed = true;
            }
        };
        if (database_.id == session_.database) reassign(publications(), true);
        reassign(subscriptions(), false);
        if (has_changed) session_.edit().put(database_);
    }

    void drop_owned(schema::object_id owner) {
        if (std::erase_if(publications(), [&](auto const& publication) { return publication.owner == owner; }) > 0)
            finish();
    }

    void give_to(schema::object_id new_owner, std::string_view name, bool is_publication) {
        auto const owner = session_.edit().now().role(new_owner);
        bool const needs_superuser = !is_publication || (own_publication(name).all_tables && !session_.is_superuser());
        std::uint32_t& stored = is_publication ? own_publication(name).owner : own_subscription(name).owner;
        require_membership(session_, owner->id);
        if (is_publication && stored != owner->id && !session_.is_superuser()) {
            require_any_right(session_.catalog(), owner->id, guarded_object_of(session_.catalog(), database_),
                              schema::rights::create);
        }
        if (needs_superuser && !owner->superuser) {
            throw error(errc::insufficient_privilege,
                        "permission denied to change owner of \"" + std::string(name) + "\"")
                .with_hint("The owner of a subscription, or of a publication FOR ALL TABLES, must be a superuser.");
        }
        stored = owner->id;
    }

    /// Stores the database, and gives each table the feed that it needs now.
    void finish() {
        std::uint64_t& origin = database_.replication.origin;
        if (publications().empty() && subscriptions().empty()) origin = 0;
        else if (origin == 0) origin = session_.transaction()->random_number() | 1;
        schema::catalog_edit& edit = session_.edit();
        edit.put(database_);
        for (auto const& [id, table] : session_.catalog().tables()) {
            if (!can_keep_changes(*table) || edit.now().schema(table->schema)->database != database_.id) continue;
            schema::table_descriptor next = *edit.now().table(id);
            if (subscriptions().empty()) next.feed.keeps_versions = false;
            next.feed = required_feed(edit.now(), next);
            if (next.feed == table->feed) continue;
            if (next.feed.keeps_versions && !has_replica_key(next)) {
                session_.note(
                    severity::warning, errc::warning,
                    "table \"" + next.name +
                        "\" is not sent to PhantomDB subscribers until it has a primary key that is not deferrable");
            }
            session_.lock_for_definition(id);
            edit.put(std::move(next));
        }
    }

private:
    std::vector<schema::publication_descriptor>& publications() { return database_.replication.publications; }
    std::vector<schema::subscription_descriptor>& subscriptions() { return database_.replication.subscriptions; }

    template <class Descriptor>
    static Descriptor* find_named(std::vector<Descriptor>& all, std::string_view name) {
        auto const found = std::ranges::find(all, name, &Descriptor::name);
        return found == all.end() ? nullptr : &*found;
    }
    template <class Descriptor>
    static void require_free(std::vector<Descriptor>& all, std::string const& word, std::string const& name) {
        if (find_named(all, name)) throw error(errc::duplicate_object, word + " \"" + name + "\" already exists");
    }
    template <class Descriptor>
    bool is_skipped(std::vector<Descriptor>& all, std::string const& word, std::string const& name) {
        if (!node_.flag("missing_ok") || find_named(all, name)) return false;
        session_.note(severity::notice, sqlstate{"00000"}, word + " \"" + name + "\" does not exist, skipping");
        return true;
    }
    schema::publication_descriptor& own_publication(std::string_view name) {
        auto* const publication = find_named(publications(), name);
        if (!publication)
            throw error(errc::undefined_object, "publication \"" + std::string(name) + "\" does not exist");
        if (!session_.is_superuser() && !acts_for(session_.catalog(), session_.role, publication->owner))
            throw error(errc::insufficient_privilege, "must be owner of publication " + publication->name);
        return *publication;
    }
    schema::subscription_descriptor& own_subscription(std::string_view name) {
        auto* const subscription = find_named(subscriptions(), name);
        if (!subscription)
            throw error(errc::undefined_object, "subscription \"" + std::string(name) + "\" does not exist");
        if (!session_.is_superuser())
            throw error(errc::insufficient_privilege, "must be owner of subscription " + subscription->name);
        return *subscription;
    }

    // ---- publications ----

    /// Waits for the transactions that create tables or schemas, which share the lock of their schema or database.
    /// Later ones wait in turn, and then start again, because they find that the schema has been rewritten.
    void exclude_new_tables() {
        exec::sql_transaction& transaction = *session_.transaction();
        // It waits without its other locks, because the holder may need one of them next.
        auto const lock = [&, held = transaction.locks()](schema::object_id id) {
            if (transaction.lock(exec::object_lock_key(id), mvcc::lock_mode::update, mvcc::lock_wait::skip))
                return true;
            transaction.release_locks_since(held);
            transaction.lock(exec::object_lock_key(id));
            return false;
        };
        std::vector<schema::object_id> wanted{database_.id};
        for (auto const& [id, home] : session_.catalog().schemas()) {
            if (home->database != database_.id || schema::is_temporary_schema(id, home->name)) continue;
            wanted.push_back(id);
            session_.edit().put(*home);
        }
        while (!std::ranges::all_of(wanted, lock)) session_.cancel.check();
        if (session_.context().has_outdated_catalog()) throw exec::definitions_moved();
    }

    std::vector<std::shared_ptr<schema::table_descriptor const>> named_tables() {
        std::vector<std::shared_ptr<schema::table_descriptor const>> tables;
        for (ast object : node_.list("pubobjects")) {
            ast const named = object["pubtable"];
            if (!named || named.has("whereClause") || !named.list("columns").empty()) {
                throw error(errc::feature_not_supported, "a publication takes whole tables, by their names")
                    .with_detail("TABLES IN SCHEMA, lists of columns and WHERE are not supported.");
            }
            auto table = table_named(session_, name_of(named["relation"]), text_);
            // Partitions are not listed: they are published for as long as they are attached.
            auto family = named["relation"].flag("inh") && !table->is_partitioned()
                              ? schema::descendants_of(session_.catalog(), *table)
                              : decltype(tables)();
            family.insert(family.begin(), std::move(table));
            for (auto& member : family) {
                if (std::ranges::count(tables, member) == 0) tables.push_back(std::move(member));
            }
        }
        return tables;
    }

    /// Throws `invalid_parameter_value` if the table cannot be published.
    void prepare_member(schema::table_descriptor const& table) {
        if (table.is_partitioned() && !schema::is_temporary(table)) {
            // This conflicts with a transaction that adds a partition, which would otherwise get no feed.
            session_.lock_for_definition(table.id);
            session_.edit().put(table);
            return;
        }
        auto const refusal = [&] {
            return error(errc::invalid_parameter_value, "cannot add relation \"" + table.name + "\" to publication");
        };
        if (!can_keep_changes(table))
            throw refusal().with_detail("It is a temporary table, a system table or a materialized view.");
        if (!has_replica_key(table)) throw refusal().with_hint("Give it a primary key that is not deferrable.");
    }

    void add_tables(schema::publication_descriptor& publication) {
        for (auto const& table : named_tables()) {
            require_relation_owner(session_, {schema::relation_type::table, table->id, 0});
            prepare_member(*table);
            for (auto const& partition : schema::partitions_of(session_.catalog(), *table)) prepare_member(*partition);
            if (std::ranges::count(publication.tables, table->id) > 0) {
                throw error(
                    errc::duplicate_object,
                    "relation \"" + table->name + "\" is already member of publication \"" + publication.name + "\"");
            }
            publication.tables.push_back(table->id);
        }
    }

    void set_options(schema::publication_descriptor& publication) {
        std::set<std::string> names;
        for (ast option : node_.list("options")) {
            std::string const name(option.text("defname"));
            if (!names.insert(name).second) throw error(errc::syntax_error, "conflicting or redundant options");
            if (name == "publish_via_partition_root") {
                publication.via_root = option_flag(option);
                continue;
            }
            if (name != "publish")
                throw error(errc::syntax_error, "unrecognized publication parameter: \"" + name + "\"");
            std::vector<std::string> words;
            boost::split(words, boost::to_lower_copy(replication_option_text(option)), boost::is_any_of(", "));
            publication.kinds.clear();
            for (std::string const& word : words) {
                if (word.empty()) continue;
                if (word != "insert" && word != "update" && word != "delete" && word != "truncate") {
                    throw error(errc::syntax_error,
                                "unrecognized value for publication option \"publish\": \"" + word + "\"");
                }
                publication.kinds += static_cast<char>(word[0] - 'a' + 'A');
            }
        }
    }

    // ---- subscriptions ----

    void add_publications(schema::subscription_descriptor& subscription) {
        for (std::string_view const name : node_.names("publication")) {
            if (std::ranges::count(subscription.publications, name) > 0)
                throw error(errc::duplicate_object,
                            "publication name \"" + std::string(name) + "\" used more than once");
            subscription.publications.emplace_back(name);
        }
    }
    void remove_publications(schema::subscription_descriptor& subscription) {
        for (std::string_view const name : node_.names("publication")) {
            if (std::erase(subscription.publications, name) > 0) continue;
            throw error(errc::invalid_object_definition, "publication \"" + std::string(name) +
                                                             "\" is not in subscription \"" + subscription.name + "\"");
        }
        if (subscription.publications.empty())
            throw error(errc::invalid_object_definition, "cannot drop all the publications from a subscription");
    }

    void set_options(schema::subscription_descriptor& subscription) {
        // These steer PostgreSQL's slots and workers. New tables of a publication are always noticed.
        constexpr std::string_view vain[] = {"create_slot", "slot_name",        "binary",  "streaming",
                                             "two_phase",   "disable_on_error", "refresh", "synchronous_commit"};
        for (ast option : node_.list("options")) {
            std::string const name(option.text("defname"));
            if (name == "enabled") subscription.enabled = option_flag(option);
            else if (name == "connect") subscription.enabled = subscription.enabled && option_flag(option);
            else if (name == "copy_data") subscription.copies = option_flag(option);
            else if (name == "conflict") set_conflict_rule(subscription, replication_option_text(option));
            else if (std::ranges::count(vain, name) > 0)
                note_no_effect(session_, "subscription parameter \"" + name + "\"");
            else throw error(errc::syntax_error, "unrecognized subscription parameter: \"" + name + "\"");
        }
    }

    void set_conflict_rule(schema::subscription_descriptor& subscription, std::string const& rule) {
        subscription.merge_schema.clear();
        subscription.merge_function.clear();
        if (rule == "newest") return;
        auto const parts = schema::split_name(rule);
        schema::catalog const& catalog = session_.catalog();
        for (auto const& [id, routine] : catalog.all<schema::routine_descriptor>()) {
            auto const home = catalog.schema(routine->schema);
            if (routine->name != parts.back() || home->database != database_.id || !replication::merged_type(*routine))
                continue;
            auto const path = session_.names().search_path;
            if (parts.size() > 1 ? home->name != parts[parts.size() - 2] : std::ranges::count(path, home->id) == 0)
                continue;
            subscription.merge_schema = home->name;
            subscription.merge_function = routine->name;
            return;
        }
        throw error(errc::invalid_parameter_value, "invalid value for \"conflict\": \"" + rule + "\"")
            .with_hint("Specify 'newest', or name a function that takes two rows of a table and returns one.");
    }

    session_context& session_;
    ast node_;
    std::string_view text_;
    schema::database_descriptor database_;
};

}  // namespace

std::string define_replication(session_context& session, ast node, std::string_view text) {
    std::string_view const kind = node.kind();
    bool const is_publication = kind.ends_with("PublicationStmt") || object_type_of(node) == "OBJECT_PUBLICATION";
    replication_statement statement(session, node, text);
    if (kind == "CreatePublicationStmt") statement.create_publication();
    else if (kind == "AlterPublicationStmt") statement.alter_publication();
    else if (kind == "DropStmt") statement.drop_publications();
    else if (kind == "CreateSubscriptionStmt") statement.create_subscription();
    else if (kind == "AlterSubscriptionStmt") statement.alter_subscription();
    else if (kind == "DropSubscriptionStmt") statement.drop_subscription();
    else if (kind == "RenameStmt") statement.rename(is_publication);
    else statement.change_owner(is_publication);
    statement.finish();
    std::string const verb = kind.starts_with("Create") ? "CREATE" : kind.starts_with("Drop") ? "DROP" : "ALTER";
    return verb + (is_publication ? " PUBLICATION" : " SUBSCRIPTION");
}

void reassign_replication(session_context& session, schema::object_id owner, schema::object_id new_owner) {
    std::vector<schema::object_id> databases;  // As in PostgreSQL, subscriptions are shared objects.
    for (auto const& entry : session.edit().now().databases()) databases.push_back(entry.first);
    for (schema::object_id const database : databases)
        replication_statement(session, database).reassign_owned(owner, new_owner);
}

void drop_owned_publications(session_context& session, schema::object_id owner) {
    replication_statement(session, {}, {}).drop_owned(owner);
}

void begin_feed(session_context& session, schema::table_descriptor& table, ast_list options) {
    set_feed_options(session, table, options, false);
    table.feed = required_feed(session.edit().now(), table);
}

void alter_feed(session_context& session, schema::object_id id, ast_list options, bool resets) {
    schema::table_descriptor table = *session.edit().now().table(id);
    schema::feed_descriptor const before = table.feed;
    set_feed_options(session, table, options, resets);
    table.feed = required_feed(session.edit().now(), table);
    if (table.feed != before) session.edit().put(std::move(table));
}

void require_no_subscriptions(schema::database_descriptor const& database) {
    if (database.replication.subscriptions.empty()) return;
    throw error(errc::object_in_use,
                "database \"" + database.name + "\" is being used by logical replication subscription")
        .with_hint("Drop its subscriptions first.");
}

}  // namespace phantomdb::sql::ddl
