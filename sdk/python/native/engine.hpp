/// @file Defines the Python types `Engine`, an open database, and `Listener`, a server of it.
#pragma once

#include "python.hpp"
#include "session_pool.hpp"

namespace phantomdb::python {

/// Both pointers are null once the engine is closed. The GIL guards them.
struct engine_object {
    PyObject header;
    std::shared_ptr<phantomdb_database> database;
    std::unique_ptr<session_pool> sessions;
};

extern PyType_Spec engine_spec, listener_spec;
extern PyTypeObject *engine_type, *listener_type;

}  // namespace phantomdb::python
