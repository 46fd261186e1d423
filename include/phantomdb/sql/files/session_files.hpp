/// @file Defines `session_files`, which opens files for the statements of a session.
#pragma once

#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/bind/file_scan.hpp>

#include <cstdint>
#include <map>
#include <memory>

namespace phantomdb::sql {

class session_core;

/// The session owns this object, and only its thread uses it. Bound statements own their scans, so a file is closed with
/// the last statement that reads it. A statement that is bound again shares the files that have not changed.
class session_files final : public file_opener {
public:
    explicit session_files(session_core& session) : session_(&session) {}
    static session_files& of(session_core& session);

    std::shared_ptr<file_scan> open(file_request const& request) override;
    /// Returns the scan of a running statement. Throws `insufficient_privilege` if the role has changed since it was bound.
    std::shared_ptr<file_scan const> scan_to_run(std::int64_t number) const;

private:
    struct open_scan {
        std::weak_ptr<file_scan const> scan;
        file_request request;
        std::int64_t statement_time = 0;
    };

    void require_privilege() const;
    std::shared_ptr<file_set const> files_for(file_request const& request);

    session_core* session_;
    std::map<std::int64_t, open_scan> scans_;
    std::int64_t last_number_ = 0;
};

/// Sets `file_scan::wanted`. The statement must not be rewritten yet.
void mark_read_file_columns(bound_statement const& statement);

}  // namespace phantomdb::sql
