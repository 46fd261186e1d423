/// @file Defines `btree_store`, the store used where nothing else is asked for: a B+tree in a file, or in memory.
///
/// 1. A batch changes the tree copy-on-write (`versioned_tree.hpp`) and becomes visible as a new version. Pages it made
///    stay in the cache (`page_cache.hpp`) or are written to their places in the file; no durable root means these places yet.
/// 2. A checkpoint notes the current version, and which pages are in use for it, between two batches. Beside the batches that
///    follow it writes what the file does not have of that version, and a map of the pages in use, and syncs; writes one root
///    and syncs; writes the other root and syncs (`btree_root.hpp`).
/// 3. The durable version is held like a snapshot, so that its pages stay until the next one is durable: one rule frees
///    pages, whether readers or the disk need them.
/// 4. Opening reads the root and the map. There is no log and no undo: what was applied since comes from the commit log.
#pragma once

#include <phantomdb/storage/btree/btree_opening.hpp>
#include <phantomdb/storage/btree/btree_root.hpp>
#include <phantomdb/storage/btree/btree_verifier.hpp>
#include <phantomdb/storage/btree/cached_pages.hpp>
#include <phantomdb/storage/btree/checked_writer.hpp>
#include <phantomdb/storage/btree/far_pages.hpp>
#include <phantomdb/storage/btree/page_file.hpp>
#include <phantomdb/storage/btree/versioned_tree.hpp>
#include <phantomdb/storage/cache_share.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/persistent_store.hpp>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace phantomdb::storage {

/// Model of `ordered_store` and `persistent_store`. Threads: as the latter says.
template <env::environment Environment, std::size_t PageBytes = 16384>
class btree_store {
    using pages_type = cached_pages<PageBytes>;
    using tree_type = versioned_tree<pages_type>;

public:
    using snapshot_type = checked_snapshot<pages_type>;
    using cursor_type = checked_cursor<pages_type>;
    static constexpr std::string_view file_name = "btree";

    /// A store in memory. Nothing of it is durable, and it has no limit.
    btree_store() = default;

    /// The store that is kept in `directory`, made where there is none. What was applied after its last checkpoint is not
    /// in it: see `applied`. Throws data_corrupted, feature_not_supported, io_error, disk_full.
    btree_store(Environment& environment, std::string const& directory, store_options const& options)
        : btree_store(open(environment, directory, options), options) {}

    btree_store(btree_store const&) = delete;
    btree_store& operator=(btree_store const&) = delete;

    /// O(changes × log n). Where memory runs out, nothing of the batch is applied and 53200 is thrown; where a page that has
    /// to be changed can't be read, io_error. A damaged page is detached (`checked_writer.hpp`).
    void apply(write_batch const& batch, lsn_type lsn) {
        add(batch, lsn);
        publish(lsn);
    }

    /// `apply` in two steps, so that a group of batches becomes visible in one: each is added, the last one published. Where
    /// one throws, everything since the last publication is taken back.
    void add(write_batch const& batch, lsn_type lsn) {
        auto const write = [&](auto&& target) {
            batch.for_each([&](std::string_view key, std::string_view value) { target.put(key, value, lsn); },
                           [&](std::string_view key) { target.erase(key); },
                           [&](std::string_view from, std::string_view to) { target.erase_span(from, to); });
        };
        change([&] { file_ == nullptr ? write(tree_) : write(writer()); });
    }
    void publish(lsn_type lsn) {
        std::lock_guard const hold(writer_);
        try {
            tree_.publish(lsn);
        } catch (std::bad_alloc const&) {
            tree_.discard();
            throw_out_of_memory();
        }
        memory_bytes_.store(tree_.memory_bytes(), std::memory_order_relaxed);
        file_pages_.store(tree_.pages().space().pages(), std::memory_order_relaxed);
        free_pages_.store(tree_.pages().space().free_pages(), std::memory_order_relaxed);
    }

    /// Returns whether the file was already damaged when this opening made its first inventory.
    bool has_guessed_objects() const { return has_guessed_objects_; }

    /// Takes back what was added and not published.
    void discard() noexcept {
        std::lock_guard const hold(writer_);
        tree_.discard();
    }

