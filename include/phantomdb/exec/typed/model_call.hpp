/// @file Declares how a typed plan calls a model. The SQL library defines it, so only programs with models link that.
#pragma once

#include <phantomdb/functions/kernel.hpp>

namespace phantomdb::exec {

class statement_view;  // table/statement_view.hpp

/// The first argument is the model's name.
nullable_datum call_model(statement_view const& view, call_context& context, call_arguments const& arguments,
                          sql_type result);

}  // namespace phantomdb::exec
