/// @file Defines `result`, the rows of a query.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/base/object_list.hpp>

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb {

/// Rows that were read, in order. A view in the sense of std::ranges (include <ranges> for adaptors): copies share the rows and cost nothing, so it can be
/// piped as it comes, `db.run<q>() | std::views::take(3)`. Never changes; read from any thread.
template <class Row>
class result {
public:
    using value_type = Row;
    /// That of a vector where one can be made of a pointer, as with libstdc++.
    using iterator = std::conditional_t<std::is_constructible_v<typename std::vector<Row>::const_iterator, Row const*>,
                                        typename std::vector<Row>::const_iterator, Row const*>;

    result() = default;
    result(result const&) = default;  // moving would leave places behind of rows that are gone
    result& operator=(result const&) = default;
    explicit result(object_list<Row> rows) : first_(rows.data()), size_(rows.size()), owner_(rows.share()) {}
    explicit result(std::vector<Row> rows) {
        auto const kept = std::make_shared<std::vector<Row> const>(std::move(rows));
        first_ = kept->data();
        size_ = kept->size();
        owner_ = kept;
    }

    iterator begin() const { return iterator(first_); }
    iterator end() const { return iterator(first_ + size_); }
    std::size_t size() const { return size_; }
    bool empty() const { return size_ == 0; }
    explicit operator bool() const { return !empty(); }
    Row const* data() const { return first_; }
    /// These three throw `array_subscript_error` if there is no such row.
    Row const& operator[](std::size_t number) const {
        if (number >= size_) raise(errc::array_subscript_error, "the result has no such row");
        return first_[number];
    }
    Row const& front() const { return (*this)[0]; }
    Row const& back() const { return (*this)[size_ - 1]; }

    /// The first row, or nothing.
    std::optional<Row> first() const { return empty() ? std::nullopt : std::optional<Row>(front()); }
    /// The rows as a vector of one's own.
    std::vector<Row> to_vector() const { return std::vector<Row>(begin(), end()); }

private:
    Row const* first_ = nullptr;
    std::size_t size_ = 0;
    std::shared_ptr<void const> owner_;
};

/// The rows of a query with `after`.
template <class Row>
class page : public result<Row> {
public:
    page() = default;
    page(result<Row> const& rows, std::optional<std::string> cursor) : result<Row>(rows), cursor_(std::move(cursor)) {}

    /// Returns the argument that makes the query continue after this page, or nothing if the page has no rows.
    std::optional<std::string> const& cursor() const { return cursor_; }

private:
    std::optional<std::string> cursor_;
};

}  // namespace phantomdb

// Declared wherever std::span is: <ranges> itself would cost every program a tenth of a second.
template <class Row>
inline constexpr bool std::ranges::enable_view<phantomdb::result<Row>> = true;
template <class Row>
inline constexpr bool std::ranges::enable_view<phantomdb::page<Row>> = true;
