/// @file Defines the functions and operators of arrays.
#pragma once

#include <phantomdb/functions/json_build.hpp>
#include <phantomdb/functions/kernel.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec::functions {

namespace detail {

using maybe_number = std::optional<std::int64_t>;
using maybe_array = std::optional<std::string_view>;

inline std::int64_t last_subscript(array_dimension const& d) { return std::int64_t{d.first} + d.length - 1; }

[[noreturn]] inline void wrong_subscripts(std::string message, std::string detail = {}) {
    throw error(errc::array_subscript_error, std::move(message)).with_detail(std::move(detail));
}

inline bool same_element(type_id type, nullable_datum const& a, nullable_datum const& b) {
    return a.null || b.null ? a.null && b.null : equals(type, a.value, b.value);
}

/// The first `dimensions` of an argument; nothing where it is NULL.
inline std::optional<array_value> array_at(call_arguments const& in, std::size_t i) {
    return in[i].null ? std::nullopt : std::optional(array_value(in[i].value.t));
}

inline void refuse_dimensions(array_value const& array, char const* message) {
    if (array.dimensions() > 1) throw error(errc::feature_not_supported, message);
}

/// Appends the part of `from` between `low` and `high`, one subscript a dimension, row by row.
inline void append_part(array_builder& to, array_value const& from, std::vector<array_dimension> const& shape,
                        std::vector<std::int64_t> const& low, std::vector<std::int64_t> const& high,
                        std::size_t dimension = 0, std::size_t offset = 0) {
    if (dimension == shape.size()) return to.add(from[offset]);
    std::size_t span = 1;
    for (std::size_t d = dimension + 1; d < shape.size(); ++d) span *= static_cast<std::size_t>(shape[d].length);
    for (std::int64_t at = low[dimension]; at <= high[dimension]; ++at) {
        auto const row = static_cast<std::size_t>(at - shape[dimension].first);
        append_part(to, from, shape, low, high, dimension + 1, offset + row * span);
    }
}

/// The elements between these bounds, whose subscripts begin at 1. Dimensions without bounds stay whole.
inline std::string part_of(array_value const& from, std::vector<std::int64_t> low, std::vector<std::int64_t> high) {
    auto const shape = from.shape();
    array_builder made(from.element_type());
    if (shape.size() < low.size()) return made.take();
    std::vector<array_dimension> result;
    for (std::size_t d = 0; d < shape.size(); ++d) {
        if (d == low.size()) {
            low.push_back(shape[d].first);
            high.push_back(last_subscript(shape[d]));
        }
        low[d] = std::max<std::int64_t>(low[d], shape[d].first);
        high[d] = std::min(high[d], last_subscript(shape[d]));
        if (high[d] < low[d]) return made.take();
        result.push_back({static_cast<std::int32_t>(high[d] - low[d] + 1), 1});
    }
    append_part(made, from, shape, low, high);
    return made.take(result);
}

inline std::string joined_arrays(array_value const& a, array_value const& b) {
    auto const left = a.shape(), right = b.shape();
    auto refuse = [](std::string why) { wrong_subscripts("cannot concatenate incompatible arrays", std::move(why)); };
    std::vector<array_dimension> shape;
    auto check_same = [&](std::size_t from_left, std::size_t from_right) {
        std::string const what = from_left == from_right ? "element dimensions" : "dimensions";
        for (; from_left < left.size(); ++from_left, ++from_right) {
            if (left[from_left] != right[from_right])
                refuse("Arrays with differing " + what + " are not compatible for concatenation.");
        }
    };
    if (left.size() == right.size()) {
        check_same(1, 1);
        shape = left;
        shape[0].length += right[0].length;
    } else if (left.size() == right.size() + 1) {  // a row is added behind
        check_same(1, 0);
        shape = left;
        ++shape[0].length;
    } else if (left.size() + 1 == right.size()) {
        check_same(0, 1);
        shape = right;
        ++shape[0].length;
    } else {
        refuse("Arrays of " + std::to_string(left.size()) + " and " + std::to_string(right.size()) +
               " dimensions are not compatible for concatenation.");
    }
    array_builder made(a.element_type());
    made.add_all(a);
    made.add_all(b);
    return made.take(shape);
}

inline maybe_array concat_arrays(call_context& context, nullable_datum const& a, nullable_datum const& b) {
    if (a.null && b.null) return std::nullopt;
    if (a.null) return b.value.t;
    if (b.null) return a.value.t;
    array_value const left(a.value.t), right(b.value.t);
    if (left.size() == 0) return b.value.t;
    if (right.size() == 0) return a.value.t;
    return context.memory.copy(joined_arrays(left, right));
}

/// `array` with `element` behind it, or in front of it.
inline std::string_view with_element(call_context& context, type_id array_type, nullable_datum const& array,
                                     nullable_datum const& element, bool in_front) {
    array_builder made(element_of(array_type));
    std::int32_t first = 1;
    if (in_front) made.add(element);
    if (!array.null) {
        array_value const old(array.value.t);
        if (old.dimensions() > 1) {
            throw error(errc::data_exception, "argument must be empty or one-dimensional array");
        }
        made.add_all(old);
        if (old.dimensions() == 1) first = old.dimension(0).first;
    }
    if (!in_front) made.add(element);
    return context.memory.copy(made.take(first));
}

inline bool holds_element(array_value const& array, type_id type, nullable_datum const& wanted) {
    for (std::size_t i = 0; i < array.size(); ++i) {
        nullable_datum const one = array[i];
        if (!one.null && equals(type, one.value, wanted.value)) return true;
    }
    return false;
}

/// NULLs are equal to nothing.
inline bool holds_all(std::string_view whole, std::string_view part) {
    array_value const array(whole), wanted(part);
    for (std::size_t i = 0; i < wanted.size(); ++i) {
        if (wanted[i].null || !holds_element(array, wanted.element_type(), wanted[i])) return false;
    }
    return true;
}

inline maybe_number position_from(call_arguments const& in, std::int64_t from) {
    auto const array = array_at(in, 0);
    if (!array) return std::nullopt;
    refuse_dimensions(*array, "searching for elements in multidimensional arrays is not supported");
    if (array->size() == 0) return std::nullopt;
    std::int64_t const first = array->dimension(0).first;
    for (std::size_t i = 0; i < array->size(); ++i) {
        std::int64_t const subscript = first + static_cast<std::int64_t>(i);
        if (subscript >= from && same_element(array->element_type(), (*array)[i], in[1])) return subscript;
    }
    return std::nullopt;
}

inline maybe_array filled(call_context& context, call_arguments const& in) {
    for (std::size_t i = 1; i < in.size(); ++i) {
        if (in[i].null) throw error(errc::null_value_not_allowed, "dimension array or low bound array cannot be null");
    }
    array_value const lengths(in[1].value.t);
    if (lengths.dimensions() > 1)
        wrong_subscripts("wrong number of array subscripts", "Dimension array must be one dimensional.");
    if (lengths.size() > max_array_dimensions) {
        throw error(errc::program_limit_exceeded, "number of array dimensions (" + std::to_string(lengths.size()) +
                                                      ") exceeds the maximum allowed (6)");
    }
    std::vector<array_dimension> shape;
    std::size_t count = lengths.size() == 0 ? 0 : 1;
    for (std::size_t i = 0; i < lengths.size(); ++i) {
        if (lengths[i].null) throw error(errc::null_value_not_allowed, "dimension values cannot be null");
        std::int64_t const length = lengths[i].value.i;
        if (length < 0 || (count *= static_cast<std::size_t>(length)) > max_array_elements) {
            throw error(errc::program_limit_exceeded,
                        "array size exceeds the maximum allowed (" + std::to_string(max_array_elements) + ")");
        }
        shape.push_back({static_cast<std::int32_t>(length), 1});
    }
    if (in.size() > 2) {
        array_value const firsts(in[2].value.t);
        if (firsts.size() != lengths.size()) {
            wrong_subscripts("wrong number of array subscripts",
                             "Low bound array has different size than dimensions array.");
        }
        for (std::size_t i = 0; i < firsts.size(); ++i) {
            if (firsts[i].null) throw error(errc::null_value_not_allowed, "dimension values cannot be null");
            shape[i].first = static_cast<std::int32_t>(firsts[i].value.i);
        }
    }
    array_builder made(in.type(0).id);
    for (std::size_t i = 0; i < count; ++i) made.add(in[0]);
    return context.memory.copy(made.take(shape));
}

/// Calls `add` with each piece of `text`; without a delimiter each character is one.
template <class Add>
void split_text(std::string_view text, nullable_datum const& delimiter, Add const& add) {
    if (text.empty()) return;
    if (delimiter.null) {
        while (!text.empty()) {
            std::size_t const size = character_offset(text, 1);
            add(text.substr(0, size));
            text.remove_prefix(size);
        }
        return;
    }
    std::string_view const between = delimiter.value.t;
    while (!between.empty()) {
        std::size_t const at = text.find(between);
        if (at == std::string_view::npos) break;
        add(text.substr(0, at));
        text.remove_prefix(at + between.size());
    }
    add(text);
}

}  // namespace detail

