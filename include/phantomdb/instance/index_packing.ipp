/// @file Decides when search indexes are packed.
///
/// Packing rewrites one block for each term, so it is cheaper for many deltas at once. An index is packed when it has
/// `batch_deltas`, or when its backlog has stopped changing.
#pragma once

#include <phantomdb/env/repeating_task.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/index_packing.hpp>
#include <phantomdb/table/index/index_method.hpp>
#include <phantomdb/table/postings/packer.hpp>

#include <map>
#include <mutex>

namespace phantomdb {

class index_packing::worker {
public:
    explicit worker(data_directory::engine& engine) : parts(engine) {}

    void notice(schema::catalog const& catalog) noexcept {
        if (!task_.can_start()) return;
        auto const has_search_index = [](auto const& entry) {
            return std::ranges::any_of(entry.second->indexes, &schema::index_descriptor::is_search);
        };
        if (std::none_of(catalog.tables().begin(), catalog.tables().end(), has_search_index)) return;
        try {
            task_.start(pause, [this] {
                if (is_enabled) round();
                return pause;
            });
        } catch (std::exception const&) {
            return;  // The next schema change tries again.
        }
    }

    void stop() { task_.stop(); }

    bool takes_writes() const {
        try {
            if (parts.group.refuse_writes) parts.group.refuse_writes();
            return true;
        } catch (error const&) {
            return false;
        }
    }

    /// Packs while `goes_on` accepts the number of packed deltas, and returns that number. A crash may lose a commit, and
    /// then the deltas are still there.
    std::uint64_t pack(schema::object_id table, schema::object_id index, function_ref<bool(std::uint64_t)> goes_on) {
        auto const described = parts.catalog->current()->table(table);
        if (!described) return 0;
        schema::table_layout const layout(described);
        auto const target = std::ranges::find(layout.indexes, index, &schema::table_layout::index::id);
        if (target == layout.indexes.end() || !target->has_method()) return 0;
        auto const pass = exec::method_of(*target).make_packer({layout, *target});
        if (!pass) return 0;
        auto const is_current = [&] { return parts.catalog->current()->table(table) == described; };
        while (goes_on(pass->packed())) {
            std::lock_guard const hold(step_mutex_);
            if (pass->step(parts.begin({.synchronous = false}), is_current) != postings::packer::outcome::more) break;
        }
        return pass->packed();
    }

    data_directory::engine& parts;
    std::atomic<bool> is_enabled{false};

private:
    static constexpr std::uint64_t batch_deltas = 65'536, idle_deltas = 256;
    static constexpr std::chrono::milliseconds pause{500};

    struct progress {
        std::uint64_t backlog = 0;
        std::uint64_t idle_state = 0;  // The index needs no look while the newest snapshot has this state.
    };

    void round() noexcept {
        cancellable const stops(&task_.is_stopping());
        auto const catalog = parts.catalog->current();
        if (std::exchange(catalog_version_, catalog->version()) != catalog->version())
            std::erase_if(indexes_, [&](auto const& entry) { return !catalog->table(entry.first.first); });
        for (auto const& [id, table] : catalog->tables()) {
            for (schema::index_descriptor const& index : table->indexes) {
                try {
                    if (index.is_search()) pack_if_due(id, index, indexes_[{id, index.id}]);
                } catch (...) {
                    continue;  // The next round tries again. A lasting failure raises the alert for the backlog, and VACUUM reports it.
                }
            }
        }
    }

    void pack_if_due(schema::object_id table, schema::index_descriptor const& index, progress& state) {
        std::uint64_t const commits = storage::state_of(parts.view().base());
        if (commits == state.idle_state || !takes_writes()) return;
        if (!parts.view().is_reachable(storage::object_prefix(index.id), storage::object_end(index.id))) return;
        std::uint64_t const before = std::exchange(state.backlog, postings::backlog_of(parts.view(), index.id));
        std::uint64_t const weighted = state.backlog * postings::backlog_weight(index);
        if (weighted < idle_deltas) state.idle_state = commits;
        if (weighted < (state.backlog == before ? idle_deltas : batch_deltas)) return;
        // The pass is bounded, so that steady writes to one index do not starve the others.
        pack(table, index.id,
             [&](std::uint64_t packed) { return !task_.is_stopping() && is_enabled && packed < 4 * state.backlog; });
    }

    std::mutex step_mutex_;
    std::uint64_t catalog_version_ = 0;
    std::map<std::pair<schema::object_id, schema::object_id>, progress> indexes_;
    env::repeating_task task_;
};

index_packing::index_packing(data_directory::engine& parts) : worker_(std::make_shared<worker>(parts)) {}
index_packing::~index_packing() { stop(); }

void index_packing::enable(bool is_enabled) {
    worker_->is_enabled = is_enabled;
    worker_->parts.catalog->observe([shared = worker_](schema::catalog const& catalog) { shared->notice(catalog); });
}

void index_packing::stop() { worker_->stop(); }

std::uint64_t index_packing::pack(schema::object_id table, schema::index_descriptor const& index,
                                  function_ref<void()> check) {
    return worker_->pack(table, index.id, [&](std::uint64_t) { return check(), worker_->takes_writes(); });
}

}  // namespace phantomdb
