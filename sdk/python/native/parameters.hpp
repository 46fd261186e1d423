/// @file Defines `parameter_list`, the parameters of one call in the form of the C API.
#pragma once

#include "python.hpp"

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

namespace phantomdb::python {

std::string_view bytes_view(PyObject* bytes);

/// Reads what psycopg has made of a value: a tuple of its type's OID, whether it is binary, and its bytes or None.
/// The parameter borrows from the tuple. Returns false after an exception.
bool read_dumped(PyObject* dumped, phantomdb_parameter& parameter, std::uint32_t& oid);

/// Keeps the Python objects alive that its parameters borrow from, even if another thread changes their container.
class parameter_list {
public:
    static constexpr std::size_t capacity = 32;

    parameter_list() {}  // The arrays stay uninitialized.
    parameter_list(parameter_list const&) = delete;
    parameter_list& operator=(parameter_list const&) = delete;
    ~parameter_list();

    /// Adds `object` with the type that psycopg gives it, by calling `hooks.dump` unless it is of a common type.
    /// Returns false after an exception.
    bool add(PyObject* object, PyObject* hooks);

    std::span<phantomdb_parameter const> values() const { return {values_.data(), size_}; }
    std::span<std::uint32_t const> types() const { return {types_.data(), size_}; }

private:
    std::size_t size_ = 0;
    std::array<phantomdb_parameter, capacity> values_;
    std::array<std::uint32_t, capacity> types_;
    std::array<PyObject*, capacity> owners_;
};

}  // namespace phantomdb::python