inline bool array_eq(std::string_view a, std::string_view b) {
    if (type_id const element = array_value(a).element_type(); !is_comparable(element)) {
        throw error(errc::undefined_function,
                    "could not identify an equality operator for type " + std::string(facts(element).name));
    }
    return compare_arrays(a, b) == 0;
}
inline bool array_ne(std::string_view a, std::string_view b) { return !array_eq(a, b); }

#define PHANTOMDB_ARRAY_ORDER(suffix, symbol) \
    inline bool array_##suffix(std::string_view a, std::string_view b) { return compare_arrays(a, b) symbol 0; }
PHANTOMDB_ARRAY_ORDER(lt, <)
PHANTOMDB_ARRAY_ORDER(le, <=)
PHANTOMDB_ARRAY_ORDER(gt, >)
PHANTOMDB_ARRAY_ORDER(ge, >=)
#undef PHANTOMDB_ARRAY_ORDER

inline std::string_view array_of_elements(call_context& context, call_arguments const& in) {
    array_builder made(in.type(0).id);
    for (std::size_t i = 0; i < in.size(); ++i) made.add(in[i]);
    return context.memory.copy(made.take());
}

inline std::string_view array_of_arrays(call_context& context, call_arguments const& in) {
    array_builder made(element_of(in.type(0).id));
    std::vector<array_dimension> shape;
    bool some_empty = false;
    auto mismatch = [] {
        detail::wrong_subscripts("multidimensional arrays must have array expressions with matching dimensions");
    };
    for (std::size_t i = 0; i < in.size(); ++i) {
        if (in[i].null || array_value(in[i].value.t).size() == 0) {
            some_empty = true;
            continue;
        }
        array_value const row(in[i].value.t);
        if (shape.empty()) {
            shape = row.shape();
            if (shape.size() == max_array_dimensions) {
                throw error(errc::program_limit_exceeded,
                            "number of array dimensions (7) exceeds the maximum allowed (6)");
            }
        } else if (shape != row.shape()) {
            mismatch();
        }
        made.add_all(row);
    }
    if (some_empty && !shape.empty()) mismatch();
    shape.insert(shape.begin(), {static_cast<std::int32_t>(in.size()), 1});
    return context.memory.copy(made.take(shape));
}

