/// @file Defines `phantomdb_result`, the rows and the command tag of a statement.
#pragma once

#include "boundary.hpp"
#include "column.hpp"

#include <atomic>
#include <memory>
#include <string>
#include <vector>

/// The caller and the Arrow arrays that were exported from it share a result. It does not change once they have it.
struct phantomdb_result {
    std::vector<phantomdb::c_api::stored_column> columns;
    std::size_t rows = 0;
    bool returns_rows = false;
    std::string tag;
    phantomdb::format_settings formats;  ///< Its `names` is null, because those belong to the session.
    mutable std::atomic<std::size_t> owners{1};
};

namespace phantomdb::c_api {

struct result_releaser {
    void operator()(phantomdb_result const* result) const noexcept;
};
using owned_result = std::unique_ptr<phantomdb_result, result_releaser>;
using shared_result = std::unique_ptr<phantomdb_result const, result_releaser>;

/// Returns a result to fill. It may be a recycled one, whose columns still have their memory and their old values.
owned_result allocate_result();

inline shared_result share(phantomdb_result const& result) {
    ++result.owners;
    return shared_result(&result);
}

}  // namespace phantomdb::c_api
