/// @file Defines the error that ends a retry loop whose work has already committed something.
#pragma once

#include <phantomdb/base/error.hpp>

namespace phantomdb::detail {

/// The code is `invalid_transaction_termination`, because the conflict's own code would invite a retry.
inline error conflict_after_commit(error const& conflict) {
    return error(sqlstate{"2D000"}, "the work has committed its transaction, so it is not retried after a conflict")
        .with_detail(conflict.message)
        .with_hint("Let transact commit the transaction.");
}

}  // namespace phantomdb::detail
