/// @file Defines the text forms, binary forms and sort keys of vectors. The first two are pgvector's.
#pragma once

#include <phantomdb/base/float_from_chars.hpp>
#include <phantomdb/value/float_text.hpp>
#include <phantomdb/value/packed/vectors.hpp>

#include <cerrno>
#include <cmath>
#include <cstdlib>

namespace phantomdb::packed {

namespace {

class vector_reader {
public:
    vector_reader(type_id type, std::string_view text) : type_(type), whole_(text), rest_(text) {}

    std::string read_dense() {
        expect("[", "Vector contents must start with \"[\".");
        if (accept("]")) check_dimensions(type_, 0);
        std::vector<float> elements;
        do {
            if (std::ssize(elements) == max_dimensions(type_)) check_dimensions(type_, std::ssize(elements) + 1);
            elements.push_back(read_element());
        } while (accept(","));
        expect("]");
        expect_end("Junk after closing right brace.");
        return make_vector(type_, elements);
    }

    std::string read_sparse() {
        if (std::ranges::count(whole_, ',') >= max_dimensions(type_id::vector))
            throw error(errc::program_limit_exceeded, "sparsevec cannot have more than 16000 non-zero elements");
        expect("{", "Vector contents must start with \"{\".");
        std::vector<sparse_element> elements;
        while (!accept("}")) {
            if (!elements.empty()) expect(",");
            auto const position = static_cast<std::uint32_t>(read_integer() - 1);
            expect(":");
            elements.push_back({position, read_element()});
        }
        expect("/", "Unexpected end of input.");
        std::int64_t const dimensions = read_integer();
        expect_end("Junk after closing.");
        std::ranges::sort(elements, {}, &sparse_element::position);
        return make_sparse_vector(dimensions, elements);
    }

private:
    [[noreturn]] void fail(char const* explanation = "") const {
        throw error(errc::invalid_text_representation,
                    "invalid input syntax for type " + std::string(facts(type_).name) + ": " + in_quotes(whole_))
            .with_detail(explanation);
    }
    bool accept(std::string_view symbol) { return skip_spaces(rest_), take(rest_, symbol); }
    void expect(std::string_view symbol, char const* explanation = "") {
        if (!accept(symbol)) fail(explanation);
    }
    void expect_end(char const* explanation) {
        skip_spaces(rest_);
        if (!rest_.empty()) fail(explanation);
    }

    /// Larger numbers become the largest 32-bit integer.
    std::int64_t read_integer() {
        bool const is_negative = !accept("+") && accept("-");
        if (rest_.empty() || !is_digit(rest_[0])) fail();
        std::int64_t number = 0;
        for (; !rest_.empty() && is_digit(rest_[0]); rest_.remove_prefix(1))
            number = std::min<std::int64_t>(number * 10 + (rest_[0] - '0'), INT32_MAX);
        return is_negative ? -number : number;
    }

    float read_element() {
        skip_spaces(rest_);
        std::size_t size = 0;
        while (size < rest_.size() && rest_[size] != ',' && rest_[size] != ']' && rest_[size] != '}' &&
               !is_space(rest_[size]))
            ++size;
        char const* const begin = rest_.data();
        float element = 0;
        bool is_out_of_range = false;
        if (auto const parsed = float_from_chars(begin, begin + size, element);
            parsed.ec != std::errc{} || parsed.ptr != begin + size) {
            std::string const token(begin, size);  // It may have a plus sign or hex digits, or underflow.
            char* end = nullptr;
            errno = 0;
            element = std::strtof(token.c_str(), &end);
            is_out_of_range = errno == ERANGE && (std::isinf(element) || (element == 0 && type_ == type_id::sparsevec));
            size = static_cast<std::size_t>(end - token.c_str());
            if (size == 0) fail();
        }
        if (is_out_of_range || (std::isfinite(element) && std::isinf(rounded_element(type_, element))))
            throw error(
                errc::numeric_value_out_of_range,
                in_quotes(rest_.substr(0, size)) + " is out of range for type " + std::string(facts(type_).name));
        if (!std::isfinite(element)) make_vector(type_, {&element, 1});  // This error precedes later syntax errors.
        rest_.remove_prefix(size);
        return element;
    }

