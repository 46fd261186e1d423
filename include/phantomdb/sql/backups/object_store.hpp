/// @file Defines `object_store`, a bucket or a folder of immutable objects.
#pragma once

#include <phantomdb/net/tls_policy.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::backups {

struct listed_object {
    std::string name;  ///< It is relative to the folder that was listed.
    std::uint64_t bytes = 0;
};

/// One thread at a time may use it. Failures are `io_error` or `connection_failure`; a failed write may have happened.
class object_store {
public:
    virtual ~object_store() = default;
    /// Stores an object durably unless its name is taken. Returns whether the name now has these bytes.
    virtual bool put_if_absent(std::string const& name, std::string_view bytes) = 0;
    /// Returns the object, or its beginning unless `first_bytes` is 0.
    virtual std::optional<std::string> get(std::string const& name, std::size_t first_bytes) = 0;
    /// Returns, in order, the objects of a folder whose names sort after `after`. `folder` ends with a slash. Its
    /// subfolders are listed too, with a slash.
    virtual std::vector<listed_object> list(std::string const& folder, std::string const& after) = 0;
    virtual void remove(std::string const& name) = 0;
};

/// Takes `s3://bucket/prefix?endpoint=URL&region=NAME` or `file://PATH`, and throws `invalid_parameter_value` otherwise.
std::unique_ptr<object_store> open_object_store(std::string const& url, net::tls_policy const& policy);
std::unique_ptr<object_store> open_s3_store(std::string_view location, net::tls_policy const& policy);

}  // namespace phantomdb::sql::backups
