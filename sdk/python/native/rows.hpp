/// @file Defines the Python type `Rows`, which converts a result of the engine to Python values or to an Arrow stream.
#pragma once

#include "python.hpp"

#include <string>

namespace phantomdb::python {

/// Returns an object of `type`, a subclass of `Rows`, which owns `result` even if this fails. `contexts[formats][oid]`
/// must be the function that converts the text of a value of that type.
PyObject* make_rows(PyTypeObject* type, phantomdb_result* result, PyObject* contexts,
                    std::shared_ptr<std::string const> formats);

/// Returns the list of the rows that have not been fetched yet.
PyObject* rows_fetchall(PyObject* self, PyObject* unused = nullptr);

extern PyType_Spec rows_spec;
extern PyTypeObject* rows_type;

}  // namespace phantomdb::python
