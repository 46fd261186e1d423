/// @file Implements the cache of open models. Its key is the digest, so an entry can never be outdated.
#pragma once

#include <phantomdb/codec/digest.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/sql/models/stored_models.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>

#include <list>
#include <mutex>

namespace phantomdb::sql {

namespace {

/// Visits the rows with this first column. It scans, because a restore adds the primary keys only after all rows.
void each_model_row(schema::table_layout const& layout, exec::sql_view const& view, std::string_view wanted,
                    function_ref<void(std::string_view row)> visit) {
    auto rows = view.scan(storage::object_prefix(layout.table->id), storage::object_end(layout.table->id),
                          codec::wanted_values{1});
    for (storage::slice row; rows.next(row); check_cancelled()) {
        if (std::string_view(layout.read(row.value, 0).value.t) == wanted) visit(*view.get(row.key));
    }
}

}  // namespace

std::string digest_of(models::model_files const& files) {
    auto const hash = [](std::string_view bytes) {
        auto const digest = codec::sha256(bytes);
        return std::string(digest.begin(), digest.end());
    };
    std::string list;
    for (auto const& [name, contents] : files) list.append(name).append(1, '\0').append(hash(contents));
    return hash(list);
}

shared_model cached_model(std::string const& digest, function_ref<std::unique_ptr<models::model>()> open) {
    constexpr std::size_t capacity = 16;
    struct slot {
        std::timed_mutex opening;
        shared_model model;
    };
    // Models are not closed at exit, when their runtime may be gone.
    static auto& recent = *new std::list<std::pair<std::string, std::shared_ptr<slot>>>();
    static std::mutex mutex;
    std::unique_lock hold(mutex);
    auto const known = std::ranges::find_if(recent, [&](auto const& entry) { return entry.first == digest; });
    if (known != recent.end()) recent.splice(recent.begin(), recent, known);
    else recent.emplace_front(digest, std::make_shared<slot>());
    if (recent.size() > capacity) recent.pop_back();
    std::shared_ptr<slot> const entry = recent.front().second;
    hold.unlock();

    std::unique_lock opening(entry->opening, std::try_to_lock);
    while (!opening && !opening.try_lock_until(std::chrono::system_clock::now() + std::chrono::milliseconds(20)))
        check_cancelled();
    if (!entry->model) entry->model = open();
    return entry->model;
}

shared_model find_model(exec::model_tables const& tables, exec::sql_view const& view, std::string_view name) {
    std::string digest;
    if (tables.names) {
        schema::table_layout const layout(tables.names);
        each_model_row(layout, view, name, [&](std::string_view row) { digest = layout.read(row, 1).value.t; });
    }
    if (digest.empty())
        throw error(errc::undefined_object, "model \"" + std::string(name) + "\" does not exist")
            .with_hint("Load it with phantom.load_model.");
    return cached_model(digest, [&] {
        schema::table_layout const layout(tables.files);
        std::map<std::pair<std::string, std::int64_t>, std::string> parts;
        each_model_row(layout, view, digest, [&](std::string_view row) {
            parts[{std::string(layout.read(row, 1).value.t), layout.read(row, 2).value.i}] =
                layout.read(row, 3).value.t;
        });
        models::model_files files;
        for (; !parts.empty(); parts.erase(parts.begin())) files[parts.begin()->first.first] += parts.begin()->second;
        if (digest_of(files) != digest)
            throw error(errc::data_corrupted,
                        "the stored files of model \"" + std::string(name) + "\" are changed or incomplete")
                .with_hint("Load it again with phantom.load_model.");
        return models::open_model(files);
    });
}

}  // namespace phantomdb::sql
