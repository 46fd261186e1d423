/// @file Defines the Python type `Runner`, which has `execute` and `query` for an embedded database.
///
/// A query with parameters of the commonest types runs here without any Python code. All others need the hooks, which
/// _direct.py defines.
#pragma once

#include "python.hpp"

namespace phantomdb::python {

extern PyType_Spec runner_spec;

}  // namespace phantomdb::python
