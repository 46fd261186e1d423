#pragma once

#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/sql/files/file_set.hpp>
#include <phantomdb/sql/files/session_files.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <utility>

namespace phantomdb::sql {

namespace {

void send_import_notes(session_context& session, file_set const& files) {
    for (std::string& note : files.take_notes()) session.note(severity::notice, sqlstate{"00000"}, std::move(note));
}

}  // namespace

session_files& session_files::of(session_core& session) {
    if (!session.files_) session.files_ = std::make_shared<session_files>(session);
    return *session.files_;
}

void session_files::require_privilege() const {
    if (acts_for(session_->catalog(), session_->role, read_server_files_role)) return;
    throw error(errc::insufficient_privilege,
                "must be superuser or have privileges of the pg_read_server_files role to read files")
        .with_hint("Anyone can load a file of the client with \\import or \\copy.");
}

std::shared_ptr<file_set const> session_files::files_for(file_request const& request) {
    std::erase_if(scans_, [](auto const& entry) { return entry.second.scan.expired(); });
    std::vector<std::shared_ptr<file_set const>> candidates;
    for (auto const& entry : scans_) {
        auto const earlier = entry.second.request == request ? entry.second.scan.lock() : nullptr;
        if (!earlier) continue;
        // COPY, CREATE TABLE AS and cursors bind their query twice, and rely on getting the same columns.
        // Parse and Bind have no sink, and still show the time of the statement before them.
        if (session_->output.sink != nullptr && entry.second.statement_time == session_->running.time)
            return earlier->files;
        // A stamp can miss a change, so it only saves reading the files again between preparing a statement and running it.
        if (!earlier->files->was_scanned()) candidates.push_back(earlier->files);
    }
    auto const check_cancelled = [this] { session_->cancel.check(); };
    std::vector<file_version> versions = find_files(request.patterns, check_cancelled);
    for (auto const& candidate : candidates) {
        if (candidate->is_of(request, versions)) return candidate;
    }
    return std::make_shared<file_set>(request, std::move(versions), check_cancelled);
}

std::shared_ptr<file_scan> session_files::open(file_request const& request) {
    require_privilege();
    auto scan = std::make_shared<file_scan>();
    scan->files = files_for(request);
    if (session_->output.sink != nullptr) send_import_notes(*session_, *scan->files);
    scan->number = ++last_number_;
    scan->columns = scan->files->columns();
    scan->row_count = scan->files->row_count();
    scan->wanted.assign(scan->columns.size(), true);
    scans_[scan->number] = {scan, request, session_->running.time};
    return scan;
}

std::shared_ptr<file_scan const> session_files::scan_to_run(std::int64_t number) const {
    require_privilege();
    auto const entry = scans_.find(number);
    auto scan = entry == scans_.end() ? nullptr : entry->second.scan.lock();
    if (!scan) throw error(errc::feature_not_supported, "files can be read only by the session that opened them");
    return scan;
}

void mark_read_file_columns(bound_statement const& statement) {
    for (auto const& scan : statement.file_scans) {
        scan->wanted.assign(scan->columns.size(), false);
        for (query::expression const& part : statement.query.expressions) {
            if (part.kind == query::expression_kind::column && part.source == scan->source)
                scan->wanted[static_cast<std::size_t>(part.column)] = true;
        }
    }
}

void session_core::file_rows(exec::call_context& context, std::span<nullable_datum const> arguments,
                             std::function<bool(std::span<nullable_datum const>)> const& on_row) {
    auto const scan = session_files::of(*this).scan_to_run(arguments[0].value.i);
    send_import_notes(*this, *scan->files);
    scan->files->scan(scan->wanted, *context.settings.zone, on_row,
                      [this](std::string text) { note(severity::notice, sqlstate{"00000"}, std::move(text)); });
}

}  // namespace phantomdb::sql
