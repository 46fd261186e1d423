#pragma once

#include <phantomdb/exec/vector/narrow/operations.hpp>
#include <phantomdb/exec/vector/simd/scalar.hpp>
#include <phantomdb/value/numeric.hpp>

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

namespace phantomdb::exec {

namespace {

/// A narrow vector, or a constant that fits a word. An integer has the scale 0.
struct word_operand {
    std::int64_t const* words = nullptr;
    std::int64_t constant = 0;
    std::uint64_t bound = 0;
    int scale = 0;
};

bool is_numeric_operand(column_vector const& vector) { return vector.type.id == type_id::numeric; }

std::optional<word_operand> word_operand_of(column_vector const& vector) {
    if (vector.is_narrow()) return word_operand{vector.words, 0, vector.bound, std::max<int>(vector.scale, 0)};
    if (vector.stride != 0 || is_null_at(vector, 0)) return std::nullopt;
    datum const value = *vector.values;
    if (!is_numeric_operand(vector)) return word_operand{nullptr, value.i, magnitude_bits(value.i) + 1, 0};
    auto const word = static_cast<std::int64_t>(value.n.coefficient());
    if (!value.n.is_short() || word != value.n.coefficient()) return std::nullopt;
    return word_operand{nullptr, word, magnitude_bits(word) + 1, value.n.tag()};
}

constexpr int most_word_digits = 18;

std::int64_t word_power_of_ten(int exponent) {
    return static_cast<std::int64_t>(phantomdb::detail::power_of_ten(exponent));
}

void scale_words(chunk const& rows, std::int64_t const* a, std::int64_t factor, std::int64_t offset,
                 std::int64_t* out) {
    if (rows.is_dense()) return simd::kernels().scale(a, factor, offset, rows.extent(), out);
    detail::each_row(rows.selection, rows.count, [=](std::size_t row) {
        out[row] = simd::wrapping_add(simd::wrapping_multiply(a[row], factor), offset);
    });
}

/// Computes `a + b` or `a - b` at the greater of their scales. One of them has words.
std::optional<word_operand> add_words(word_operand const& a, word_operand const& b, bool subtracts, chunk const& rows,
                                      std::uint64_t limit, column_buffer& buffer) {
    int const scale = std::max(a.scale, b.scale);
    if (scale - std::min(a.scale, b.scale) > most_word_digits) return std::nullopt;
    std::int64_t const a_factor = word_power_of_ten(scale - a.scale), b_power = word_power_of_ten(scale - b.scale);
    int128 const bound = int128{a.bound} * a_factor + int128{b.bound} * b_power;
    if (bound > limit) return std::nullopt;
    std::int64_t const b_factor = subtracts ? -b_power : b_power;
    std::int64_t* const out = buffer.words();
    if (a.words == nullptr) {
        scale_words(rows, b.words, b_factor, a.constant * a_factor, out);
    } else if (b.words == nullptr) {
        scale_words(rows, a.words, a_factor, b.constant * b_factor, out);
    } else {
        if (a_factor != 1) scale_words(rows, a.words, a_factor, 0, out);
        std::int64_t const *const left = a_factor != 1 ? out : a.words, *const right = b.words;
        if (rows.is_dense()) {
            simd::kernels().add(left, right, b_factor, rows.extent(), out);
        } else {
            detail::each_row(rows.selection, rows.count, [=](std::size_t row) {
                out[row] = simd::wrapping_add(left[row], simd::wrapping_multiply(right[row], b_factor));
            });
        }
    }
    return word_operand{out, 0, static_cast<std::uint64_t>(bound), scale};
}

std::optional<word_operand> multiply_words(word_operand a, word_operand b, chunk const& rows, std::uint64_t limit,
                                           column_buffer& buffer) {
    uint128 const bound = uint128{a.bound} * b.bound;
    if (bound > limit || a.scale + b.scale > numeric::max_scale) return std::nullopt;
    std::int64_t* const out = buffer.words();
    if (a.words == nullptr) std::swap(a, b);
    if (b.words == nullptr) {
        scale_words(rows, a.words, b.constant, 0, out);
    } else if (rows.is_dense()) {
        simd::kernels().multiply(a.words, b.words, rows.extent(), out);
    } else {
        detail::each_row(rows.selection, rows.count, [out, left = a.words, right = b.words](std::size_t row) {
            out[row] = simd::wrapping_multiply(left[row], right[row]);
        });
    }
    return word_operand{out, 0, static_cast<std::uint64_t>(bound), a.scale + b.scale};
}

/// Returns the nulls of a strict function of two operands that `word_operand_of` accepts.
std::uint8_t const* nulls_of_either(column_vector const& a, column_vector const& b, chunk const& rows,
                                    column_buffer& buffer) {
    std::uint8_t const *const left = a.stride != 0 ? a.nulls : nullptr, *const right =
                                                                            b.stride != 0 ? b.nulls : nullptr;
    if (left == nullptr || right == nullptr) return left != nullptr ? left : right;
    detail::each_row(rows.selection, rows.count,
                     [=, out = buffer.nulls()](std::size_t row) { out[row] = left[row] | right[row]; });
    return buffer.nulls();
}

std::size_t select_in_range(std::int64_t const* words, std::uint8_t const* nulls, word_range range, chunk const& rows,
                            std::uint16_t* out) {
    auto const least = static_cast<std::uint64_t>(range.least);
    std::uint64_t const span = static_cast<std::uint64_t>(range.greatest) - least;
    if (rows.selection == nullptr && nulls == nullptr) {
        simd::row_mask mask{};
        simd::kernels().mask_range({reinterpret_cast<char const*>(words), sizeof *words, rows.count}, least, span,
                                   mask.data());
        if (range.is_negated) std::ranges::transform(mask, mask.begin(), std::bit_not());
        return simd::select_masked(mask, rows.count, out);
    }
    auto const holds = [=, is_negated = range.is_negated](std::size_t row) {
        return (static_cast<std::uint64_t>(words[row]) - least <= span) != is_negated;
    };
    if (nulls == nullptr) return select_if(rows, out, holds);
    return select_if(rows, out, [=](std::size_t row) { return nulls[row] == 0 && holds(row); });
}

std::size_t compare_integers(vector_operation comparison, column_vector const& a, column_vector const& b,
                             chunk const& rows, std::uint16_t* out) {
    // Bit 0 stands for "less", bit 1 for "equal" and bit 2 for "greater".
    constexpr std::array<unsigned, 7> outcomes{0, 2, 5, 1, 3, 4, 6};
    unsigned const accepted = outcomes[static_cast<std::size_t>(comparison)];
    auto const holds = [accepted](std::int64_t x, std::int64_t y) {
        return (accepted >> ((x >= y ? 1 : 0) + (x > y ? 1 : 0)) & 1) != 0;
    };
    if (a.is_narrow() && b.is_narrow() && a.nulls == nullptr && b.nulls == nullptr)
        return select_if(rows, out, [=, x = a.words, y = b.words](std::size_t row) { return holds(x[row], y[row]); });
    return select_if(rows, out, [&](std::size_t row) {
        return !is_null_at(a, row) && !is_null_at(b, row) && holds(integer_at(a, row), integer_at(b, row));
    });
}

std::optional<std::size_t> select_compared(vector_operation comparison, column_vector const& a, column_vector const& b,
                                           chunk const& rows, std::uint16_t* out, column_buffer& scratch) {
    if (a.is_narrow() && b.stride == 0) {
        if (auto const range = words_satisfying(comparison, b, a.scale))
            return select_in_range(a.words, a.nulls, *range, rows, out);
    }
    if (b.is_narrow() && a.stride == 0) return select_compared(commuted(comparison), b, a, rows, out, scratch);
    bool const are_narrow = a.is_narrow() && b.is_narrow();
    if (are_narrow && (rows.selection == nullptr || a.scale != b.scale)) {
        if (auto const difference =
                add_words(*word_operand_of(a), *word_operand_of(b), true, rows, INT64_MAX, scratch)) {
            datum const zero;
            return select_in_range(difference->words, nulls_of_either(a, b, rows, scratch),
                                   *words_satisfying(comparison, {&zero, nullptr, 0}, -1), rows, out);
        }
    }
    if (is_numeric_operand(a) && (!are_narrow || a.scale != b.scale)) return std::nullopt;
    return compare_integers(comparison, a, b, rows, out);
}

/// A LIKE pattern that consists of literal text and `%`.
class literal_pattern {
public:
    /// Returns false if the pattern has another form.
    bool parse(std::string_view pattern) {
        std::size_t const first = pattern.find('%'), last = pattern.rfind('%');
        if (first == std::string_view::npos || pattern.find_first_of("_\\") != std::string_view::npos) return false;
        prefix_ = pattern.substr(0, first);
        suffix_ = pattern.substr(last + 1);
        for (std::size_t start = first + 1, end = 0; start < last; start = end + 1) {
            end = pattern.find('%', start);
            if (end == start) continue;
            if (count_ == middle_.size() || end - start > most_part_bytes) return false;
            middle_[count_++] = pattern.substr(start, end - start);
        }
        return true;
    }

