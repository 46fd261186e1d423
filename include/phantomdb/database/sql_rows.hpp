/// @file Defines `sql_rows`, `sql_row` and `sql_cell`: what a statement in SQL gives to a C++ program; and `sql_argument`.
///
///     for (auto row : sql.query("select name, since from artists"))
///         std::cout << row["name"].as<std::string>() << " " << row[1].text() << "\n";
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/database/result_column.hpp>
#include <phantomdb/schema/column_type.hpp>
#include <phantomdb/value/value.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {

struct format_settings;

/// A parameter ($1, $2, …). It becomes what the statement wants there, as far as SQL converts it; text is read as the wanted type.
class sql_argument {
public:
    sql_argument(std::nullopt_t) {}  // NOLINT: implicit by design, as the others
    sql_argument(std::nullptr_t) {}
    template <class T>
        requires std::convertible_to<T const&, std::string_view>
    sql_argument(T const& text) : given_(sql_type{type_id::unknown, -1}, std::string(std::string_view(text))) {}
    template <class T>
        requires(is_storable<T> && !std::convertible_to<T const&, std::string_view>)
    sql_argument(T const& value) : given_(sql_type_of<T>) {
        std::string memory;
        nullable_datum const cell = to_nullable(value, &memory);
        if (!cell.null) given_ = phantomdb::value(sql_type_of<T>, cell.value);
    }

    phantomdb::value const& given() const { return given_; }
    /// Returns the value as the type of its parameter. Throws the error of that conversion.
    phantomdb::value converted(sql_type wanted, format_settings const& formats) const;

private:
    phantomdb::value given_;
};

/// One value of a result, borrowed from its row.
class sql_cell {
public:
    sql_cell(sql_type type, nullable_datum held, format_settings const* formats,
             std::string_view const* spelled = nullptr)
        : type_(type), held_(held), formats_(formats), spelled_(spelled) {}

    bool is_null() const { return held_.null; }
    sql_type type() const { return type_; }

    /// As a C++ type, converted where SQL would convert: std::optional<T> where it may be NULL, 22004 for a NULL elsewhere, and the
    /// error of the conversion for what does not fit. std::string takes everything, as text.
    template <class T>
    T as() const {
        if constexpr (is_optional<T>) {
            if (is_null()) return std::nullopt;
            return as<plain_type<T>>();
        } else if constexpr (std::is_same_v<T, std::string>) {
            require_value();
            return text();
        } else {
            static_assert(is_storable<T>, "phantomdb: no SQL type stands for this C++ type");
            static_assert(!std::is_same_v<T, std::string_view>,
                          "phantomdb: a converted value cannot be borrowed; take std::string");
            require_value();
            if (type_.id == sql_type_of<T>.id) return column_type<T>::from_datum(held_.value);
            arena memory;
            return column_type<T>::from_datum(converted(sql_type_of<T>, memory));
        }
    }
    /// As psql shows it; nothing for NULL.
    std::string text() const;

private:
    void require_value() const;
    datum converted(sql_type to, arena& memory) const;

    sql_type type_;
    nullable_datum held_;
    format_settings const* formats_;
    std::string_view const* spelled_;
};

namespace detail {

/// Rows column by column, as a statement hands them over; borrowed.
struct row_columns {
    std::vector<sql::result_column> const* columns = nullptr;
    std::vector<datum const*> values;
    std::vector<std::uint8_t const*> nulls;  ///< non-zero: NULL
    format_settings const* formats = nullptr;
    /// Rows that outlive their statement keep the text of values that need the catalog, such as enum labels.
    std::vector<std::vector<std::string_view>> spelled;

    /// 42703 where no column has the name.
    std::size_t find(std::string_view name) const;
};

}  // namespace detail

/// One row, borrowed: from `sql_rows`, which must outlive it, or for the length of the call that it is given to.
class sql_row {
public:
    sql_row(detail::row_columns const& of, std::size_t at) : of_(&of), at_(at) {}

    std::size_t size() const { return of_->columns->size(); }
    /// By number, from 0. Throws `undefined_column` unless it is below `size()`.
    sql_cell operator[](std::size_t column) const {
        if (column >= size()) raise(errc::undefined_column, "the result has no column of this number");
        bool const null = of_->nulls[column][at_] != 0;
        return {(*of_->columns)[column].type, null ? nullable_datum{} : nullable_datum{of_->values[column][at_]},
                of_->formats,
                of_->spelled.empty() || of_->spelled[column].empty() ? nullptr : &of_->spelled[column][at_]};
    }
    /// By name; 42703.
    template <std::convertible_to<std::string_view> Name>
    sql_cell operator[](Name const& column) const {
        return (*this)[of_->find(column)];
    }

private:
    detail::row_columns const* of_;
    std::size_t at_;
};

/// All rows of a statement, and what it said it had done. Immutable; copies share the rows.
class sql_rows {
public:
    struct content;  // database/sql_rows_content.hpp
    explicit sql_rows(std::shared_ptr<content const> held);

    std::size_t size() const { return size_; }
    bool empty() const { return size_ == 0; }
    /// By number. Throws `array_subscript_error` unless it is below `size()`.
    sql_row operator[](std::size_t row) const {
        if (row >= size_) raise(errc::array_subscript_error, "the result has no such row");
        return {*view_, row};
    }
    sql_row front() const { return (*this)[0]; }
    std::vector<sql::result_column> const& columns() const { return *view_->columns; }

    /// How many rows the statement inserted, changed, removed or gave.
    std::uint64_t changed() const;
    /// PostgreSQL's command tag: "INSERT 0 3".
    std::string const& tag() const;

    class iterator {
    public:
        using value_type = sql_row;
        using difference_type = std::ptrdiff_t;

        iterator() = default;
        iterator(sql_rows const& of, std::size_t at) : of_(&of), at_(at) {}
        sql_row operator*() const { return (*of_)[at_]; }
        iterator& operator++() { return ++at_, *this; }
        iterator operator++(int) {
            iterator const before = *this;
            ++at_;
            return before;
        }
        friend bool operator==(iterator const& a, iterator const& b) { return a.at_ == b.at_; }

    private:
        sql_rows const* of_ = nullptr;
        std::size_t at_ = 0;
    };
    iterator begin() const { return {*this, 0}; }
    iterator end() const { return {*this, size_}; }

private:
    std::shared_ptr<content const> held_;
    detail::row_columns const* view_;
    std::size_t size_;
};

}  // namespace phantomdb
