/// @file A snapshot and its catalog belong together at every step of a commit of DDL. One thread plays both sides, so waiting would hang.
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/table/stored_catalog.hpp>

#include <memory>

#include "support/catch.hpp"
#include "support/folder.hpp"

using namespace phantomdb;

namespace {

/// A transaction that has made a role, and has yet to commit.
struct pending_role {
    pending_role() {
        schema::catalog_edit edit(*before);
        schema::role_descriptor role;
        role.id = id;
        role.name = "clerk";
        edit.put(role);
        exec::stored_catalog::write(transaction, *before, edit.now(), edit.take_changes());
    }

    void take_snapshot() { view = shard->view(); }
    bool snapshot_has_role() const { return view.get(schema::record_key(schema::record_kind::role, id)).has_value(); }

    test::temporary_folder folder;
    std::unique_ptr<mvcc::local_shard> shard = mvcc::local_shard::open(folder / "data");
    exec::stored_catalog catalog{[this] { return shard->begin(); }};
    exec::stored_catalog::shared before = catalog.current();
    schema::object_id id = catalog.new_id();
    exec::sql_transaction transaction = shard->begin();
    exec::sql_view view;
};

}  // namespace

TEST_CASE(
    "a reader gets the old catalog until the commit is visible, and the new one before its session has published it") {
    pending_role ddl;
    auto const take = [&] { ddl.take_snapshot(); };
    exec::stored_catalog::shared seen;
    ddl.catalog.commit_records(ddl.transaction, [&] {
        CHECK(ddl.catalog.pair_with_snapshot(nullptr, take) == ddl.before);
        CHECK(ddl.catalog.is_still(ddl.before->version(), take));
        CHECK_FALSE(ddl.snapshot_has_role());

        ddl.transaction.commit();
        CHECK_FALSE(ddl.catalog.is_still(ddl.before->version(), take));
        seen = ddl.catalog.pair_with_snapshot(ddl.before, take);
        CHECK(seen->role(ddl.id) != nullptr);
        CHECK(ddl.snapshot_has_role());
    });
    CHECK(ddl.catalog.current() == seen);
    CHECK(seen->role(10) == ddl.before->role(10));
}

TEST_CASE("a commit that becomes visible around the snapshot does not part it from its catalog") {
    for (bool const commits_first : {true, false}) {
        pending_role ddl;
        ddl.catalog.commit_records(ddl.transaction, [&] {
            auto const seen = ddl.catalog.pair_with_snapshot(nullptr, [&] {
                if (commits_first && ddl.transaction.is_active()) ddl.transaction.commit();
                ddl.take_snapshot();
                if (ddl.transaction.is_active()) ddl.transaction.commit();
            });
            CHECK((seen->role(ddl.id) != nullptr) == ddl.snapshot_has_role());
        });
    }
}

TEST_CASE("a writer that has got a lock from a commit of DDL sees its catalog") {
    pending_role ddl;
    ddl.catalog.commit_records(ddl.transaction, [&] {
        CHECK(ddl.catalog.settled_version() == ddl.before->version());
        ddl.transaction.commit();
        CHECK(ddl.catalog.settled_version() != ddl.before->version());
        CHECK(ddl.catalog.settled()->role(ddl.id) != nullptr);
    });
}
