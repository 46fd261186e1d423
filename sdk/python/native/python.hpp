/// @file Includes CPython's stable ABI, and defines what all types of the extension use.
#pragma once

#define Py_LIMITED_API 0x030A0000  // Python 3.10
#define PY_SSIZE_T_CLEAN
#include <Python.h>
#include <phantomdb.h>

#include <memory>

namespace phantomdb::python {

struct reference_releaser {
    /// During shutdown, Python ends a daemon thread by unwinding its stack without the GIL.
    void operator()(PyObject* object) const {
        if (Py_IsInitialized() != 0) Py_DECREF(object);
    }
};
/// A strong reference. It is null after a call that has raised an exception.
using reference = std::unique_ptr<PyObject, reference_releaser>;

inline PyObject* new_reference(PyObject* object) {
    Py_INCREF(object);
    return object;
}

/// Calls `work`, which must not throw or use Python objects, while other Python threads run.
template <class Work>
void without_gil(Work const& work) {
    PyThreadState* const state = PyEval_SaveThread();
    work();
    PyEval_RestoreThread(state);  // This ends a daemon thread during shutdown, which a destructor could not allow.
}

/// Frees an object of a heap type whose members have been released.
inline void free_object(PyObject* object) {
    PyTypeObject* const type = Py_TYPE(object);
    reinterpret_cast<freefunc>(PyType_GetSlot(type, Py_tp_free))(object);
    Py_DECREF(type);
}

template <class Function>
PyCFunction as_method(Function* function) {
    return reinterpret_cast<PyCFunction>(reinterpret_cast<void (*)()>(function));
}

template <class Function>
void* as_slot(Function* function) {
    return reinterpret_cast<void*>(function);
}

/// Returns the fields of `error` as a dictionary from field codes to bytes, and frees the error.
PyObject* take_fields(phantomdb_error* error);
/// Raises the exception that psycopg has for `error`, frees the error, and returns null.
PyObject* raise_error(phantomdb_error* error);

}  // namespace phantomdb::python
