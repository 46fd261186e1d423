/// @file Compiles the tree of write sets once, by forwarding each member of write_tree.hpp to a `cow_tree`.
#pragma once

#include <phantomdb/storage/cow_tree.hpp>
#include <phantomdb/storage/spill/write_runs.hpp>
#include <phantomdb/storage/write_tree.hpp>

#include <new>
#include <type_traits>

namespace phantomdb::storage {

namespace detail {

inline borrowed<tree_snapshot> borrow_tree(version_ref const& version) {
    return borrowed<tree_snapshot>(version_ref(version.get()));
}

}  // namespace detail

// ---- write_cursor ----

static_assert(std::is_trivially_destructible_v<tree_cursor>, "write_cursor never destroys its tree_cursor");

write_cursor::write_cursor(version_ref const& version, write_runs const* runs) : is_open_(true) {
    ::new (cursor_.place_for<tree_cursor>()) tree_cursor(detail::borrow_tree(version)->cursor());
    if (runs == nullptr) return;
    auto layers = std::make_unique<layered_cursor>();
    layers->add_below(std::make_unique<cursor_adapter<tree_cursor>>(cursor_.as<tree_cursor>()));
    runs->add_layers(*layers);
    layers_ = routed_cursor_ptr(std::move(layers));
}

void write_cursor::copy(write_cursor const& other) {
    layers_ = other.layers_;
    ::new (cursor_.place_for<tree_cursor>()) tree_cursor(other.cursor_.as<tree_cursor>());
}

std::string_view write_cursor::key() const { return layers_ ? layers_->key() : cursor_.as<tree_cursor>().key(); }
std::string_view write_cursor::value() const { return layers_ ? layers_->value() : cursor_.as<tree_cursor>().value(); }
lsn_type write_cursor::lsn() const { return layers_ ? layers_->lsn() : cursor_.as<tree_cursor>().lsn(); }

template <class Move>
void write_cursor::move(Move const& how) {
    if (layers_) [[unlikely]] {
        is_valid_ = false;
        how(*layers_);
        is_valid_ = layers_->valid();
    } else {
        how(cursor_.as<tree_cursor>());
        is_valid_ = cursor_.as<tree_cursor>().valid();
    }
}

void write_cursor::seek(std::string_view key) {
    move([key](auto& cursor) { cursor.seek(key); });
}
void write_cursor::seek_before(std::string_view key) {
    move([key](auto& cursor) { cursor.seek_before(key); });
}
void write_cursor::next() {
    move([](auto& cursor) { cursor.next(); });
}
void write_cursor::prev() {
    move([](auto& cursor) { cursor.prev(); });
}

entry_run write_cursor::next_run(std::string_view to, unsigned most) {
    entry_run run;
    move([&](auto& cursor) { run = cursor.next_run(to, most); });
    return run;
}

slice write_cursor::lend() {
    return layers_ ? static_cast<layered_cursor&>(*layers_).copy_entry() : slice{key(), value()};
}
void write_cursor::free_loans() { static_cast<layered_cursor&>(*layers_).forget_copies(); }
bool write_cursor::has_large_loans() const { return static_cast<layered_cursor const&>(*layers_).has_many_copies(); }

// ---- write_snapshot ----

std::optional<stored_value> write_snapshot::get(std::string_view key) const {
    auto entry = detail::borrow_tree(version_)->get(key);
    if (runs_ != nullptr && !entry) [[unlikely]]
        entry = runs_->get(key);
    return entry;
}

// ---- write_tree ----

struct write_tree::budget {
    explicit budget(spill_account& owner) : account(owner.shared_from_this()), grant(&owner) {}

    std::shared_ptr<spill_account> account;
    memory_grant grant;
    std::uint64_t spilled_bytes = 0;
};

write_tree::write_tree() { ::new (tree_.place_for<cow_tree>()) cow_tree; }
write_tree::~write_tree() { tree_.as<cow_tree>().~cow_tree(); }

void write_tree::put(std::string_view key, std::string_view value, lsn_type mark) {
    added_bytes_ += 2 * tree_node::need(key.size(), value.size());  // Pages may be half empty.
    tree_.as<cow_tree>().put(key, value, mark);
}

void write_tree::erase_span(std::string_view from, std::string_view to) {
    if (runs_ != nullptr && (to.empty() || from < to) && runs_->overlaps(from, to)) {
        auto runs = std::make_shared<write_runs>(*runs_);
        runs->erase_span(from, to);
        runs_ = std::move(runs);
    }
    tree_.as<cow_tree>().erase_span(from, to);
}

std::optional<stored_value> write_tree::get(std::string_view key) const {
    auto entry = tree_.as<cow_tree>().get(key);
    if (runs_ != nullptr && !entry) [[unlikely]]
        entry = runs_->get(key);
    return entry;
}

std::uint64_t write_tree::spilled_bytes() const { return budget_ != nullptr ? budget_->spilled_bytes : 0; }
bool write_tree::empty() const { return tree_.as<cow_tree>().size() == 0 && runs_ == nullptr; }
std::uint64_t write_tree::memory_bytes() const { return tree_.as<cow_tree>().memory_bytes(); }

write_snapshot write_tree::snapshot() {
    auto& tree = tree_.as<cow_tree>();
    if (tree.is_dirty()) tree.publish(0);
    return {tree.snapshot().release(), runs_};
}

void write_tree::restore(write_snapshot const& earlier) {
    tree_.as<cow_tree>().restore(*detail::borrow_tree(earlier.version_));
    if (runs_ == earlier.runs_) return;
    runs_ = earlier.runs_;
    added_bytes_ = memory_bytes();
}

void write_tree::keep_within_budget(spill_account* account) {
    keep_within_budget(account, [](function_ref<void()> step) { step(); });
}

void write_tree::keep_within_budget(spill_account* account, function_ref<void(function_ref<void()>)> exclusively) {
    constexpr std::uint64_t check_bytes = std::uint64_t{128} << 10;
    std::uint64_t const interval =
        account != nullptr ? std::min(check_bytes, account->most_memory_bytes.load()) : check_bytes;
    next_check_bytes_ = added_bytes_ + interval;
    if (account == nullptr || added_bytes_ < interval) return;
    if (budget_ == nullptr) budget_ = std::make_unique<budget>(*account);
    std::uint64_t const bytes = resident_bytes();
    if (budget_->grant.covers(bytes) || bytes < least_run_bytes(budget_->spilled_bytes)) return;

    auto& tree = tree_.as<cow_tree>();
    write_snapshot before = snapshot();
    auto runs = runs_ != nullptr ? std::make_shared<write_runs>(*runs_) : std::make_shared<write_runs>(*account);
    cursor_adapter<tree_cursor> entries(detail::borrow_tree(before.version_)->cursor());
    runs->add(entries);
    exclusively([&] {
        runs_ = std::move(runs);
        try {
            tree.erase_span({}, {});
        } catch (...) {
            restore(before);
            throw;
        }
    });
    budget_->spilled_bytes += bytes;
    added_bytes_ = 0;
    next_check_bytes_ = interval;
    before = {};
    tree.publish(0);  // This frees the pages that no snapshot sees.
}

}  // namespace phantomdb::storage
