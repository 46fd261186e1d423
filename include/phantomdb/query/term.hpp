/// @file Defines `term` and `fragment`, what the verbs and operators of the typed DSL leave behind: text as a flat array.
///
/// A typed query is first of all a sentence that was written down: verbs, operators, names, constants. It is kept in
/// postfix order, children before their parent, each term knowing how many terms its subtree has. Joining two pieces is
/// copying two arrays, so the types of C++ only count terms and every query of a size shares its instantiations. What the
/// terms mean is found out once per query by `lower` (query/lower.hpp), an ordinary constexpr function.
///
/// Terms point at names (string literals, template arguments) and at the constant shapes of tables; both live for ever.
/// A query that is built at run time owns copies of its text constants.
#pragma once

#include <phantomdb/query/ir.hpp>
#include <phantomdb/query/owned_text.hpp>
#include <phantomdb/schema/table.hpp>
#include <phantomdb/value/datum.hpp>

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

namespace phantomdb::query {

enum class term_kind : std::uint8_t {
    // values
    column,     ///< `record`, `ordinal`; `text`: the alias it was asked from, or empty; `flag`: of the incoming row
    output,     ///< `text`: the name of a selected expression
    literal,    ///< `type`, `low`, `high`, or `text`; `flag`: a position in the select list
    null,       ///< NULL
    parameter,  ///< `text`: its name; `type`: unknown if the context is to say; `flag`: it takes no plain text
    call,       ///< function `text`; `flag` for an operator; `low` 1 if the result can be null
    aggregate,  ///< aggregate `text`; `flag` for DISTINCT
    logical_and,
    logical_or,
    logical_not,
    is_null,
    is_not_null,
    is_distinct,  ///< `flag` for IS NOT DISTINCT FROM
    case_when,    ///< condition, result, …, else
    coalesce,
    nullif,
    greatest,
    least,
    in_list,     ///< `flag` for NOT IN
    cast,        ///< to `type`
    path,        ///< member `text` of a document, `ordinal` of `record`; `flag`: the last step, as a value of `type`
    exists,      ///< `flag` for NOT EXISTS; the child is a query
    in_query,    ///< value, query; `flag` for NOT IN
    subquery,    ///< a query of one column and at most one row as a value
    window,      ///< a function, then `group_by` and `order_by` of its window
    named,       ///< one child, called `text`
    descending,  ///< one child, for sorting
    nulls_first,
    nulls_last,
    filtered,          ///< an aggregate, and the condition on its rows
    frame,             ///< of a window: two bounds; `ordinal` is a `frame_unit`
    frame_bound,       ///< `ordinal` is a `frame_bound`; the child is its offset
    whole,             ///< all columns of `table`; `text`: alias
    nested,            ///< the child is a query whose rows (`flag`) or only row are selected
    array,             ///< an array whose only element is the child
    text_match,        ///< a text and a web search; `text`: the configuration, or empty for that of the column's index
    bm25,              ///< a column with a BM25 index, and words
    indexed_distance,  ///< a column with a vector index, and a vector
    // verbs: the first child is the query so far
    from,  ///< no child; `table`, `text`: alias. If `absent`, there is no FROM, or `text` is a diagnostic.
    join,  ///< `table`, `text`, `join`; then the conditions; `flag` for a cross join
    where,  ///< `flag` for where_given; then `ordinal` 1 says that its arguments may be null, and the conditions hold if one is
    group_by,
    having,
    select,
    order_by,
    take,
    skip,
    distinct,
    set_operation,  ///< two queries; `ordinal` is a `set_kind`, `flag` for ALL; `low` 1 unifies types
    assign,         ///< member `ordinal` of `record` gets the value after the query
    erase,
    with,  ///< a query under the name of `table`; `flag` for RECURSIVE; `ordinal` 1 for a view
    allow_all_rows,
    related,        ///< the rows that a foreign key connects with the outer query; `flag`: only those that refer to it
    after,          ///< the child is the parameter with a page's cursor
    lock,           ///< `ordinal` is a `lock_strength`, `low` a `lock_wait`
    insert_into,    ///< `table`; the child is a query, or the caller passes objects
    on_conflict,    ///< the children are the columns of a unique key
    skip_rewrites,  ///< `text`: their names
};

/// Whether a verb is the first of its query. Each of the others has the query so far as its first child.
constexpr bool starts_query(term_kind kind) {
    return kind == term_kind::from || kind == term_kind::set_operation || kind == term_kind::insert_into;
}

struct term {
    term_kind kind = term_kind::literal;
    bool flag = false;
    bool absent = false;  ///< a dynamic part that is switched off
    join_kind join = join_kind::inner;
    std::int16_t arity = 0;
    std::int16_t ordinal = -1;
    std::int32_t size = 1;  ///< terms in the subtree, this one included
    sql_type type{};
    std::string_view text{};
    table_shape const* table = nullptr;
    record_shape const* record = nullptr;
    std::uint64_t low = 0, high = 0;

