#include "runner.hpp"

#include "engine.hpp"
#include "parameters.hpp"
#include "rows.hpp"

#include <array>
#include <new>
#include <utility>

namespace phantomdb::python {
namespace {

struct runner_object {
    PyObject header;
    engine_object* engine;
    PyTypeObject* result_type;
    PyObject* hooks;
    /// `texts[sql]` is None or a pair: the text for the engine, and the keys of its parameters.
    PyObject *texts_with_parameters, *texts_without_parameters;
    PyObject* contexts;
    double default_seconds;
    unsigned long main_thread;  ///< as `threading.get_ident` returns it
};

runner_object& runner_of(PyObject* self) { return *reinterpret_cast<runner_object*>(self); }

/// Creates the loaders for `formats` now, because that needs the open database and a result may outlive it.
/// An ordinary failure is left to the first fetch, since the statement has committed. Returns false after an exception.
bool create_loaders(runner_object const& runner, std::string const& formats) {
    if (reference(PyMapping_GetItemString(runner.contexts, formats.c_str()))) return true;
    if (PyErr_ExceptionMatches(PyExc_Exception) == 0) return false;
    PyErr_Clear();
    return true;
}

/// Runs `statement`, which stands for `sql` with `parameters`. The engine must be open.
PyObject* run_request(runner_object& runner, request statement, PyObject* sql, PyObject* parameters) {
    session_pool& pool = *runner.engine->sessions;  // `Engine.close` waits until the session is back.
    pooled_session* session = nullptr;
    try {
        session = &pool.take();
    } catch (std::bad_alloc const&) {
        return PyErr_NoMemory();
    }
    statement.is_on_main_thread = PyThread_get_thread_ident() == runner.main_thread;
    response answer;
    without_gil([&] { answer = pool.run(*session, statement); });
    std::shared_ptr<std::string const> formats = session->formats;
    bool const needs_loaders = answer.result != nullptr && std::exchange(session->has_new_formats, false);
    pool.give_back(*session);
    if (needs_loaders && !create_loaders(runner, *formats)) {
        phantomdb_result_free(answer.result);
        return nullptr;
    }
    if (answer.result != nullptr)
        return make_rows(runner.result_type, answer.result, runner.contexts, std::move(formats));
    if (answer.error == nullptr) return PyErr_NoMemory();

    int const is_in_doubt = phantomdb_error_in_doubt(answer.error);
    reference const fields(take_fields(answer.error));
    if (!fields || PyErr_CheckSignals() != 0) return nullptr;
    return PyObject_CallMethod(runner.hooks, "recover", "OOy#Oiid", sql, parameters, statement.text.data(),
                               static_cast<Py_ssize_t>(statement.text.size()), fields.get(), is_in_doubt,
                               answer.was_stopped ? 1 : 0, answer.seconds_left);
}

/// Returns whether `parameters` has a value for each of the `keys`, which are either positions or names.
bool has_parameters_for(PyObject* keys, PyObject* parameters) {
    Py_ssize_t const count = PyTuple_Size(keys);
    if (count == 0) return parameters == Py_None || PyObject_Size(parameters) == 0;
    if (std::cmp_greater(count, parameter_list::capacity)) return false;
    if (PyLong_CheckExact(PyTuple_GetItem(keys, 0)))
        return !PyDict_CheckExact(parameters) && PyObject_Size(parameters) == count;
    for (Py_ssize_t i = 0; i < count; ++i) {
        if (!PyDict_CheckExact(parameters) || PyDict_GetItem(parameters, PyTuple_GetItem(keys, i)) == nullptr)
            return false;
    }
    return true;
}

/// Returns false if the statement needs `hooks.execute`. Otherwise sets `outcome` to its result, or to null with an
/// exception.
bool run_if_simple(runner_object& runner, PyObject* sql, PyObject* parameters, double seconds, PyObject*& outcome) {
    bool const has_parameters = parameters != Py_None;
    if (!PyUnicode_CheckExact(sql)) return false;
    if (has_parameters && !PyTuple_CheckExact(parameters) && !PyList_CheckExact(parameters) &&
        !PyDict_CheckExact(parameters))
        return false;
    outcome = nullptr;
    PyObject* const texts = has_parameters ? runner.texts_with_parameters : runner.texts_without_parameters;
    PyObject* const known = PyDict_GetItemWithError(texts, sql);
    reference const entry(known != nullptr ? new_reference(known) : PyObject_GetItem(texts, sql));
    if (!entry) return true;
    if (entry.get() == Py_None) return false;
    PyObject* const keys = PyTuple_GetItem(entry.get(), 1);
    if (!has_parameters_for(keys, parameters)) return false;

    parameter_list converted;
    for (Py_ssize_t i = 0, count = PyTuple_Size(keys); i < count; ++i) {
        reference const value(PyTuple_CheckExact(parameters) ? PySequence_GetItem(parameters, i)
                                                             : PyObject_GetItem(parameters, PyTuple_GetItem(keys, i)));
        if (!value || !converted.add(value.get(), runner.hooks)) return true;
    }
    if (!runner.engine->sessions) return false;
    request const statement{bytes_view(PyTuple_GetItem(entry.get(), 0)), converted.types(), converted.values(),
                            seconds};
    outcome = run_request(runner, statement, sql, parameters);
    return true;
}

/// Returns the value of `deadline` if that is the only keyword argument and a number, and otherwise 0.
double deadline_of(PyObject* names, PyObject* const* values) {
    if (PyTuple_Size(names) != 1 || PyUnicode_CompareWithASCIIString(PyTuple_GetItem(names, 0), "deadline") != 0)
        return 0;
    if (PyFloat_CheckExact(values[0])) return PyFloat_AsDouble(values[0]);
    int overflow = 0;
    return PyLong_CheckExact(values[0]) ? static_cast<double>(PyLong_AsLongLongAndOverflow(values[0], &overflow)) : 0;
}

PyObject* execute_by_hook(runner_object& runner, PyObject* const* arguments, Py_ssize_t count, PyObject* names) {
    reference const positional(PyTuple_New(count)), keywords(PyDict_New());
    if (!positional || !keywords) return nullptr;
    for (Py_ssize_t i = 0; i < count; ++i) PyTuple_SetItem(positional.get(), i, new_reference(arguments[i]));
    for (Py_ssize_t i = 0; names != nullptr && i < PyTuple_Size(names); ++i) {
        if (PyDict_SetItem(keywords.get(), PyTuple_GetItem(names, i), arguments[count + i]) != 0) return nullptr;
    }
    reference const hook(PyObject_GetAttrString(runner.hooks, "execute"));
    return hook ? PyObject_Call(hook.get(), positional.get(), keywords.get()) : nullptr;
}

PyObject* runner_execute(PyObject* self, PyObject* const* arguments, Py_ssize_t count, PyObject* names) {
    PyObject* outcome = nullptr;
    double const seconds = names == nullptr ? runner_of(self).default_seconds : deadline_of(names, arguments + count);
    if (seconds > 0 && (count == 1 || count == 2) &&
        run_if_simple(runner_of(self), arguments[0], count == 2 ? arguments[1] : Py_None, seconds, outcome))
        return outcome;
    return execute_by_hook(runner_of(self), arguments, count, names);
}

PyObject* runner_query(PyObject* self, PyObject* const* arguments, Py_ssize_t count, PyObject* names) {
    reference const result(runner_execute(self, arguments, count, names));
    if (!result) return nullptr;
    if (Py_TYPE(result.get()) == runner_of(self).result_type) return rows_fetchall(result.get());
    return PyObject_CallMethod(result.get(), "fetchall", nullptr);
}

/// Runs a statement whose parameters psycopg has converted. Returns None if the engine is closed.
PyObject* runner_run(PyObject* self, PyObject* arguments) {
    PyObject *sql = nullptr, *parameters = nullptr, *text = nullptr, *dumped = nullptr;
    double seconds = 0;
    if (PyArg_ParseTuple(arguments, "OOSO!d", &sql, &parameters, &text, &PyTuple_Type, &dumped, &seconds) == 0)
        return nullptr;
    auto const count = static_cast<std::size_t>(PyTuple_Size(dumped));
    std::vector<phantomdb_parameter> converted;
    std::vector<std::uint32_t> types;
    try {
        converted.resize(count);
        types.resize(count);
    } catch (std::bad_alloc const&) {
        return PyErr_NoMemory();
    }
    for (std::size_t i = 0; i < count; ++i) {
        if (!read_dumped(PyTuple_GetItem(dumped, static_cast<Py_ssize_t>(i)), converted[i], types[i])) return nullptr;
    }
    if (!runner_of(self).engine->sessions) Py_RETURN_NONE;
    return run_request(runner_of(self), {bytes_view(text), types, converted, seconds}, sql, parameters);
}

/// Returns the runner's references to Python objects.
std::array<PyObject*, 6> references_of(runner_object const& runner) {
    return {reinterpret_cast<PyObject*>(runner.engine),
            reinterpret_cast<PyObject*>(runner.result_type),
            runner.hooks,
            runner.texts_with_parameters,
            runner.texts_without_parameters,
            runner.contexts};
}

PyObject* runner_new(PyTypeObject* type, PyObject* arguments, PyObject*) {
    runner_object fields{};
    if (PyArg_ParseTuple(arguments, "O!O!OO!O!Odk", engine_type, &fields.engine, &PyType_Type, &fields.result_type,
                         &fields.hooks, &PyDict_Type, &fields.texts_with_parameters, &PyDict_Type,
                         &fields.texts_without_parameters, &fields.contexts, &fields.default_seconds,
                         &fields.main_thread) == 0)
        return nullptr;
    if (PyType_IsSubtype(fields.result_type, rows_type) == 0) {
        PyErr_SetString(PyExc_TypeError, "the result type must be a subclass of Rows");
        return nullptr;
    }
    PyObject* const self = PyType_GenericAlloc(type, 0);
    if (self == nullptr) return nullptr;
    fields.header = runner_of(self).header;
    runner_of(self) = fields;
    for (PyObject* const object : references_of(fields)) Py_INCREF(object);
    return self;
}

int runner_traverse(PyObject* self, visitproc visit, void* arg) {
    Py_VISIT(Py_TYPE(self));
    for (PyObject* const object : references_of(runner_of(self))) Py_VISIT(object);
    return 0;
}

void runner_dealloc(PyObject* self) {
    PyObject_GC_UnTrack(self);
    for (PyObject* const object : references_of(runner_of(self))) Py_DECREF(object);
    free_object(self);
}

PyMethodDef runner_methods[] = {
    {"execute", as_method(runner_execute), METH_FASTCALL | METH_KEYWORDS, "See Database.execute."},
    {"query", as_method(runner_query), METH_FASTCALL | METH_KEYWORDS, "See Database.query."},
    {"run", runner_run, METH_VARARGS, nullptr},
    {}};
PyType_Slot runner_slots[] = {{Py_tp_new, as_slot(runner_new)},
                              {Py_tp_dealloc, as_slot(runner_dealloc)},
                              {Py_tp_traverse, as_slot(runner_traverse)},
                              {Py_tp_methods, runner_methods},
                              {}};

}  // namespace

PyType_Spec runner_spec{"phantomdb._native.Runner", sizeof(runner_object), 0, Py_TPFLAGS_DEFAULT | Py_TPFLAGS_HAVE_GC,
                        runner_slots};

}  // namespace phantomdb::python
