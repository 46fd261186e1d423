/// @file Defines what sql/define/descriptions.hpp declares.
#pragma once

#include <phantomdb/catalog/comment_places.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/descriptions.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

/// Takes the rows of the query. Where a join gives several for one row of pg_description, the first counts.
class description_changes final : public result_sink {
public:
    explicit description_changes(bool is_update) : is_update_(is_update) {}

    std::set<schema::comment_address> removed;
    std::vector<schema::stray_comment> added;

    void begin_rows(std::vector<result_column> const&) override {}
    bool rows(row_block const& block) override {
        for (std::size_t row = 0; row < block.rows; ++row) {
            auto const address_at = [&](std::size_t first) {
                return schema::comment_address{static_cast<schema::object_id>(block.columns[first][row].i),
                                               static_cast<schema::object_id>(block.columns[first + 1][row].i),
                                               static_cast<std::int32_t>(block.columns[first + 2][row].i)};
            };
            if (!removed.insert(address_at(0)).second || !is_update_) continue;
            std::size_t column = new_row;
            for (std::string const name : {"objoid", "classoid", "objsubid", "description"}) {
                if (block.nulls[column++][row] == 0) continue;
                throw error(errc::not_null_violation,
                            "null value in column \"" + name +
                                "\" of relation \"pg_description\" violates not-null constraint");
            }
            added.push_back({address_at(new_row), std::string(block.columns[width - 1][row].t)});
        }
        return true;
    }

    static constexpr std::size_t new_row = 3, width = 7;

private:
    bool is_update_;
};

/// The comment that each touched address has afterwards; empty: none.
std::map<schema::comment_address, std::string> comments_after(name_context& session,
                                                              description_changes const& changes) {
    std::set<schema::comment_address> taken;
    each_description(session.catalog(), session.database, [&](auto const& address, std::string const&) {
        if (!changes.removed.contains(address)) taken.insert(address);
    });
    std::map<schema::comment_address, std::string> comments;
    for (schema::comment_address const& address : changes.removed) comments[address];
    for (auto const& [address, text] : changes.added) {
        if (!taken.insert(address).second) {
            throw error(errc::unique_violation,
                        "duplicate key value violates unique constraint \"pg_description_o_c_o_index\"")
                .with_detail("Key (objoid, classoid, objsubid)=(" + std::to_string(address.object) + ", " +
                             std::to_string(address.system_table) + ", " + std::to_string(address.column) +
                             ") already exists.");
        }
        comments[address] = text;
    }
    return comments;
}

void store_comments(session_context& session, std::map<schema::comment_address, std::string> const& comments) {
    schema::catalog_edit& edit = session.edit();
    auto strays = comments;
    each_commented_object(session.catalog(), session.database, [&](auto const& object) {
        bool is_touched = false;
        each_comment_place(object, [&](auto const& address, auto const&) { is_touched |= comments.contains(address); });
        if (!is_touched) return;
        auto next = object;
        each_comment_place(next, [&](schema::comment_address const& address, std::string& comment) {
            if (strays.erase(address) > 0) comment = comments.at(address);
        });
        edit.put(std::move(next));
    });
    schema::database_descriptor database = *edit.now().database(session.database);
    bool const has_lost_some =
        std::erase_if(database.stray_comments, [&](auto const& one) { return comments.contains(one.address); }) > 0;
    std::erase_if(strays, [](auto const& one) { return one.second.empty(); });
    for (auto const& [address, text] : strays) database.stray_comments.push_back({address, text});
    if (has_lost_some || !strays.empty()) edit.put(std::move(database));
}

}  // namespace

std::string change_descriptions(session_core& session, bound_statement const& bound,
                                std::function<void(row_forwarder&)> const& run) {
    if (session.modes.read_only)
        throw session.refuse_writing("cannot execute " + bound.tag + " in a read-only transaction");
    if (!session.is_superuser()) refuse_access("table", "pg_description");
    if (session.output.kept_notices != nullptr)
        throw error(errc::feature_not_supported, "pg_description cannot be changed while a DDL statement runs");
    session.see_group();
    std::vector<result_column> const columns(description_changes::width);
    return *until_settled(session, [&]() -> std::optional<std::string> {
        // The plan is not made anew, so the tables that it reads must be what they were.
        if (std::ranges::any_of(bound.tables, [&](auto const& table) {
                return table->id >= schema::first_user_id && session.catalog().table(table->id) != table;
            }))
            throw error(errc::serialization_failure, "could not serialize access due to concurrent update");
        description_changes changes(bound.tag == "UPDATE");
        row_forwarder rows(changes, columns, session.running.spare_block);
        run(rows);
        if (!changes.removed.empty()) {
            store_comments(session, comments_after(session, changes));
            ++session.routines.nested_definitions;  // a statement around this one cannot take it back and run again
        }
        return bound.tag + " " + std::to_string(changes.removed.size());
    });
}

}  // namespace phantomdb::sql::ddl
