/// @file Defines what surrounds each call of a `session`: its state, its sink and the handling of errors.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/sql/session.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

#include <exception>
#include <new>
#include <string>

namespace phantomdb::sql {

struct session::state : session_core {
    using session_core::session_core;
};

/// Returns an error that names the memory limit and what uses it.
error out_of_memory_error(name_context const& session);

/// Puts the sink in place for the length of a call, and turns whatever goes wrong into an `error`.
template <class Work>
auto guarded(session_core& session, result_sink* sink, Work work) {
    struct in_place {
        session_core& of;
        result_sink* before;
        ~in_place() { of.output.sink = before; }
    } const restore{session, session.output.sink};
    session.output.sink = sink;
    session.clear_interrupt();  // what was to be cancelled is over
    try {
        cancellable const here(session.cancel_flag());
        return work();
    } catch (error& wrong) {
        session.watch.count_error(wrong.code);
        session.fail();
        // What was interrupted only knows that it is to stop; the session knows why.
        if (wrong.code == errc::query_canceled && session.cancel.is_raised()) session.cancel.stop();
        throw;
    } catch (mvcc::statement_restart const&) {
        session.fail();
        session.watch.count_error(errc::serialization_failure);
        throw error(errc::serialization_failure, "could not serialize access due to concurrent update");
    } catch (std::bad_alloc const&) {
        session.fail();
        session.watch.count_error(errc::out_of_memory);
        throw out_of_memory_error(session);
    } catch (std::exception const& wrong) {
        session.fail();
        session.watch.count_error(errc::internal_error);
        throw error(errc::internal_error, std::string("internal error: ") + wrong.what());
    } catch (...) {  // of a program that was given rows
        session.fail();
        throw;
    }
}

/// However a call ends, the session waits for its client afterwards.
struct idle_afterwards {
    session_core& of;
    ~idle_afterwards() { of.watch.become_idle(); }
};

/// Publishes the statement's counts, and returns the sequence values that it has left unused on a follower.
void finish_statement(session_core& session);
/// Whether the setting log_statement asks for this statement.
bool is_logged(session_core const& session, prepared_statement const& statement);

}  // namespace phantomdb::sql
