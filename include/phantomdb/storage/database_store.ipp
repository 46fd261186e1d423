/// @file Compiles the storage engines once, by forwarding each member of database_store.hpp to `engines_of`.
#pragma once

#include <phantomdb/storage/database_store.hpp>
#include <phantomdb/storage/engines.hpp>

#include <memory>
#include <new>
#include <type_traits>
#include <utility>

namespace phantomdb::storage {

namespace detail {

using native_engines = engines_of<env::native>;
using native_snapshot = native_engines::snapshot_type;
using native_cursor = native_engines::cursor_type;

static_assert(persistent_store<native_engines, env::native>);
static_assert(std::is_nothrow_move_constructible_v<native_cursor> && std::is_nothrow_move_assignable_v<native_cursor>);

}  // namespace detail

// ---- database_snapshot ----

struct database_snapshot::conversion {
    static database_snapshot hide(detail::native_snapshot&& snapshot) {
        auto [main, others] = std::move(snapshot).release();
        return {std::move(main).release(), std::move(others)};
    }

    /// The result is valid as long as `snapshot` is.
    static borrowed<detail::native_snapshot> borrow(database_snapshot const& snapshot) {
        using main_snapshot = btree_store<env::native>::snapshot_type;
        using others_type = detail::native_snapshot::elsewhere_type const;
        // A shared pointer that aliases an empty one has no count.
        std::shared_ptr<others_type> others(std::shared_ptr<void>(), static_cast<others_type*>(snapshot.others_.get()));
        return borrowed<detail::native_snapshot>(main_snapshot(version_ref(snapshot.main_.get())), std::move(others));
    }
};

std::optional<stored_value> database_snapshot::get(std::string_view key) const {
    return conversion::borrow(*this)->get(key);
}
void database_snapshot::get_many(std::span<std::string_view const> keys,
                                 std::span<std::optional<stored_value>> out) const {
    conversion::borrow(*this)->get_many(keys, out);
}
std::uint64_t database_snapshot::count(std::string_view from, std::string_view to) const {
    return conversion::borrow(*this)->count(from, to);
}
std::unique_ptr<column_cursor> database_snapshot::columns(column_request const& request) const {
    return conversion::borrow(*this)->columns(request);
}

void database_snapshot::for_each_surviving_key(std::uint32_t object, function_ref<void(std::string_view)> visit) const {
    conversion::borrow(*this)->for_each_surviving_key(object, visit);
}
std::optional<std::uint64_t> database_snapshot::buried(std::uint32_t object) const {
    return conversion::borrow(*this)->buried(object);
}
database_snapshot database_snapshot::through(std::shared_ptr<routed_rows const> rows) const {
    return conversion::hide(conversion::borrow(*this)->through(std::move(rows)));
}

// ---- database_cursor ----

database_cursor::database_cursor() { ::new (cursor_.place_for<detail::native_cursor>()) detail::native_cursor; }
database_cursor::database_cursor(database_snapshot const& snapshot, std::string_view from, std::string_view to) {
    ::new (cursor_.place_for<detail::native_cursor>())
        detail::native_cursor(database_snapshot::conversion::borrow(snapshot)->cursor(from, to));
}
database_cursor::database_cursor(database_cursor const& other) {
    ::new (cursor_.place_for<detail::native_cursor>()) detail::native_cursor(other.cursor_.as<detail::native_cursor>());
}
database_cursor::database_cursor(database_cursor&& other) noexcept {
    ::new (cursor_.place_for<detail::native_cursor>())
        detail::native_cursor(std::move(other.cursor_.as<detail::native_cursor>()));
}
database_cursor& database_cursor::operator=(database_cursor const& other) {
    if (this != &other) cursor_.as<detail::native_cursor>() = other.cursor_.as<detail::native_cursor>();
    return *this;
}
database_cursor& database_cursor::operator=(database_cursor&& other) noexcept {
    cursor_.as<detail::native_cursor>() = std::move(other.cursor_.as<detail::native_cursor>());
    return *this;
}
database_cursor::~database_cursor() { std::destroy_at(&cursor_.as<detail::native_cursor>()); }

bool database_cursor::valid() const { return cursor_.as<detail::native_cursor>().valid(); }
std::string_view database_cursor::key() const { return cursor_.as<detail::native_cursor>().key(); }
std::string_view database_cursor::value() const { return cursor_.as<detail::native_cursor>().value(); }
lsn_type database_cursor::lsn() const { return cursor_.as<detail::native_cursor>().lsn(); }

void database_cursor::seek(std::string_view key) { cursor_.as<detail::native_cursor>().seek(key); }
void database_cursor::seek_before(std::string_view key) { cursor_.as<detail::native_cursor>().seek_before(key); }
void database_cursor::next() { cursor_.as<detail::native_cursor>().next(); }
void database_cursor::prev() { cursor_.as<detail::native_cursor>().prev(); }

entry_run database_cursor::next_run(std::string_view to, unsigned most) {
    return cursor_.as<detail::native_cursor>().next_run(to, most);
}
std::size_t database_cursor::next_chunk(std::span<slice> out, std::string_view to) {
    return cursor_.as<detail::native_cursor>().next_chunk(out, to);
}
std::size_t database_cursor::prev_chunk(std::span<slice> out, std::string_view from) {
    return cursor_.as<detail::native_cursor>().prev_chunk(out, from);
}

// ---- database_store ----

struct database_store::engines : detail::native_engines {
    using hybrid_store::hybrid_store;
};

database_store::database_store() : engines_(std::make_unique<engines>()) {}
database_store::database_store(env::native& environment, std::string const& directory, store_options const& options)
    : engines_(std::make_unique<engines>(environment, directory, options)) {}
database_store::~database_store() = default;

void database_store::apply(write_batch const& batch, lsn_type lsn) { engines_->apply(batch, lsn); }
void database_store::add(write_batch const& batch, lsn_type lsn) { engines_->add(batch, lsn); }
void database_store::publish(lsn_type lsn) { engines_->publish(lsn); }
lsn_type database_store::applied() const { return engines_->applied(); }
lsn_type database_store::whole_from() const { return engines_->whole_from(); }
database_snapshot database_store::snapshot() const { return database_snapshot::conversion::hide(engines_->snapshot()); }

lsn_type database_store::checkpoint() { return engines_->checkpoint(); }
bool database_store::maintain() { return engines_->maintain(); }
void database_store::merge_fully(std::uint32_t object, function_ref<void()> step) {
    engines_->merge_fully(object, step);
}
bool database_store::move_to_front(std::uint64_t most_bytes, function_ref<void(function_ref<void()>)> as_writer) {
    return engines_->move_to_front(most_bytes, as_writer);
}
void database_store::reseal(std::uint32_t first_key, function_ref<void(function_ref<void()>)> as_writer,
                            function_ref<void()> step, function_ref<void()> write_checkpoint) {
    engines_->reseal(first_key, as_writer, step, write_checkpoint);
}
void database_store::refresh() { engines_->refresh(); }
void database_store::tune(store_options const& options) { engines_->tune(options); }
std::optional<error> database_store::refusal() const { return engines_->refusal(); }
store_statistics database_store::statistics() const { return engines_->statistics(); }
void database_store::verify(verification const& to) const { engines_->verify(to); }

std::shared_ptr<routes const> database_store::whereabouts() const { return engines_->whereabouts(); }
bool database_store::has_engines() const { return engines_->has_engines(); }
std::optional<std::string> database_store::copy_piece(std::uint32_t object, std::string const& from, std::size_t rows) {
    return engines_->copy_piece(object, from, rows);
}
void database_store::make_durable(engine where) { engines_->make_durable(where); }

}  // namespace phantomdb::storage
