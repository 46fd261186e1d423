#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/formats/parquet/thrift.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::formats::parquet {
namespace {

constexpr int max_thrift_depth = 32;

[[noreturn]] void throw_malformed_metadata() { throw_damaged("its metadata is malformed"); }

}  // namespace

void thrift_reader::consume(thrift_type expected) {
    if (std::exchange(current_, thrift_type::none) != expected) throw_malformed_metadata();
}

void thrift_reader::enter() {
    if (++depth_ > max_thrift_depth) throw_malformed_metadata();
}

void thrift_reader::expect_element(unsigned type) {
    current_ = static_cast<thrift_type>(type);
    if (current_ == thrift_type::none) throw_malformed_metadata();
    // Outside a field, a boolean takes a byte. Every element therefore consumes input, which bounds the loops.
    if (current_ == thrift_type::true_ || current_ == thrift_type::false_) current_ = thrift_type::i8;
}

void thrift_reader::read_struct(function_ref<void(int)> on_field) {
    consume(thrift_type::struct_);
    enter();
    std::int64_t id = 0;
    for (unsigned head = in_.number<std::uint8_t>(); head != 0; head = in_.number<std::uint8_t>()) {
        id = head >> 4 == 0 ? in_.zigzag() : id + (head >> 4);
        current_ = static_cast<thrift_type>(head & 15);
        if (current_ == thrift_type::none || id < INT16_MIN || id > INT16_MAX) throw_malformed_metadata();
        on_field(static_cast<int>(id));
        skip();
    }
    --depth_;
}

void thrift_reader::read_list(function_ref<void()> on_element) {
    consume(thrift_type::list);
    enter();
    unsigned const head = in_.number<std::uint8_t>();
    for (std::uint64_t left = head >> 4 == 15 ? in_.uleb128() : head >> 4; left > 0; --left) {
        expect_element(head & 15);
        on_element();
        skip();
    }
    --depth_;
}

bool thrift_reader::read_bool() {
    bool const value = current_ == thrift_type::true_;
    consume(value ? thrift_type::true_ : thrift_type::false_);
    return value;
}

std::int32_t thrift_reader::read_i32() {
    std::int64_t const value = read_i64();
    if (!std::in_range<std::int32_t>(value)) throw_malformed_metadata();
    return static_cast<std::int32_t>(value);
}

std::int64_t thrift_reader::read_i64() {
    thrift_type const type = std::exchange(current_, thrift_type::none);
    if (type < thrift_type::i8 || type > thrift_type::i64) throw_malformed_metadata();
    return type == thrift_type::i8 ? in_.number<std::uint8_t>() : in_.zigzag();
}

std::string_view thrift_reader::read_binary() {
    consume(thrift_type::binary);
    return in_.take(in_.uleb128());
}

void thrift_reader::skip() {
    switch (current_) {
        case thrift_type::none:
        case thrift_type::true_:
        case thrift_type::false_: break;
        case thrift_type::i8:
        case thrift_type::i16:
        case thrift_type::i32:
        case thrift_type::i64: read_i64(); break;
        case thrift_type::double_: in_.take(8); break;
        case thrift_type::uuid: in_.take(16); break;
        case thrift_type::binary: read_binary(); break;
        case thrift_type::list:
        case thrift_type::set:
            current_ = thrift_type::list;
            read_list([] {});
            break;
        case thrift_type::map: skip_map(); break;
        case thrift_type::struct_: read_struct([](int) {}); break;
        default: throw_malformed_metadata();
    }
    current_ = thrift_type::none;
}

void thrift_reader::skip_map() {
    std::uint64_t left = in_.uleb128();
    if (left == 0) return;
    enter();
    for (unsigned const types = in_.number<std::uint8_t>(); left > 0; --left) {
        expect_element(types >> 4);
        skip();
        expect_element(types & 15);
        skip();
    }
    --depth_;
}

void thrift_writer::begin_field(int id, thrift_type type) {
    int const increase = id - std::exchange(last_id_, id);
    PHANTOMDB_ASSERT(increase > 0 && increase <= 15);
    out_ += static_cast<char>(increase << 4 | static_cast<int>(type));
}

void thrift_writer::add_bool(int id, bool value) { begin_field(id, value ? thrift_type::true_ : thrift_type::false_); }

void thrift_writer::add_i8(int id, std::int8_t value) {
    begin_field(id, thrift_type::i8);
    append_number(out_, value);
}

void thrift_writer::add_i32(int id, std::int32_t value) {
    begin_field(id, thrift_type::i32);
    write_integer(value);
}

void thrift_writer::add_i64(int id, std::int64_t value) {
    begin_field(id, thrift_type::i64);
    write_integer(value);
}

void thrift_writer::add_binary(int id, std::string_view value) {
    begin_field(id, thrift_type::binary);
    write_binary(value);
}

void thrift_writer::add_struct(int id, function_ref<void()> add_fields) {
    begin_field(id, thrift_type::struct_);
    write_struct(add_fields);
}

void thrift_writer::begin_list(int id, thrift_type element, std::size_t size) {
    begin_field(id, thrift_type::list);
    out_ += static_cast<char>(std::min<std::size_t>(size, 15) << 4 | static_cast<std::size_t>(element));
    if (size >= 15) append_uleb128(out_, size);
}

void thrift_writer::write_integer(std::int64_t value) {
    append_uleb128(out_, (static_cast<std::uint64_t>(value) << 1) ^ static_cast<std::uint64_t>(value >> 63));
}

void thrift_writer::write_binary(std::string_view value) {
    append_uleb128(out_, value.size());
    out_ += value;
}

void thrift_writer::write_struct(function_ref<void()> add_fields) {
    int const outer_id = std::exchange(last_id_, 0);
    add_fields();
    out_ += '\0';
    last_id_ = outer_id;
}

}  // namespace phantomdb::formats::parquet