    /// Whether two terms say the same; children are not looked at.
    friend constexpr bool operator==(term const& a, term const& b) {
        // Written out: comparisons of std::tie cost the compiler 0.3 s for a program with one query.
        if (a.kind != b.kind || a.size != b.size || a.ordinal != b.ordinal || a.flag != b.flag ||
            a.absent != b.absent || a.join != b.join || a.arity != b.arity || a.low != b.low || a.high != b.high ||
            a.type != b.type || a.text != b.text) {
            return false;
        }
        if (a.kind == term_kind::column || a.kind == term_kind::path) return is_same(*a.record, *b.record);
        if (a.kind == term_kind::from || a.kind == term_kind::join || a.kind == term_kind::with ||
            a.kind == term_kind::whole)
            return is_same(*a.table, *b.table);
        return true;
    }
};

/// Returns the children of a term, in order.
constexpr growing_array<node> children_of(array_view<term> terms, node at) {
    growing_array<node> children(static_cast<std::size_t>(terms[at].arity), none);
    node next = at - 1;
    for (std::size_t i = children.size(); i-- > 0;) {
        children[i] = next;
        next -= terms[next].size;
    }
    return children;
}

/// `N` terms, the root last.
template <std::size_t N>
struct fragment {
    std::array<term, N> terms{};
    owned_text constants{};  ///< It keeps the text alive that the terms point at.
    static constexpr std::size_t count = N;
};

/// The term over `parts`, in their order.
template <std::size_t... Ns>
constexpr auto combine(term root, fragment<Ns> const&... parts) {
    fragment<(Ns + ... + 1)> made;
    [[maybe_unused]] std::size_t at = 0;
    [[maybe_unused]] auto append = [&](auto const& part) {
        for (auto const& one : part.terms) made.terms[at++] = one;
        made.constants.share(part.constants);
    };
    (append(parts), ...);
    root.arity = static_cast<std::int16_t>(sizeof...(Ns));
    root.size = static_cast<std::int32_t>((Ns + ... + 1));
    made.terms.back() = root;
    return made;
}

/// A value in a query. `Type` is the C++ type where it is known before the query is (columns, paths, casts), else void.
template <std::size_t N, class Type = void>
struct expression_of : fragment<N> {
    using cpp_type = Type;