inline nullable_datum array_element(call_context&, call_arguments const& in) {
    array_value const array(in[0].value.t);
    if (array.dimensions() + 1 != in.size()) return {};
    std::size_t place = 0;
    for (std::size_t d = 0; d < array.dimensions(); ++d) {
        array_dimension const dimension = array.dimension(d);
        std::int64_t const at = in[d + 1].value.i - dimension.first;
        if (at < 0 || at >= dimension.length) return {};
        place = place * static_cast<std::size_t>(dimension.length) + static_cast<std::size_t>(at);
    }
    return array[place];
}

inline std::string_view array_slice(call_context& context, call_arguments const& in) {
    std::vector<std::int64_t> low, high;
    for (std::size_t i = 1; i + 1 < in.size(); i += 2) {
        low.push_back(in[i].value.i);
        high.push_back(in[i + 1].value.i);
    }
    return context.memory.copy(detail::part_of(array_value(in[0].value.t), std::move(low), std::move(high)));
}

namespace detail {

/// An array that `change` may write over: elements by their place. Extended where it has one dimension, which PostgreSQL fills
/// with NULLs.
class array_change {
public:
    array_change(nullable_datum const& from, type_id element, std::vector<std::int64_t> const& low,
                 std::vector<std::int64_t> const& high)
        : element_(element), low_(low), high_(high) {
        if (!from.null) old_.emplace(from.value.t);
        std::vector<array_dimension> const before = old_ ? old_->shape() : std::vector<array_dimension>{};
        shape_ = before;
        if (shape_.empty()) {
            for (std::size_t d = 0; d < low.size(); ++d) shape_.push_back(dimension(low[d], high[d]));
        } else if (shape_.size() == 1 && low.size() == 1) {
            shape_[0] = dimension(std::min<std::int64_t>(low[0], before[0].first),
                                  std::max(high[0], last_subscript(before[0])));
        } else if (shape_.size() != low.size()) {
            wrong_subscripts("wrong number of array subscripts");
        }
        for (std::size_t d = 0; d < shape_.size(); ++d) {
            if (low[d] < shape_[d].first || high[d] > last_subscript(shape_[d]))
                wrong_subscripts("array subscript out of range");
        }
    }