    bool matches(std::string_view text) const {
        if (text.size() < prefix_.size() + suffix_.size() || !text.starts_with(prefix_) || !text.ends_with(suffix_))
            return false;
        text.remove_prefix(prefix_.size());
        text.remove_suffix(suffix_.size());
        for (std::size_t i = 0; i < count_; ++i) {
            std::size_t const position = find_(text, middle_[i]);
            if (position == std::string_view::npos) return false;
            text.remove_prefix(position + middle_[i].size());
        }
        return true;
    }

private:
    /// A search cannot be cancelled, and its worst case grows with the length of the part.
    static constexpr std::size_t most_part_bytes = 64;

    std::string_view prefix_, suffix_;
    std::array<std::string_view, 8> middle_;
    std::size_t count_ = 0;
    decltype(simd::word_kernels::find) find_ = simd::kernels().find;
};

std::optional<std::size_t> select_like(bool is_negated, column_vector const& texts, column_vector const& patterns,
                                       chunk const& rows, std::uint16_t* out) {
    literal_pattern pattern;
    if (patterns.stride != 0 || is_null_at(patterns, 0) || !pattern.parse(patterns.values->t)) return std::nullopt;
    return select_if(rows, out, [&](std::size_t row) {
        return !is_null_at(texts, row) && pattern.matches(value_at(texts, row).t) != is_negated;
    });
}

}  // namespace

vector_operation vector_operation_of(function_id function) {
    using enum function_id;
    switch (function) {
        case int2_add:
        case int4_add:
        case int8_add:
        case numeric_add: return vector_operation::add;
        case int2_subtract:
        case int4_subtract:
        case int8_subtract:
        case numeric_subtract: return vector_operation::subtract;
        case int2_multiply:
        case int4_multiply:
        case int8_multiply:
        case numeric_multiply: return vector_operation::multiply;
        case text_like:
        case bpchar_like: return vector_operation::like;
        case text_not_like:
        case bpchar_not_like: return vector_operation::not_like;
        default: break;
    }
    // All types that lie in `datum::i` share the kernels of int8.
    static std::array<kernel, 12> const comparisons{
        kernel_of(int8_eq),    kernel_of(int8_ne),    kernel_of(int8_lt),    kernel_of(int8_le),
        kernel_of(int8_gt),    kernel_of(int8_ge),    kernel_of(numeric_eq), kernel_of(numeric_ne),
        kernel_of(numeric_lt), kernel_of(numeric_le), kernel_of(numeric_gt), kernel_of(numeric_ge)};
    auto const place =
        static_cast<std::size_t>(std::ranges::find(comparisons, kernel_of(function)) - comparisons.begin());
    return place == comparisons.size() ? vector_operation::other : static_cast<vector_operation>(place % 6 + 1);
}

vector_operation commuted(vector_operation comparison) {
    switch (comparison) {
        case vector_operation::less: return vector_operation::greater;
        case vector_operation::less_equal: return vector_operation::greater_equal;
        case vector_operation::greater: return vector_operation::less;
        case vector_operation::greater_equal: return vector_operation::less_equal;
        default: return comparison;
    }
}

std::optional<std::size_t> select_by(vector_operation operation, column_vector const& a, column_vector const& b,
                                     chunk const& rows, std::uint16_t* out, column_buffer& scratch) {
    if (is_comparison(operation)) return select_compared(operation, a, b, rows, out, scratch);
    return select_like(operation == vector_operation::not_like, a, b, rows, out);
}

std::optional<column_vector> compute_narrow(vector_operation arithmetic, column_vector const& a, column_vector const& b,
                                            chunk const& rows, sql_type type, column_buffer& out) {
    auto const left = word_operand_of(a), right = word_operand_of(b);
    if (!left || !right || (left->words == nullptr && right->words == nullptr)) return std::nullopt;
    std::uint64_t const limit = type.id == type_id::int2 ? INT16_MAX : type.id == type_id::int4 ? INT32_MAX : INT64_MAX;
    auto const result = arithmetic == vector_operation::multiply
                            ? multiply_words(*left, *right, rows, limit, out)
                            : add_words(*left, *right, arithmetic == vector_operation::subtract, rows, limit, out);
    if (!result) return std::nullopt;
    return narrow_vector(type, result->words, nulls_of_either(a, b, rows, out),
                         type.id == type_id::numeric ? result->scale : -1, result->bound);
}

std::optional<column_vector> cast_narrow(column_vector const& operand, sql_type from, sql_type to) {
    auto const is_plain_integer = [](type_id type) {
        return type == type_id::int2 || type == type_id::int4 || type == type_id::int8;
    };
    if (!operand.is_narrow() || !is_plain_integer(from.id) || to.modifier != -1) return std::nullopt;
    if (to.id == type_id::numeric) return narrow_vector(to, operand.words, operand.nulls, 0, operand.bound);
    if (!is_plain_integer(to.id) || facts(to.id).width < facts(from.id).width) return std::nullopt;
    return narrow_vector(to, operand.words, operand.nulls, -1, operand.bound);
}

}  // namespace phantomdb::exec
