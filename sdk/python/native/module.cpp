// The module phantomdb._native, which binds the C API. _native.pyi declares its types.

#include "engine.hpp"
#include "rows.hpp"
#include "runner.hpp"

#include <string_view>

namespace phantomdb::python {

PyObject* take_fields(phantomdb_error* error) {
    std::unique_ptr<phantomdb_error, decltype(&phantomdb_error_free)> const owner(error, phantomdb_error_free);
    reference fields(PyDict_New());
    if (!fields) return nullptr;
    for (char const code : std::string_view("SCMDHPWstcdn")) {
        char const* const text = phantomdb_error_field(error, code);
        if (text == nullptr) continue;
        reference const key(PyLong_FromLong(code)), value(PyBytes_FromString(text));
        if (!key || !value || PyDict_SetItem(fields.get(), key.get(), value.get()) != 0) return nullptr;
    }
    return fields.release();
}

PyObject* raise_error(phantomdb_error* error) {
    reference const fields(take_fields(error));
    reference const module(fields ? PyImport_ImportModule("phantomdb._diagnostics") : nullptr);
    reference const exception(module ? PyObject_CallMethod(module.get(), "error_from_fields", "O", fields.get())
                                     : nullptr);
    if (exception) PyErr_SetObject(reinterpret_cast<PyObject*>(Py_TYPE(exception.get())), exception.get());
    return nullptr;
}

namespace {

/// Returns null after an exception. The type lives as long as the process.
PyTypeObject* add_type(PyObject* module, PyType_Spec& spec) {
    auto* const type = reinterpret_cast<PyTypeObject*>(PyType_FromSpec(&spec));
    return type != nullptr && PyModule_AddType(module, type) == 0 ? type : nullptr;
}

PyObject* create_module() {
    static PyModuleDef definition{
        PyModuleDef_HEAD_INIT, "phantomdb._native", nullptr, -1, nullptr, nullptr, nullptr, nullptr, nullptr};
    reference module(PyModule_Create(&definition));
    if (!module) return nullptr;
    for (auto const& [spec, type] :
         {std::pair(&engine_spec, &engine_type), {&listener_spec, &listener_type}, {&rows_spec, &rows_type}}) {
        *type = add_type(module.get(), *spec);
        if (*type == nullptr) return nullptr;
    }
    return add_type(module.get(), runner_spec) != nullptr ? module.release() : nullptr;
}

}  // namespace
}  // namespace phantomdb::python

// NOLINTNEXTLINE(bugprone-reserved-identifier): Python derives this name from that of the module.
PyMODINIT_FUNC PyInit__native() { return phantomdb::python::create_module(); }
