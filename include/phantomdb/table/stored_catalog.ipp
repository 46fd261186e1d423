/// @file Defines how `stored_catalog` creates, writes and commits a catalog.
#pragma once

#include <phantomdb/schema/engine_records.hpp>
#include <phantomdb/table/feed/slot_records.hpp>
#include <phantomdb/table/leader_questions.hpp>
#include <phantomdb/table/stored_catalog.hpp>

namespace phantomdb::exec {

stored_catalog::stored_catalog(std::function<sql_transaction()> const& begin,
                               published_catalog::system_objects add_system)
    : published_(
          std::make_unique<published_catalog>([begin] { return committed_view(begin()); }, std::move(add_system))) {
    if (reload()) return;
    schema::catalog const nothing;
    schema::catalog_edit edit(nothing);
    found_empty(edit);
    sql_transaction transaction = begin();
    write(transaction, nothing, edit.now(), edit.take_changes());
    write_header(transaction, new_public_version());
    transaction.commit();
    reload();
}

void stored_catalog::add_system(published_catalog::system_objects add) {
    change_in_progress const changing(*this);
    published_->add_system(std::move(add), new_public_version());
}

schema::object_id stored_catalog::new_id(schema::object_id count) { return next_id_.fetch_add(count); }

schema::object_id stored_catalog::new_id(sql_transaction& transaction, schema::object_id count) {
    if (transaction.choose_leader() == nullptr) return new_id(count);
    // A new leader does not know which ids the last one gave to transactions that are still open here.
    auto const first =
        codec::unpack<schema::object_id>(ask_leader(*transaction.link(), take_object_ids{count, next_id_.load()}));
    raise(next_id_, first + count);
    return first;
}

void stored_catalog::write(sql_transaction& transaction, schema::catalog const& before, schema::catalog const& next,
                           schema::changed_objects const& changes) {
    for (auto [kind, id] : changes) {
        std::string key = schema::record_key(kind, id);
        if (auto record = schema::record_of(next, kind, id)) transaction.put(key, *record);
        else transaction.erase(key);
        preserve_definition(transaction, before, next, kind, id);
        if (kind == schema::record_kind::table) {
            schema::change_engine_records(transaction, before.table(id).get(), next.table(id).get());
            change_feed_records(transaction, before.table(id).get(), next.table(id).get());
        }
    }
}

void stored_catalog::commit_ahead(sql_transaction& ahead) {
    std::unique_lock hold(commit_mutex_, std::defer_lock);
    if (!ahead.leaves_catalog_to_leader()) hold.lock();  // else the leader writes the header anew
    write_header(ahead, version());
    ahead.commit();
}

void stored_catalog::commit(sql_transaction& transaction, shared next, own_definitions const& own) {
    if (transaction.leaves_catalog_to_leader()) return void(transaction.commit());
    change_in_progress const changing(*this);
    if (shared const newest = current(); newest->version() != own.base->version() || private_versions_ != 0)
        next = joined(*newest, *next, own.objects, new_public_version());
    write_header(transaction, next->version());
    published_->stage(std::move(next));
    try {
        published_->publish_staged(transaction.commit());
    } catch (...) {
        published_->stage(nullptr);
        throw;
    }
}

stored_catalog::shared stored_catalog::pair_during_change(function_ref<void()> take_snapshot) const {
    for (shared before = published_->catch_up();;) {
        take_snapshot();
        shared after = published_->catch_up();
        if (after == before) return after;
        before = std::move(after);
    }
}

sql_view stored_catalog::committed_view(sql_transaction transaction) {
    sql_view view = transaction.view();
    transaction.commit();  // It has written nothing, and is not to count as a rollback.
    return view;
}

bool stored_catalog::reload() {
    auto const header = published_->reload();
    if (!header) return false;
    raise(next_id_, header->next_id);
    raise(next_version_, header->version + 1);
    return true;
}

stored_catalog::shared stored_catalog::joined(schema::catalog const& committed, schema::catalog const& own,
                                              schema::changed_objects const& objects, std::uint64_t version) {
    schema::catalog_edit edit(committed);
    edit.take_over(objects, own);
    return std::move(edit).finish(version);
}

void stored_catalog::found_empty(schema::catalog_edit& edit) {
    schema::role_descriptor role;
    role.id = 10;
    role.name = "postgres";
    role.superuser = role.creates_roles = role.creates_databases = true;
    role.replicates = role.bypasses_row_security = true;
    edit.put(role);
    struct {
        char const* name;
        schema::object_id id, schema;
    } const databases[] = {{"template1", 1, 2201}, {"postgres", 5, 2200}};
    for (auto const& one : databases) {
        schema::database_descriptor database;
        database.id = one.id;
        database.name = one.name;
        database.is_template = database.name == "template1";
        edit.put(database);
        schema::schema_descriptor home;
        home.id = one.schema;
        home.database = one.id;
        home.name = "public";
        home.access = schema::access_of_public_schema();
        home.comment = schema::comment_of_public_schema;
        edit.put(home);
    }
}

}  // namespace phantomdb::exec
