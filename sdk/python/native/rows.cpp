#include "rows.hpp"

#include <libphantomdb/arrow_abi.hpp>

#include <algorithm>
#include <new>
#include <utility>

namespace phantomdb::python {
namespace {

struct rows_object {
    PyObject header;
    phantomdb_result* result;
    std::size_t rows, columns, position;
    PyObject* contexts;
    PyObject* loaders;  ///< It is null until a value needs a loader.
    std::shared_ptr<std::string const> formats;
};

rows_object& rows_of(PyObject* self) { return *reinterpret_cast<rows_object*>(self); }

constexpr std::uint32_t name_oid = 19, text_oid = 25, float8_oid = 701, bpchar_oid = 1042, varchar_oid = 1043;

/// Converts text with psycopg's loader for the type.
PyObject* load_text(rows_object& rows, std::uint32_t oid, phantomdb_value const& value) {
    reference const text(PyBytes_FromStringAndSize(value.bytes, static_cast<Py_ssize_t>(value.size)));
    if (!text) return nullptr;
    if (rows.loaders == nullptr) {
        reference loaders(PyMapping_GetItemString(rows.contexts, rows.formats->c_str()));
        if (!loaders) return nullptr;
        if (rows.loaders == nullptr) rows.loaders = loaders.release();  // Another thread may have run meanwhile.
    }
    reference const key(PyLong_FromUnsignedLong(oid));
    reference const load(key ? PyObject_GetItem(rows.loaders, key.get()) : nullptr);
    return load ? PyObject_CallFunctionObjArgs(load.get(), text.get(), nullptr) : nullptr;
}

PyObject* load_value(rows_object& rows, std::size_t row, std::size_t column) {
    phantomdb_value value;
    if (phantomdb_error* const error = phantomdb_get(rows.result, row, column, &value)) return raise_error(error);
    auto const size = static_cast<Py_ssize_t>(value.size);
    switch (value.form) {
        case PHANTOMDB_NULL: Py_RETURN_NONE;
        case PHANTOMDB_BOOLEAN: return PyBool_FromLong(value.integer != 0 ? 1 : 0);
        case PHANTOMDB_INTEGER: return PyLong_FromLongLong(value.integer);
        case PHANTOMDB_BINARY: return PyBytes_FromStringAndSize(value.bytes, size);
        default: break;
    }
    std::uint32_t const oid = phantomdb_column_type(rows.result, column);
    if (oid == float8_oid) return PyFloat_FromDouble(value.real);
    if (oid == text_oid || oid == varchar_oid || oid == bpchar_oid || oid == name_oid)
        return PyUnicode_DecodeUTF8(value.bytes, size, nullptr);
    if (value.form == PHANTOMDB_REAL) {  // psycopg reads a real from its shortest text: 0.1, not 0.10000000149.
        if (phantomdb_error* const error = phantomdb_get_text(rows.result, row, column, &value))
            return raise_error(error);
    }
    return load_text(rows, oid, value);
}

PyObject* load_row(rows_object& rows, std::size_t row) {
    reference tuple(PyTuple_New(static_cast<Py_ssize_t>(rows.columns)));
    for (std::size_t column = 0; tuple && column < rows.columns; ++column) {
        PyObject* const value = load_value(rows, row, column);
        if (value == nullptr) return nullptr;
        PyTuple_SetItem(tuple.get(), static_cast<Py_ssize_t>(column), value);
    }
    return tuple.release();
}

PyObject* load_rows(rows_object& rows, std::size_t most) {
    constexpr std::size_t rows_between_signal_checks = 1 << 14;
    std::size_t const first = rows.position, count = std::min(most, rows.rows - first);
    reference list(PyList_New(static_cast<Py_ssize_t>(count)));
    for (std::size_t i = 0; list && i < count; ++i) {
        if ((i + 1) % rows_between_signal_checks == 0 && PyErr_CheckSignals() != 0) return nullptr;
        PyObject* const row = load_row(rows, first + i);
        if (row == nullptr) return nullptr;
        PyList_SetItem(list.get(), static_cast<Py_ssize_t>(i), row);
    }
    if (list) rows.position = first + count;
    return list.release();
}

PyObject* rows_fetchone(PyObject* self, PyObject*) {
    rows_object& rows = rows_of(self);
    std::size_t const position = rows.position;
    if (position >= rows.rows) Py_RETURN_NONE;
    PyObject* const row = load_row(rows, position);
    if (row != nullptr) rows.position = position + 1;
    return row;
}

PyObject* rows_fetch(PyObject* self, PyObject* size) {
    std::size_t const most = PyLong_AsSize_t(size);
    return PyErr_Occurred() != nullptr ? nullptr : load_rows(rows_of(self), most);
}

PyObject* rows_columns(PyObject* self, PyObject*) {
    rows_object const& rows = rows_of(self);
    if (phantomdb_returns_rows(rows.result) == 0) Py_RETURN_NONE;
    reference list(PyList_New(static_cast<Py_ssize_t>(rows.columns)));
    for (std::size_t i = 0; list && i < rows.columns; ++i) {
        PyObject* const column =
            Py_BuildValue("sI", phantomdb_column_name(rows.result, i), phantomdb_column_type(rows.result, i));
        if (column == nullptr) return nullptr;
        PyList_SetItem(list.get(), static_cast<Py_ssize_t>(i), column);
    }
    return list.release();
}

constexpr char const* stream_capsule_name = "arrow_array_stream";

void release_stream(PyObject* capsule) {
    auto* const stream = static_cast<ArrowArrayStream*>(PyCapsule_GetPointer(capsule, stream_capsule_name));
    if (stream->release != nullptr) stream->release(stream);  // It is null if a consumer has taken the stream.
    delete stream;
}

PyObject* rows_export(PyObject* self, PyObject*) {
    auto* const stream = new (std::nothrow) ArrowArrayStream{};
    if (stream == nullptr) return PyErr_NoMemory();
    reference capsule(PyCapsule_New(stream, stream_capsule_name, release_stream));
    if (!capsule) {
        delete stream;
        return nullptr;
    }
    phantomdb_error* error = nullptr;
    without_gil([&] { error = phantomdb_result_arrow(rows_of(self).result, stream); });
    return error != nullptr ? raise_error(error) : capsule.release();
}

PyObject* rows_rowcount(PyObject* self, void*) {
    return PyLong_FromLongLong(phantomdb_affected_rows(rows_of(self).result));
}

PyObject* rows_statusmessage(PyObject* self, void*) {
    return Py_BuildValue("z", phantomdb_command_tag(rows_of(self).result));
}

void rows_dealloc(PyObject* self) {
    rows_object& rows = rows_of(self);
    phantomdb_result_free(rows.result);
    Py_XDECREF(rows.contexts);
    Py_XDECREF(rows.loaders);
    std::destroy_at(&rows.formats);
    free_object(self);
}

PyMethodDef rows_methods[] = {{"fetchone", rows_fetchone, METH_NOARGS, "Returns the next row, or None."},
                              {"fetchall", rows_fetchall, METH_NOARGS, "Returns the remaining rows."},
                              {"_fetch", rows_fetch, METH_O, nullptr},
                              {"_columns", rows_columns, METH_NOARGS, nullptr},
                              {"_export", rows_export, METH_NOARGS, nullptr},
                              {}};
PyGetSetDef rows_properties[] = {{"rowcount", rows_rowcount, nullptr, nullptr, nullptr},
                                 {"statusmessage", rows_statusmessage, nullptr, nullptr, nullptr},
                                 {}};
PyType_Slot rows_slots[] = {
    {Py_tp_dealloc, as_slot(rows_dealloc)}, {Py_tp_methods, rows_methods}, {Py_tp_getset, rows_properties}, {}};

}  // namespace

PyObject* rows_fetchall(PyObject* self, PyObject*) { return load_rows(rows_of(self), SIZE_MAX); }

PyObject* make_rows(PyTypeObject* type, phantomdb_result* result, PyObject* contexts,
                    std::shared_ptr<std::string const> formats) {
    PyObject* const self = PyType_GenericAlloc(type, 0);
    if (self == nullptr) {
        phantomdb_result_free(result);
        return nullptr;
    }
    rows_object& rows = rows_of(self);
    rows.result = result;
    rows.rows = phantomdb_row_count(result);
    rows.columns = phantomdb_column_count(result);
    rows.contexts = new_reference(contexts);
    std::construct_at(&rows.formats, std::move(formats));
    return self;
}

PyType_Spec rows_spec{"phantomdb._native.Rows", sizeof(rows_object), 0,
                      Py_TPFLAGS_DEFAULT | Py_TPFLAGS_BASETYPE | Py_TPFLAGS_DISALLOW_INSTANTIATION, rows_slots};
PyTypeObject* rows_type = nullptr;

}  // namespace phantomdb::python
