#include "parameters.hpp"

#include <cstring>
#include <utility>

namespace phantomdb::python {
namespace {

/// Returns false if psycopg has to convert `object`.
bool convert_parameter(PyObject* object, phantomdb_parameter& parameter, std::uint32_t& oid) {
    constexpr std::uint32_t bool_oid = 16, bytea_oid = 17, int8_oid = 20, int2_oid = 21, int4_oid = 23,
                            float8_oid = 701;
    parameter = {};
    oid = 0;
    if (PyLong_CheckExact(object)) {
        int overflow = 0;
        std::int64_t const number = PyLong_AsLongLongAndOverflow(object, &overflow);
        parameter.form = PHANTOMDB_INTEGER;
        parameter.integer = number;
        oid = std::in_range<std::int16_t>(number)   ? int2_oid
              : std::in_range<std::int32_t>(number) ? int4_oid
                                                    : int8_oid;
        return overflow == 0;
    }
    if (PyUnicode_CheckExact(object)) {
        Py_ssize_t size = 0;
        char const* const text = PyUnicode_AsUTF8AndSize(object, &size);
        if (text == nullptr) PyErr_Clear();
        parameter = {PHANTOMDB_TEXT, 0, 0, text, static_cast<std::size_t>(size)};
        return text != nullptr && std::memchr(text, 0, parameter.size) == nullptr;
    }
    if (PyFloat_CheckExact(object)) {
        parameter = {PHANTOMDB_REAL, 0, PyFloat_AsDouble(object), nullptr, 0};
        oid = float8_oid;
    } else if (PyBool_Check(object)) {
        parameter = {PHANTOMDB_BOOLEAN, object == Py_True ? 1 : 0, 0, nullptr, 0};
        oid = bool_oid;
    } else if (PyBytes_CheckExact(object)) {
        std::string_view const bytes = bytes_view(object);
        parameter = {PHANTOMDB_BINARY, 0, 0, bytes.data(), bytes.size()};
        oid = bytea_oid;
    }
    return oid != 0 || object == Py_None;
}

}  // namespace

std::string_view bytes_view(PyObject* bytes) {
    char* data = nullptr;
    Py_ssize_t size = 0;
    if (PyBytes_AsStringAndSize(bytes, &data, &size) != 0) return {};
    return {data, static_cast<std::size_t>(size)};
}

bool read_dumped(PyObject* dumped, phantomdb_parameter& parameter, std::uint32_t& oid) {
    int is_binary = 0;
    char const* bytes = nullptr;
    Py_ssize_t size = 0;
    if (PyArg_ParseTuple(dumped, "Ipz#", &oid, &is_binary, &bytes, &size) == 0) return false;
    int const form = bytes == nullptr ? PHANTOMDB_NULL : is_binary != 0 ? PHANTOMDB_BINARY : PHANTOMDB_TEXT;
    parameter = {form, 0, 0, bytes, static_cast<std::size_t>(size)};
    return true;
}

parameter_list::~parameter_list() {
    for (std::size_t i = 0; i < size_; ++i) reference_releaser()(owners_[i]);
}

bool parameter_list::add(PyObject* object, PyObject* hooks) {
    reference owner(new_reference(object));
    if (!convert_parameter(object, values_[size_], types_[size_])) {
        static PyObject* const dump_name = PyUnicode_InternFromString("dump");
        owner.reset(PyObject_CallMethodObjArgs(hooks, dump_name, object, nullptr));
        if (!owner || !read_dumped(owner.get(), values_[size_], types_[size_])) return false;
    }
    owners_[size_++] = owner.release();
    return true;
}

}  // namespace phantomdb::python
