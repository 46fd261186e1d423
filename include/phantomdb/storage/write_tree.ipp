/// @file Compiles the tree of write sets once, by forwarding each member of write_tree.hpp to a `cow_tree`.
#pragma once

#include <phantomdb/storage/cow_tree.hpp>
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

write_cursor::write_cursor(version_ref const& version) : is_open_(true) {
    ::new (cursor_.place_for<tree_cursor>()) tree_cursor(detail::borrow_tree(version)->cursor());
}
void write_cursor::copy(write_cursor const& other) noexcept {
    ::new (cursor_.place_for<tree_cursor>()) tree_cursor(other.cursor_.as<tree_cursor>());
}

std::string_view write_cursor::key() const { return cursor_.as<tree_cursor>().key(); }
std::string_view write_cursor::value() const { return cursor_.as<tree_cursor>().value(); }
lsn_type write_cursor::lsn() const { return cursor_.as<tree_cursor>().lsn(); }

void write_cursor::seek(std::string_view key) {
    auto& cursor = cursor_.as<tree_cursor>();
    cursor.seek(key);
    is_valid_ = cursor.valid();
}
void write_cursor::seek_before(std::string_view key) {
    auto& cursor = cursor_.as<tree_cursor>();
    cursor.seek_before(key);
    is_valid_ = cursor.valid();
}
void write_cursor::next() {
    auto& cursor = cursor_.as<tree_cursor>();
    cursor.next();
    is_valid_ = cursor.valid();
}
void write_cursor::prev() {
    auto& cursor = cursor_.as<tree_cursor>();
    cursor.prev();
    is_valid_ = cursor.valid();
}
entry_run write_cursor::next_run(std::string_view to, unsigned most) {
    auto& cursor = cursor_.as<tree_cursor>();
    entry_run run = cursor.next_run(to, most);
    is_valid_ = cursor.valid();
    return run;
}

// ---- write_snapshot ----

std::optional<stored_value> write_snapshot::get(std::string_view key) const {
    return detail::borrow_tree(version_)->get(key);
}

// ---- write_tree ----

write_tree::write_tree() { ::new (tree_.place_for<cow_tree>()) cow_tree; }
write_tree::~write_tree() { tree_.as<cow_tree>().~cow_tree(); }

void write_tree::put(std::string_view key, std::string_view value, lsn_type mark) {
    tree_.as<cow_tree>().put(key, value, mark);
}
void write_tree::erase_span(std::string_view from, std::string_view to) { tree_.as<cow_tree>().erase_span(from, to); }
std::optional<stored_value> write_tree::get(std::string_view key) const { return tree_.as<cow_tree>().get(key); }
std::uint64_t write_tree::size() const { return tree_.as<cow_tree>().size(); }
std::uint64_t write_tree::memory_bytes() const { return tree_.as<cow_tree>().memory_bytes(); }

write_snapshot write_tree::snapshot() {
    auto& tree = tree_.as<cow_tree>();
    if (tree.is_dirty()) tree.publish(0);
    return write_snapshot(tree.snapshot().release());
}
void write_tree::restore(write_snapshot const& earlier) {
    tree_.as<cow_tree>().restore(*detail::borrow_tree(earlier.version_));
}

}  // namespace phantomdb::storage