    type_id type_;
    std::string_view whole_, rest_;
};

std::string read_vector(type_id type, std::string_view text, format_settings const&) {
    vector_reader reader(type, text);
    return type == type_id::sparsevec ? reader.read_sparse() : reader.read_dense();
}

void print_dense_vector(std::string& out, type_id type, std::string_view stored, format_settings const&) {
    out += '[';
    for (float const element : elements_of(type, stored)) {
        append_float4_text(out, element);
        out += ',';
    }
    out.back() = ']';
}

void print_sparse_vector(std::string& out, type_id, std::string_view stored, format_settings const&) {
    sparse_view const sparse(stored);
    out += '{';
    for (std::size_t i = 0; i < sparse.size(); ++i) {
        out.append(i == 0 ? "" : ",").append(std::to_string(sparse[i].position + 1)) += ':';
        append_float4_text(out, sparse[i].value);
    }
    out += "}/" + std::to_string(sparse.dimensions());
}

void append_swapped_elements(std::string& out, type_id type, std::string_view bytes) {
    std::size_t const flip = type == type_id::halfvec ? 1 : 3;
    out.resize(out.size() + bytes.size());
    char* const target = out.data() + (out.size() - bytes.size());
    for (std::size_t i = 0; i < bytes.size(); ++i) target[i] = bytes[i ^ flip];
}

void check_unused_field(std::int32_t unused) {
    if (unused != 0) throw error(errc::data_exception, "expected unused to be 0, not " + std::to_string(unused));
}

std::string receive_dense_vector(type_id type, std::string_view bytes) {
    auto const dimensions = static_cast<std::int16_t>(take_big_endian<std::uint16_t>(bytes));
    check_dimensions(type, dimensions);
    check_unused_field(static_cast<std::int16_t>(take_big_endian<std::uint16_t>(bytes)));
    if (std::ssize(bytes) != std::ptrdiff_t{dimensions} * (type == type_id::halfvec ? 2 : 4)) throw_bad_binary();
    std::string unchecked;
    append_swapped_elements(unchecked, type, bytes);
    return make_vector(type, elements_of(type, unchecked));
}

void send_dense_vector(std::string& out, type_id type, std::string_view stored) {
    append_big_endian(out, static_cast<std::uint32_t>(dimensions_of(type, stored) << 16));
    append_swapped_elements(out, type, stored);
}

std::string receive_sparse_vector(type_id, std::string_view bytes) {
    auto const next = [&] { return take_big_endian<std::uint32_t>(bytes); };
    auto const dimensions = static_cast<std::int32_t>(next());
    std::size_t const count = next();
    check_unused_field(static_cast<std::int32_t>(next()));
    if (bytes.size() != count * sizeof(sparse_element)) throw_bad_binary();
    std::vector<sparse_element> elements(count);
    for (sparse_element& element : elements) element.position = next();
    for (sparse_element& element : elements) {
        element.value = std::bit_cast<float>(next());
        if (element.value == 0)
            throw error(errc::data_exception, "binary representation of sparsevec cannot contain zero values");
    }
    return make_sparse_vector(dimensions, elements);
}

void send_sparse_vector(std::string& out, type_id, std::string_view stored) {
    sparse_view const sparse(stored);
    for (std::size_t const field : {sparse.dimensions(), sparse.size(), std::size_t{0}})
        append_big_endian(out, static_cast<std::uint32_t>(field));
    for (std::size_t i = 0; i < sparse.size(); ++i) append_big_endian(out, sparse[i].position);
    for (std::size_t i = 0; i < sparse.size(); ++i)
        append_big_endian(out, std::bit_cast<std::uint32_t>(sparse[i].value));
}

void append_element_key(std::string& out, float element) {
    auto const bits = std::bit_cast<std::uint32_t>(element);
    append_big_endian(out, element < 0 ? ~bits : bits | 0x80000000U);
}

template <type_id Type>
void dense_vector_key(std::string& out, std::string_view stored) {
    for (float const element : elements_of(Type, stored)) append_element_key(out, element);
}

/// It sorts like the dense vector. An earlier end or negative element comes first, and an earlier positive one last.
void sparse_vector_key(std::string& out, std::string_view stored) {
    sparse_view const sparse(stored);
    for (std::size_t i = 0; i < sparse.size(); ++i) {
        append_big_endian(out, sparse[i].value < 0 ? sparse[i].position : ~sparse[i].position);
        append_element_key(out, sparse[i].value);
    }
    append_big_endian(out, static_cast<std::uint32_t>(sparse.dimensions()));
}

}  // namespace

forms const& vector_forms(type_id type) {
    static constexpr forms single{read_vector, print_dense_vector, receive_dense_vector, send_dense_vector,
                                  dense_vector_key<type_id::vector>};
    static constexpr forms half{read_vector, print_dense_vector, receive_dense_vector, send_dense_vector,
                                dense_vector_key<type_id::halfvec>};
    static constexpr forms sparse{read_vector, print_sparse_vector, receive_sparse_vector, send_sparse_vector,
                                  sparse_vector_key};
    return type == type_id::vector ? single : type == type_id::halfvec ? half : sparse;
}

}  // namespace phantomdb::packed