    /// `next()` gives the new elements between the subscripts, row by row.
    template <class Next>
    std::string apply(Next const& next) const {
        array_builder made(element_);
        std::vector<std::int64_t> at;
        for (array_dimension const& d : shape_) at.push_back(d.first);
        std::size_t count = 1;
        for (array_dimension const& d : shape_) count *= static_cast<std::size_t>(d.length);
        // An array of one dimension may have grown in front.
        std::int64_t const shift = old_ && old_->dimensions() == 1 ? old_->dimension(0).first - shape_[0].first : 0;
        for (std::size_t i = 0; i < count; ++i) {
            bool inside = true;
            for (std::size_t d = 0; d < at.size(); ++d) inside = inside && at[d] >= low_[d] && at[d] <= high_[d];
            std::int64_t const before = static_cast<std::int64_t>(i) - shift;
            if (inside) made.add(next());
            else if (old_ && before >= 0 && before < static_cast<std::int64_t>(old_->size()))
                made.add((*old_)[static_cast<std::size_t>(before)]);
            else made.add({});
            for (std::size_t d = at.size(); d-- > 0;) {
                if (++at[d] <= last_subscript(shape_[d])) break;
                at[d] = shape_[d].first;
            }
        }
        return made.take(shape_);
    }

private:
    static array_dimension dimension(std::int64_t first, std::int64_t last) {
        if (last - first >= static_cast<std::int64_t>(max_array_elements)) {
            throw error(errc::program_limit_exceeded,
                        "array size exceeds the maximum allowed (" + std::to_string(max_array_elements) + ")");
        }
        return {static_cast<std::int32_t>(last - first + 1), static_cast<std::int32_t>(first)};
    }

    type_id element_;
    std::vector<std::int64_t> const &low_, &high_;
    std::optional<array_value> old_;
    std::vector<array_dimension> shape_;
};

inline std::int64_t assigned_subscript(nullable_datum const& at) {
    if (at.null) throw error(errc::null_value_not_allowed, "array subscript in assignment must not be null");
    return at.value.i;
}

}  // namespace detail

inline std::string_view array_with_element(call_context& context, call_arguments const& in) {
    std::vector<std::int64_t> at;
    for (std::size_t i = 2; i < in.size(); ++i) at.push_back(detail::assigned_subscript(in[i]));
    detail::array_change const change(in[0], element_of(in.type(0).id), at, at);
    return context.memory.copy(change.apply([&] { return in[1]; }));
}

/// Bounds that are left out are those of the array.
inline std::optional<std::string_view> array_with_slice(call_context& context, call_arguments const& in) {
    if (in[1].null) return in[0].null ? std::nullopt : std::optional(in[0].value.t);
    array_value const from(in[1].value.t);
    std::vector<array_dimension> const shape =
        in[0].null ? std::vector<array_dimension>{} : array_value(in[0].value.t).shape();
    std::vector<std::int64_t> low, high;
    std::size_t count = 1;
    for (std::size_t i = 2; i + 1 < in.size(); i += 2) {
        std::size_t const d = low.size();
        low.push_back(detail::assigned_subscript(in[i]));
        high.push_back(detail::assigned_subscript(in[i + 1]));
        bool const open =
            low[d] == std::numeric_limits<std::int64_t>::min() || high[d] == std::numeric_limits<std::int64_t>::max();
        if (open && d >= shape.size()) {
            detail::wrong_subscripts("array slice subscript must provide both boundaries",
                                     "When assigning to a slice of an empty array value, slice boundaries must be "
                                     "fully specified.");
        }
        if (low[d] == std::numeric_limits<std::int64_t>::min()) low[d] = shape[d].first;
        if (high[d] == std::numeric_limits<std::int64_t>::max()) high[d] = detail::last_subscript(shape[d]);
        if (low[d] > high[d]) detail::wrong_subscripts("upper bound cannot be less than lower bound");
        count *= static_cast<std::size_t>(high[d] - low[d] + 1);
    }
    if (from.size() < count) detail::wrong_subscripts("source array too small");
    std::size_t next = 0;
    detail::array_change const change(in[0], from.element_type(), low, high);
    return context.memory.copy(change.apply([&] { return from[next++]; }));
}