    lsn_type applied() const { return tree_.snapshot().lsn(); }
    snapshot_type snapshot() const { return snapshot_type(tree_.snapshot().release()); }
    std::uint64_t memory_bytes() const { return memory_bytes_.load(std::memory_order_relaxed); }

    /// See `persistent_store`. In memory it does nothing.
    lsn_type checkpoint() {
        return checkpoint([] {});
    }
    /// The same; `before_root()` is called when it is settled what this checkpoint holds, and before it counts. What that
    /// throws ends the checkpoint.
    template <class BeforeRoot>
    lsn_type checkpoint(BeforeRoot&& before_root) {
        if (file_ == nullptr) return applied();
        std::lock_guard const one(checkpoint_);
        if (file_->is_poisoned()) throw *file_->refusal();
        plan next;
        if (!capture(next)) {
            file_->recovered();  // there is nothing that could not be written
            return durable_.root.lsn;
        }
        bool root_touched = false;
        try {
            doubtful_.reserve(doubtful_.size() + 1);
            write_version(next);
            before_root();
            if (options_.before_durable) options_.before_durable(next.root.lsn);
            file_->sync();
            root_touched = true;
            for (int roots = 0; roots < 2; ++roots) {
                file_->write(next_slot_ * PageBytes, next.root.sealed(PageBytes, file_->sealing()));
                file_->sync();
                next_slot_ = 1 - next_slot_;
            }
            make_current(next);
        } catch (...) {
            if (root_touched) {
                doubtful_.push_back(std::move(next));  // the disk may have this root: what it means has to stay
            } else {
                cancel(next);
            }
            throw;
        }
        return durable_lsn_.load(std::memory_order_relaxed);
    }

    /// Gives free space at the end of the file back to the disk. There is never more to do.
    bool maintain() {
        if (file_ == nullptr) return false;
        std::lock_guard const one(checkpoint_);
        // The mutex is not fair, so a commit that waits for it needs the pause.
        while (cut_off()) std::this_thread::sleep_for(std::chrono::milliseconds(2));
        return false;
    }

    /// Moves what lies in the last `most_bytes` of the file to free places in front of that, as far as there are any; after a
    /// checkpoint its places are free, and `maintain` cuts the file off. `as_writer(piece)` has to call `piece()` as `apply`
    /// may be called, each of which takes some milliseconds; what it throws ends this. Whether anything was moved. Throws as `apply` does.
    template <class AsWriter>
    bool move_to_front(std::uint64_t most_bytes, AsWriter&& as_writer) {
        if (file_ == nullptr) return false;
        std::optional<std::uint32_t> const first = first_to_move(most_bytes);
        bool has_moved = false;
        // A damaged page cannot move, so the file keeps its size until that page is freed.
        if (first) avoids_damage([&] { has_moved = copy_pages_from(*first, as_writer); });
        return has_moved;
    }

    /// Copies all pages and values, so that the next checkpoint has written all of the file again. See `move_to_front`.
    template <class AsWriter>
    void copy_all(AsWriter&& as_writer) {
        copy_pages_from(0, as_writer);
        as_writer([&] { publish(applied()); });  // An empty tree needs new roots too.
    }

    template <class AsWriter>
    bool copy_pages_from(std::uint32_t first, AsWriter&& as_writer) {
        bool moved = false;
        for (far_pages<pages_type> walk(first, PageBytes); !walk.is_done();) {
            auto const found = walk.next(tree_.snapshot());
            as_writer([&] {
                if (found.empty()) return;
                change([&] {
                    for (auto const& place : found) tree_.renew(place.key, place.is_value);
                });
                publish(applied());
                moved = true;
            });
        }
        return moved;
    }

    /// See `store_options`.
    void tune(store_options const& options) {
        background_bytes_per_second_.store(options.background_bytes_per_second, std::memory_order_relaxed);
        tree_.pages().set_budget(share_of_cache(options_.cache_bytes, options.cache_share));
    }

    std::optional<error> refusal() const { return file_ == nullptr ? std::nullopt : file_->refusal(); }

