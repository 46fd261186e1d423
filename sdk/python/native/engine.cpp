#include "engine.hpp"

#include <exception>
#include <utility>

namespace phantomdb::python {
namespace {

struct listener_object {
    PyObject header;
    phantomdb_server* server;  ///< It is null once the listener is closed.
};

phantomdb_server*& server_of(PyObject* self) { return reinterpret_cast<listener_object*>(self)->server; }

PyObject* listener_close(PyObject* self, PyObject*) {
    if (phantomdb_server* const server = std::exchange(server_of(self), nullptr))
        without_gil([&] { phantomdb_server_stop(server); });
    Py_RETURN_NONE;
}

void listener_dealloc(PyObject* self) {
    phantomdb_server_stop(server_of(self));
    free_object(self);
}

PyObject* listener_port(PyObject* self, PyObject*) { return PyLong_FromLong(phantomdb_server_port(server_of(self))); }

PyObject* listener_console(PyObject* self, PyObject*) {
    return Py_BuildValue("z", phantomdb_server_console(server_of(self)));
}

engine_object& engine_of(PyObject* self) { return *reinterpret_cast<engine_object*>(self); }

PyObject* engine_new(PyTypeObject* type, PyObject* arguments, PyObject*) {
    char const *directory = nullptr, *name = nullptr;
    Py_ssize_t size = 0;
    if (PyArg_ParseTuple(arguments, "z#s", &directory, &size, &name) == 0) return nullptr;
    reference self(PyType_GenericAlloc(type, 0));
    if (!self) return nullptr;
    engine_object& engine = engine_of(self.get());
    std::construct_at(&engine.database);
    std::construct_at(&engine.sessions);

    phantomdb_database* database = nullptr;
    phantomdb_error* error = nullptr;
    without_gil([&] { error = phantomdb_open(directory, nullptr, &database); });
    if (error != nullptr) return raise_error(error);
    try {
        engine.database.reset(database, phantomdb_close);
        engine.sessions = std::make_unique<session_pool>(engine.database, name);
    } catch (std::exception const& failure) {
        PyErr_SetString(PyExc_MemoryError, failure.what());
        return nullptr;
    }
    return self.release();
}

PyObject* engine_close(PyObject* self, PyObject*) {
    std::unique_ptr<session_pool> sessions = std::move(engine_of(self).sessions);
    std::shared_ptr<phantomdb_database> database = std::move(engine_of(self).database);
    if (!sessions) Py_RETURN_NONE;
    sessions->stop_all();
    while (sessions->is_in_use()) without_gil([] { std::this_thread::sleep_for(std::chrono::milliseconds(1)); });
    without_gil([&] {
        sessions.reset();
        database.reset();
    });
    Py_RETURN_NONE;
}

/// In a forked child, the watchdog does not exist and its mutex may be locked, so the pool must not be destroyed.
PyObject* engine_abandon(PyObject* self, PyObject*) {
    [[maybe_unused]] session_pool* const leaked = engine_of(self).sessions.release();
    engine_of(self).database.reset();
    Py_RETURN_NONE;
}

void engine_dealloc(PyObject* self) {
    std::destroy_at(&engine_of(self).sessions);
    std::destroy_at(&engine_of(self).database);
    free_object(self);
}

template <class Start>
PyObject* start_listener(PyObject* self, Start const& start) {
    std::shared_ptr<phantomdb_database> const database = engine_of(self).database;
    reference listener(PyType_GenericAlloc(listener_type, 0));
    if (!listener) return nullptr;
    phantomdb_error* error = nullptr;
    without_gil([&] { error = start(database.get(), &server_of(listener.get())); });
    return error != nullptr ? raise_error(error) : listener.release();
}

PyObject* engine_serve(PyObject* self, PyObject* arguments) {
    char const *address = nullptr, *console = nullptr;
    if (PyArg_ParseTuple(arguments, "sz", &address, &console) == 0) return nullptr;
    return start_listener(self, [&](phantomdb_database* database, phantomdb_server** server) {
        return phantomdb_serve(database, address, console, server);
    });
}

PyObject* engine_serve_private(PyObject* self, PyObject* arguments) {
    char const* folder = nullptr;
    if (PyArg_ParseTuple(arguments, "y", &folder) == 0) return nullptr;
    return start_listener(self, [&](phantomdb_database* database, phantomdb_server** server) {
        return phantomdb_serve_private(database, folder, server);
    });
}

PyMethodDef listener_methods[] = {{"close", listener_close, METH_NOARGS, nullptr},
                                  {"port", listener_port, METH_NOARGS, nullptr},
                                  {"console", listener_console, METH_NOARGS, nullptr},
                                  {}};
PyType_Slot listener_slots[] = {{Py_tp_dealloc, as_slot(listener_dealloc)}, {Py_tp_methods, listener_methods}, {}};

PyMethodDef engine_methods[] = {{"close", engine_close, METH_NOARGS, nullptr},
                                {"abandon", engine_abandon, METH_NOARGS, nullptr},
                                {"serve", engine_serve, METH_VARARGS, nullptr},
                                {"serve_private", engine_serve_private, METH_VARARGS, nullptr},
                                {}};
PyType_Slot engine_slots[] = {
    {Py_tp_new, as_slot(engine_new)}, {Py_tp_dealloc, as_slot(engine_dealloc)}, {Py_tp_methods, engine_methods}, {}};

}  // namespace

PyType_Spec listener_spec{"phantomdb._native.Listener", sizeof(listener_object), 0, Py_TPFLAGS_DEFAULT, listener_slots};
PyType_Spec engine_spec{"phantomdb._native.Engine", sizeof(engine_object), 0, Py_TPFLAGS_DEFAULT, engine_slots};
PyTypeObject *engine_type = nullptr, *listener_type = nullptr;

}  // namespace phantomdb::python