inline bool array_contains(std::string_view a, std::string_view b) { return detail::holds_all(a, b); }
inline bool array_contained(std::string_view a, std::string_view b) { return detail::holds_all(b, a); }
inline bool array_overlaps(std::string_view a, std::string_view b) {
    array_value const left(a), right(b);
    for (std::size_t i = 0; i < left.size(); ++i) {
        if (!left[i].null && detail::holds_element(right, left.element_type(), left[i])) return true;
    }
    return false;
}

inline std::optional<std::string_view> array_cat(call_context& context, nullable_datum const& a,
                                                 nullable_datum const& b) {
    return detail::concat_arrays(context, a, b);
}
inline constexpr auto array_concat = &array_cat;

inline std::string_view array_append(call_context& context, call_arguments const& in) {
    return detail::with_element(context, in.type(0).id, in[0], in[1], false);
}
inline std::string_view array_prepend(call_context& context, call_arguments const& in) {
    return detail::with_element(context, in.type(1).id, in[1], in[0], true);
}
inline constexpr auto array_concat_element = &array_append, element_concat_array = &array_prepend;

inline std::optional<std::string_view> array_remove(call_context& context, call_arguments const& in) {
    auto const array = detail::array_at(in, 0);
    if (!array) return std::nullopt;
    detail::refuse_dimensions(*array, "removing elements from multidimensional arrays is not supported");
    array_builder made(array->element_type());
    for (std::size_t i = 0; i < array->size(); ++i) {
        if (!detail::same_element(array->element_type(), (*array)[i], in[1])) made.add((*array)[i]);
    }
    return context.memory.copy(made.take(array->dimensions() == 0 ? 1 : array->dimension(0).first));
}
inline std::optional<std::string_view> array_replace(call_context& context, call_arguments const& in) {
    auto const array = detail::array_at(in, 0);
    if (!array) return std::nullopt;
    array_builder made(array->element_type());
    for (std::size_t i = 0; i < array->size(); ++i) {
        made.add(detail::same_element(array->element_type(), (*array)[i], in[1]) ? in[2] : (*array)[i]);
    }
    return context.memory.copy(made.take(array->shape()));
}

inline std::optional<std::int64_t> array_position(call_context&, call_arguments const& in) {
    return detail::position_from(in, std::numeric_limits<std::int64_t>::min());
}
inline std::optional<std::int64_t> array_position_from(call_context&, call_arguments const& in) {
    if (!in[0].null && in[2].null) throw error(errc::null_value_not_allowed, "initial position must not be null");
    return detail::position_from(in, in[2].value.i);
}
inline std::optional<std::string_view> array_positions(call_context& context, call_arguments const& in) {
    auto const array = detail::array_at(in, 0);
    if (!array) return std::nullopt;
    detail::refuse_dimensions(*array, "searching for elements in multidimensional arrays is not supported");
    array_builder made(type_id::int4);
    for (std::size_t i = 0; i < array->size(); ++i) {
        if (detail::same_element(array->element_type(), (*array)[i], in[1]))
            made.add(datum{array->dimension(0).first + static_cast<std::int64_t>(i)});
    }
    return context.memory.copy(made.take());
}

namespace detail {
/// The dimension with this number, counted from 1.
inline std::optional<array_dimension> dimension_at(std::string_view bytes, std::int64_t number) {
    array_value const array(bytes);
    if (number < 1 || static_cast<std::size_t>(number) > array.dimensions()) return std::nullopt;
    return array.dimension(static_cast<std::size_t>(number - 1));
}
}  // namespace detail

inline std::optional<std::int64_t> array_length(std::string_view array, std::int64_t number) {
    auto const found = detail::dimension_at(array, number);
    return found ? std::optional<std::int64_t>(found->length) : std::nullopt;
}
inline std::optional<std::int64_t> array_lower(std::string_view array, std::int64_t number) {
    auto const found = detail::dimension_at(array, number);
    return found ? std::optional<std::int64_t>(found->first) : std::nullopt;
}
inline std::optional<std::int64_t> array_upper(std::string_view array, std::int64_t number) {
    auto const found = detail::dimension_at(array, number);
    return found ? std::optional(detail::last_subscript(*found)) : std::nullopt;
}
inline std::optional<std::int64_t> array_ndims(std::string_view array) {
    std::size_t const count = array_value(array).dimensions();
    return count == 0 ? std::nullopt : std::optional(static_cast<std::int64_t>(count));
}
inline std::int64_t cardinality(std::string_view array) { return static_cast<std::int64_t>(array_value(array).size()); }
inline std::optional<std::string_view> array_dims(call_context& context, std::string_view bytes) {
    std::string text;
    for (array_dimension const& d : array_value(bytes).shape()) {
        text += '[' + std::to_string(d.first) + ':' + std::to_string(detail::last_subscript(d)) + ']';
    }
    return text.empty() ? std::nullopt : std::optional(context.memory.copy(text));
}