    store_statistics statistics() const {
        store_statistics s;
        s.memory_bytes = memory_bytes();
        if (file_ == nullptr) return s;
        s.memory_bytes = tree_.pages().memory_bytes();
        s.file_bytes = file_pages_.load(std::memory_order_relaxed) * PageBytes;
        s.free_bytes = free_pages_.load(std::memory_order_relaxed) * PageBytes;
        s.read_bytes = file_->read_bytes.load(std::memory_order_relaxed);
        s.written_bytes = file_->written_bytes.load(std::memory_order_relaxed);
        s.cache_misses = tree_.pages().cache()->misses();
        s.checkpoints = checkpoints_.load(std::memory_order_relaxed);
        s.durable = durable_lsn_.load(std::memory_order_relaxed);
        return s;
    }

    /// See `persistent_store`. Checkpoints wait only while the roots are looked at.
    void verify(verification const& to) const {
        if (file_ == nullptr) return;
        held_root held;
        {
            std::lock_guard const no_checkpoint(checkpoint_);
            held = durable_;
            for (std::uint32_t i = 0; i < 2 && doubtful_.empty(); ++i) {
                std::string page(PageBytes, '\0');
                btree_root found;
                page.resize(file_->read(i * PageBytes, page));
                if (btree_root::read(page, PageBytes, found, file_->sealing()) != btree_root::reading::good ||
                    found.sealed(PageBytes) != held.root.sealed(PageBytes)) {
                    if (to.on_finding)
                        to.on_finding({file_->path(), i * PageBytes, "this root is not the last checkpoint's"});
                }
            }
        }
        btree_verifier(*file_, PageBytes, held.root, to).run();
    }

protected:
    /// Has keys that begin with an object's id and a hash found by that from now on. Before there are readers. The directory,
    /// which is empty yet; nullptr for a store in memory.
    hash_directory* use_directory() {
        tree_.pages().use_directory(options_.cache_bytes / 8);
        return tree_.pages().directory();
    }

private:
    /// A root, and the version that it means.
    struct held_root {
        btree_root root;
        basic_snapshot<pages_type> version;
    };
    /// A checkpoint on its way.
    struct plan : held_root {
        std::string map;
    };
    struct opened {
        std::unique_ptr<page_file> file;
        btree_root root;
        opened_map map;
    };

    checked_writer<pages_type> writer() { return {tree_, options_.has_object_keys}; }

    [[noreturn]] static void throw_out_of_memory() {
        throw error(errc::out_of_memory, "out of memory")
            .with_detail("A commit did not fit into the memory of the store.");
    }

    /// Has `how` change the version being built. Where it throws, all since the last publication is taken back.
    template <class How>
    void change(How&& how) {
        std::lock_guard const hold(writer_);
        try {
            how();
        } catch (std::bad_alloc const&) {
            tree_.discard();
            throw_out_of_memory();
        } catch (...) {
            tree_.discard();
            throw;
        }
    }

    static opened open(Environment& environment, std::string const& directory, store_options const& options) {
        std::string const path = env::join(directory, file_name);
        env::create_own_directory(environment, directory);
        if (!environment.exists(path)) create(environment, path, options);
        // Also where it was there: whoever made it may have failed before its name was durable.
        environment.sync_directory(directory);
        opened made{std::make_unique<environment_page_file<Environment>>(environment, path, options.sync), {}, {}};
        std::uint32_t slot = 0;
        bool same = false;
        made.root = btree_root::find(*made.file, PageBytes, slot, same);
        made.map = open_map(*made.file, PageBytes, made.root);
        if (!same) {
            // Goes on as the checkpoint would have that was interrupted.
            made.file->sync();
            made.file->write((1 - slot) * PageBytes, made.root.sealed(PageBytes, made.file->sealing()));
            made.file->sync();
        }
        return made;
    }

    /// Makes the file under another name first: a file of the right name has its roots.
    static void create(Environment& environment, std::string const& path, store_options const& options) {
        std::string const unfinished = path + ".new";
        {
            auto file = environment.open(unfinished, env::open_mode::create);
            std::string const page = btree_root{}.sealed(PageBytes, env::sealing_of(path));
            file.write_at(0, page + page);
            if (options.sync) file.sync();
        }
        environment.rename(unfinished, path);
    }