    template <class Value>
    constexpr expression_of operator=(Value const&) const {  // NOLINT: it only gives the diagnostic
        static_assert(std::is_void_v<Value>,
                      "phantomdb: compare with ==, and change a column with assign<&row::member>(value)");
        return *this;
    }
};

/// As a `cpp_type`, it stands for `Type` in a strict schema, and otherwise for what the SQL type suggests.
template <class Type>
struct if_strict {};
/// The `cpp_type` of `whole<Table>`.
template <class Table>
struct whole_of {};
/// The `cpp_type` of `many` and `one`; the parameters are those of their query.
template <class Slots, class Selected>
struct nested_of {};

template <class Type = void, std::size_t N>
constexpr expression_of<N, Type> as_expression_of(fragment<N> const& terms) {
    return expression_of<N, Type>{terms};
}

namespace detail {

template <std::size_t N, class Type>
std::true_type is_expression(expression_of<N, Type> const*);
std::false_type is_expression(void const*);

/// Returns a copy in `owner` of the bytes that a value is stored as.
template <class T>
std::string_view owned_bytes(T const& value, owned_text& owner) {
    std::string encoded;
    return owner.add(column_type<T>::to_datum(value, &encoded).t);
}

template <class T>
inline constexpr record_shape name_holder{phantomdb::detail::name_of_type<T>(), {}};

/// Gives a literal, parameter or cast the name of its C++ type, if that is checked (query/query_warnings.hpp). `record`
/// then has the name, and `ordinal` is 1 for an enumeration and 0 for a class.
template <class T>
constexpr void note_cpp_type(term& value) {
    if constexpr (phantomdb::detail::is_distinct_type<plain_type<T>>()) {
        value.record = &name_holder<plain_type<T>>;
        value.ordinal = std::is_enum_v<plain_type<T>> ? 1 : 0;
    }
}

/// An empty optional is NULL. At run time, text is copied into `owner`.
template <class T>
constexpr term literal_term(T const& value, owned_text& owner) {
    using plain = std::remove_cvref_t<T>;
    term made;
    note_cpp_type<plain>(made);
    if constexpr (phantomdb::detail::wide_unsigned<plain>) {  // A bigint can use the index of an integer column.
        if (value >> 63 == 0) return literal_term(static_cast<std::int64_t>(value), owner);
    }
    if constexpr (is_optional<plain>) {
        if (value) return literal_term(*value, owner);
        made.kind = term_kind::null;
    } else if constexpr (std::is_convertible_v<T const&, std::string_view>) {
        made.type = {type_id::text, -1};
        made.text = std::is_constant_evaluated() ? std::string_view(value) : owner.add(value);
    } else if constexpr (physical_of(sql_type_of<plain>.id) == physical::text) {
        made.type = {sql_type_of<plain>.id, is_vector(sql_type_of<plain>.id) ? sql_type_of<plain>.modifier : -1};
        made.text =
            std::is_constant_evaluated() ? column_type<plain>::to_datum(value, nullptr).t : owned_bytes(value, owner);
    } else {
        made.type = sql_type_of<plain>;
        made.type.modifier = -1;
        literal packed = literal_of(made.type, column_type<plain>::to_datum(value, nullptr));
        made.low = packed.low;
        made.high = packed.high;
    }
    return made;
}

}  // namespace detail

/// An `absent` from of this table stands for a missing FROM clause.
inline constexpr record_shape no_columns{"(no columns)", {}};
inline constexpr table_shape no_table{"", &no_columns, {}, {}, {}, {}, {}};

/// Something built from columns, parameters and functions.
template <class T>
concept dsl_expression = decltype(detail::is_expression(static_cast<std::remove_cvref_t<T>*>(nullptr)))::value;

/// A C++ value that can stand in a query as a constant.
template <class T>
concept dsl_constant = !dsl_expression<T> && (std::is_convertible_v<T, std::string_view> || is_storable<T>);

template <class T>
concept dsl_value = dsl_expression<T> || dsl_constant<T> || std::is_member_object_pointer_v<T> ||
                    std::same_as<std::remove_cvref_t<T>, std::nullopt_t>;

/// Any value as an expression.
template <dsl_value T>
constexpr auto to_expression(T const& value) {
    if constexpr (dsl_expression<T>) {
        return value;
    } else if constexpr (std::same_as<T, std::nullopt_t> || std::is_member_object_pointer_v<T>) {
        static_assert(!std::is_member_object_pointer_v<T>, "phantomdb: a column is written col<&row::member>");
        term made;
        made.kind = term_kind::null;
        return expression_of<1>{{{made}}};
    } else {
        expression_of<1> constant;
        constant.terms[0] = detail::literal_term(value, constant.constants);
        return constant;
    }
}

/// An expression over values: `root` with what `parts` are.
template <class Type = void, class... Parts>
constexpr auto make_expression(term const& root, Parts const&... parts) {
    return as_expression_of<Type>(combine(root, to_expression(parts)...));
}

/// The `cpp_type` of a function that returns one of its arguments, the first of which is an `Expression`.
template <class Expression>
constexpr auto kept_cpp_type() {
    if constexpr (dsl_expression<Expression>) {
        using type = plain_type<typename Expression::cpp_type>;
        if constexpr (requires { requires column_type<type>::storable; }) {
            if constexpr (phantomdb::detail::is_distinct_type<type>()) return std::type_identity<if_strict<type>>{};
            else return std::type_identity<void>{};
        } else {
            return std::type_identity<void>{};
        }
    } else {
        return std::type_identity<void>{};
    }
}
template <class Expression>
using kept_cpp_type_of = typename decltype(kept_cpp_type<Expression>())::type;

constexpr term term_of(term_kind kind, std::string_view text = {}, bool flag = false) {
    term made;
    made.kind = kind;
    made.text = text;
    made.flag = flag;
    return made;
}

}  // namespace phantomdb::query