inline std::string_view trim_array(call_context& context, std::string_view bytes, std::int64_t count) {
    array_value const array(bytes);
    std::int64_t const length = array.dimensions() == 0 ? 0 : array.dimension(0).length;
    if (count < 0 || count > length) {
        detail::wrong_subscripts("number of elements to trim must be between 0 and " + std::to_string(length));
    }
    if (array.dimensions() == 0) return bytes;
    array_dimension const first = array.dimension(0);
    return context.memory.copy(detail::part_of(array, {first.first}, {detail::last_subscript(first) - count}));
}

inline std::optional<std::string_view> array_fill(call_context& context, call_arguments const& in) {
    return detail::filled(context, in);
}
inline constexpr auto array_fill_from = &array_fill;

inline std::optional<std::string_view> array_to_string_null(call_context& context, call_arguments const& in) {
    if (in[0].null || in[1].null) return std::nullopt;
    array_value const array(in[0].value.t);
    sql_type const element = element_of(in.type(0));
    std::string text;
    bool some = false;
    for (std::size_t i = 0; i < array.size(); ++i) {
        nullable_datum const one = array[i];
        if (one.null && (in.size() < 3 || in[2].null)) continue;
        if (some) text += in[1].value.t;
        some = true;
        if (one.null) text += in[2].value.t;
        else append_text(text, element, one.value, context.settings);
    }
    return context.memory.copy(text);
}
inline constexpr auto array_to_string = &array_to_string_null;

inline std::optional<std::string_view> string_to_array_null(call_context& context, call_arguments const& in) {
    if (in[0].null) return std::nullopt;
    array_builder made(type_id::text);
    detail::split_text(in[0].value.t, in[1], [&](std::string_view piece) {
        bool const null = in.size() > 2 && !in[2].null && piece == in[2].value.t;
        made.add(null ? nullable_datum{} : nullable_datum{datum{piece}});
    });
    return context.memory.copy(made.take());
}
inline constexpr auto string_to_array = &string_to_array_null;

inline constexpr auto array_to_json = &to_json;

namespace detail {

/// The labels of the arguments' type.
inline std::vector<enum_type::label> const& labels_of(call_context& context, call_arguments const& in) {
    enum_type const* const known =
        context.settings.names ? context.settings.names->find_enum(oid_of(in.type(0))) : nullptr;
    if (known != nullptr) return known->labels;
    throw error(errc::feature_not_supported, "could not determine actual enum type");
}

/// From the one to the other; NULL: from the first or to the last.
inline std::string_view labels_between(call_context& context, call_arguments const& in, nullable_datum const& from,
                                       nullable_datum const& to) {
    array_builder made(type_id::enumeration);
    for (auto const& label : labels_of(context, in)) {
        if ((!from.null && label.value < from.value.i) || (!to.null && label.value > to.value.i)) continue;
        made.add(datum{std::int64_t{label.value}});
    }
    return context.memory.copy(made.take());
}

}  // namespace detail

inline nullable_datum enum_first(call_context& context, call_arguments const& in) {
    auto const& labels = detail::labels_of(context, in);
    return labels.empty() ? nullable_datum{} : nullable_datum{datum{std::int64_t{labels.front().value}}};
}
inline nullable_datum enum_last(call_context& context, call_arguments const& in) {
    auto const& labels = detail::labels_of(context, in);
    return labels.empty() ? nullable_datum{} : nullable_datum{datum{std::int64_t{labels.back().value}}};
}
inline std::string_view enum_range(call_context& context, call_arguments const& in) {
    return detail::labels_between(context, in, {}, {});
}
inline std::string_view enum_range_between(call_context& context, call_arguments const& in) {
    return detail::labels_between(context, in, in[0], in[1]);
}

}  // namespace phantomdb::exec::functions

namespace phantomdb::exec {
PHANTOMDB_ARRAY_FUNCTIONS(PHANTOMDB_SCALAR)
}  // namespace phantomdb::exec