    btree_store(opened from, store_options const& options)
        : file_(std::move(from.file)),
          options_(options),
          background_bytes_per_second_(options.background_bytes_per_second),
          tree_(*file_, share_of_cache(options.cache_bytes, options.cache_share), std::move(from.map.used),
                from.root.pages) {
        tree_inventory inventory = from.map.inventory.value_or(tree_inventory());
        bool const is_empty = from.root.root == 0 && inventory.detached.empty();
        if (is_empty || !options.has_object_keys)
            inventory.objects.assign(0, object_set::end_id, !options.has_object_keys);
        tree_.adopt(from.root.root, from.root.version, from.root.lsn, from.root.keys, std::move(inventory));
        durable_ = {from.root, tree_.snapshot()};
        durable_lsn_ = from.root.lsn;
        if (options.has_object_keys && !from.map.inventory && !is_empty)
            has_guessed_objects_ = !writer().find_objects();
        if (from.map.is_rebuilt) tree_.edit_inventory().has_leaked_pages = from.map.has_leaked_pages;
        if (tree_.is_dirty()) tree_.publish(from.root.lsn);
        attach_readable_pages();
        memory_bytes_ = tree_.memory_bytes();
        file_pages_ = tree_.pages().space().pages();
        free_pages_ = tree_.pages().space().free_pages();
    }

    /// A fault of the memory or the controller may be gone after a restart.
    void attach_readable_pages() {
        for (std::size_t i = tree_.inventory().detached.size(); i-- > 0;) {
            detached_subtree const subtree = tree_.inventory().detached[i];
            if (tree_.inventory().can_attach(i) && avoids_damage([&] { change([&] { writer().attach_again(i); }); })) {
                tree_.publish(applied());
            } else {
                damage_log::report({file_->path(), std::uint64_t{page_of(subtree.word)} * PageBytes,
                                    btree_verifier::detached_finding});
            }
        }
    }

    /// Notes the current version and what is in use for it. False where it is durable already.
    bool capture(plan& made) {
        std::lock_guard const hold(writer_);
        made.version = tree_.snapshot();
        if (made.version.version()->number == durable_.version.version()->number) return false;
        tree_.pages().trim();
        try {
            plan_root(made);
        } catch (...) {
            release_map(made);
            throw;
        }
        return true;
    }
    void plan_root(plan& made) {
        auto& pages = tree_.pages();
        auto const& version = *made.version.version();
        std::string const packed = codec::pack(*version.inventory);
        std::string inventory;
        codec::append_fixed(inventory, static_cast<std::uint32_t>(packed.size()));
        inventory += packed;
        std::uint32_t count = 1;
        while (map_bytes(std::uint64_t{pages.space().pages()} + count) + inventory.size() >
               std::uint64_t{count} * PageBytes)
            ++count;
        made.root.map = pages.take_run(count);
        page_bits used = pages.used_by_published([&](auto&& visit) { tree_.for_each_kept(visit); });
        used.clear(durable_.root.map.first, durable_.root.map.count);
        for (plan const& other : doubtful_) used.clear(other.root.map.first, other.root.map.count);
        used.set(made.root.map.first, made.root.map.count);
        made.root.has_detached_pages = version.has_lost_keys();
        made.root.pages = pages.space().pages();
        made.root.generation = next_generation_ = std::max(next_generation_, durable_.root.generation) + 1;
        made.root.lsn = version.lsn;
        made.root.version = version.number;
        made.root.keys = version.keys;
        made.root.root = version.root;
        made.map.assign(std::size_t{count} * PageBytes, '\0');
        std::memcpy(made.map.data(), used.words().data(), used.words().size() * 8);
        made.map.replace((std::size_t{made.root.pages} + 63) / 64 * 8, inventory.size(), inventory);
        if (file_->sealing()) file_->sealing().seal({env::unit_address::space_map, made.root.generation}, made.map);
        made.root.map_checksum = codec::crc32c(made.map);
    }
    void release_map(plan const& given_up) noexcept {
        if (given_up.root.map.count > 0)
            tree_.pages().release({given_up.root.map.first, given_up.root.map.count, true});
    }
    std::uint64_t map_bytes(std::uint64_t pages) const {
        return (pages + 63) / 64 * 8 + file_->sealing().overhead_bytes();
    }

    /// Gives up a checkpoint of which no root can be on the disk.
    void cancel(plan const& given_up) {
        std::lock_guard const hold(writer_);
        release_map(given_up);
    }

