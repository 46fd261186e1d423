#include "boundary.hpp"

#include <phantomdb/base/config.hpp>
#include <phantomdb/env/stacked_thread.hpp>

#include <pthread.h>

#include <atomic>
#include <exception>
#include <new>

namespace phantomdb::c_api {
namespace {

std::atomic<std::size_t> engine_users{0};

/// These are returned when no error can be allocated. Their messages are too short to need memory.
phantomdb_error no_memory{.report = error(errc::out_of_memory, "out of memory")};
phantomdb_error no_memory_in_doubt{.report = error(errc::out_of_memory, "out of memory"), .is_in_doubt = true};

error current_report() {
    try {
        throw;
    } catch (error const& failure) {
        return failure;
    } catch (std::bad_alloc const&) {
        return no_memory.report;
    } catch (std::exception const& failure) {
        return {errc::internal_error, failure.what()};
    } catch (...) {
        return {errc::internal_error, "unknown exception"};
    }
}

}  // namespace

phantomdb_error* current_error(bool may_commit, bool has_committed) noexcept {
    try {
        error report = current_report();
        std::string const error_class(report.code.view().substr(0, 2));
        bool const is_fault = error_class == "53" || error_class == "58" || error_class == "08" || error_class == "XX";
        char const* const severity = report.code == errc::admin_shutdown ? "FATAL" : "ERROR";
        std::string position = report.position > 0 ? std::to_string(report.position) : "";
        return new phantomdb_error{std::move(report), severity, std::move(position),
                                   has_committed || (may_commit && is_fault)};
    } catch (...) {
        return may_commit || has_committed ? &no_memory_in_doubt : &no_memory;
    }
}

void run_on_new_thread(function_ref<void()> work) {
    constexpr std::size_t stack_bytes = std::size_t{8} << 20;
    std::exception_ptr thrown;
    env::stacked_thread(stack_bytes, [&] {
        try {
            work();
        } catch (...) {
            thrown = std::current_exception();
        }
    }).join();
    if (thrown) std::rethrow_exception(thrown);
}

engine_user::engine_user() {
    static int const failure = ::pthread_atfork(nullptr, nullptr, [] { is_forked_ = engine_users > 0; });
    if (failure != 0) throw std::bad_alloc();
    refuse_forked();
    ++engine_users;
}

engine_user::~engine_user() { --engine_users; }

void engine_user::refuse_forked() {
    if (!is_forked_) return;
    throw error(errc::object_not_in_prerequisite_state, "this process was forked while a database was open")
        .with_hint("Open the database after the fork, or connect to a server of the parent process.");
}

}  // namespace phantomdb::c_api

char const* phantomdb_version() { return phantomdb::version_text; }

char const* phantomdb_error_field(phantomdb_error const* error, int field) {
    if (error == nullptr) return nullptr;
    auto const unless_empty = [](std::string const& text) { return text.empty() ? nullptr : text.c_str(); };
    phantomdb::error const& report = error->report;
    switch (field) {
        case PHANTOMDB_FIELD_SEVERITY: return error->severity;
        case PHANTOMDB_FIELD_SQLSTATE: return report.code.code;
        case PHANTOMDB_FIELD_MESSAGE: return report.message.c_str();
        case PHANTOMDB_FIELD_DETAIL: return unless_empty(report.detail);
        case PHANTOMDB_FIELD_HINT: return unless_empty(report.hint);
        case PHANTOMDB_FIELD_POSITION: return unless_empty(error->position);
        case PHANTOMDB_FIELD_CONTEXT: return unless_empty(report.context);
        case PHANTOMDB_FIELD_SCHEMA: return unless_empty(report.schema_name);
        case PHANTOMDB_FIELD_TABLE: return unless_empty(report.table_name);
        case PHANTOMDB_FIELD_COLUMN: return unless_empty(report.column_name);
        case PHANTOMDB_FIELD_TYPE: return unless_empty(report.type_name);
        case PHANTOMDB_FIELD_CONSTRAINT: return unless_empty(report.constraint_name);
        default: return nullptr;
    }
}

int phantomdb_error_in_doubt(phantomdb_error const* error) { return error != nullptr && error->is_in_doubt ? 1 : 0; }

void phantomdb_error_free(phantomdb_error* error) {
    if (error != &phantomdb::c_api::no_memory && error != &phantomdb::c_api::no_memory_in_doubt) delete error;
}