    void write_version(plan const& next) {
        auto const pace = [&](std::size_t bytes) {
            std::uint64_t const limit = background_bytes_per_second_.load(std::memory_order_relaxed);
            if (limit == 0) return;
            std::this_thread::sleep_for(std::chrono::nanoseconds(
                static_cast<std::uint64_t>(1e9 * static_cast<double>(bytes) / static_cast<double>(limit))));
        };
        tree_.pages().cache()->write_dirty(next.root.pages, next.root.version, pace);
        tree_.pages().values()->write_dirty(next.root.version, pace);
        file_->write(std::uint64_t{next.root.map.first} * PageBytes, next.map);
    }

    /// `next` is durable, in both roots. Where memory runs out, nothing has changed.
    void make_current(plan& next) {
        std::lock_guard const hold(writer_);
        tree_.reserve_retired(1 + doubtful_.size());
        file_->recovered();
        // The maps are kept as long as somebody may read by them (`verify`).
        auto const retire = [&](held_root const& old) {
            if (old.root.map.count > 0) tree_.retire({old.root.map.first, old.root.map.count, true}, old.root.version);
        };
        retire(durable_);
        for (plan const& other : doubtful_) retire(other);
        doubtful_.clear();
        durable_ = {next.root, std::move(next.version)};
        durable_lsn_.store(durable_.root.lsn, std::memory_order_relaxed);
        checkpoints_.fetch_add(1, std::memory_order_relaxed);
        tree_.reclaim();
        trim();
    }
    void trim() noexcept {
        tree_.pages().trim();
        file_pages_.store(tree_.pages().space().pages(), std::memory_order_relaxed);
        free_pages_.store(tree_.pages().space().free_pages(), std::memory_order_relaxed);
    }

    /// The first page that had better be moved; nothing where the file is about as short as it can be. From here on the
    /// first free pages are used first.
    std::optional<std::uint32_t> first_to_move(std::uint64_t most_bytes) {
        std::lock_guard const hold(writer_);
        space_map& space = tree_.pages().space();
        tree_.reclaim();
        trim();
        space.forget_stale();
        std::uint64_t const used = space.pages() - space.free_pages();
        std::uint64_t const enough = used + used / 64 + 8;  // copies of inner nodes and the next map take some too
        std::uint64_t const most = most_bytes / PageBytes;
        std::uint64_t const first = std::max(enough, space.pages() - std::min<std::uint64_t>(most, space.pages()));
        if (first >= space.pages()) return std::nullopt;
        return static_cast<std::uint32_t>(first);
    }

    /// Nothing lies behind the end of the durable version's pages, if no batch has made the file longer since.
    /// Commits wait while the file system discards blocks, so it takes one short step, and returns whether more remains.
    bool cut_off() {
        constexpr std::uint64_t step_bytes = std::uint64_t{16} << 20;
        std::lock_guard const hold(writer_);
        tree_.reclaim();  // snapshots may have gone since the last batch
        // What little comes and goes at the end is left to checkpoints.
        if (space_map const& space = tree_.pages().space(); space.free_at_end() > space.pages() / 8) trim();
        std::uint64_t const end = std::uint64_t{tree_.pages().space().pages()} * PageBytes;
        if (tree_.pages().space().pages() > durable_.root.pages || file_->is_poisoned() || file_->is_failing())
            return false;
        std::uint64_t const size = file_->size();
        if (size <= end) return false;
        file_->truncate(size - std::min(size - end, step_bytes));
        return size - end > step_bytes;
    }

    std::unique_ptr<page_file> file_;
    store_options options_;
    std::atomic<std::uint64_t> background_bytes_per_second_{0};
    mutable std::mutex checkpoint_;  // one checkpoint at a time; before `writer_`
    std::mutex writer_;              // a batch, or a short look at what the writer has
    tree_type tree_;
    held_root durable_;  // after the tree: goes before it
    std::vector<plan> doubtful_;
    bool has_guessed_objects_ = false;
    std::uint64_t next_generation_ = 0;
    std::uint64_t next_slot_ = 0;  // which root to write first: not the one that may be the only good one
    std::atomic<lsn_type> durable_lsn_{0};
    std::atomic<std::uint64_t> memory_bytes_{0}, file_pages_{0}, free_pages_{0}, checkpoints_{0};
};

}  // namespace phantomdb::storage
