/// @file Defines `frame`, one running call of a routine, and `invocation`, which sets the session up for it.
///
///     frame_values.ipp     variables, and the conversions of assignment
///     frame_queries.ipp    expressions and statements of SQL
///     frame_cursors.ipp    OPEN, FETCH, MOVE, and loops over queries
///     frame_steps.ipp      branches, loops, RETURN, COMMIT
///     frame_errors.ipp     RAISE, handlers, diagnostics, CONTEXT
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/sql/routine/bound_text.hpp>
#include <phantomdb/sql/session/portal.hpp>
#include <phantomdb/value/castable.hpp>

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

/// Borrows its text: from a variable, or from the frame until its next step.
struct typed_datum {
    sql_type type{};
    nullable_datum cell{};
    schema::object_id domain = 0;  ///< As in PostgreSQL, an assignment to this domain does not check the value again.
};

/// Whether an assignment needs no conversion.
inline bool is_taken_as_it_is(sql_type from, sql_type to) {
    return from == to || (from.id == to.id && to.modifier < 0);
}

inline bool has_assignment_cast(sql_type from, sql_type to) {
    if (from.id == to.id) return oid_of(from) == oid_of(to);
    cast_context const how = castable(from.id, to.id);
    return how == cast_context::implicit || how == cast_context::assignment;
}

/// What a statement gave.
struct query_result {
    row_shape columns;  ///< null: it returns no rows
    exec::tuple_store rows;
    std::int64_t count = 0;  ///< of its tag
    // For loops and cursors.
    std::shared_ptr<portal_rows> pending;  ///< in the place of `rows`, where computing them has side effects
    std::shared_ptr<error const> failure;  ///< of the row after the last one in `rows`
};

/// How the rows of a statement are read.
struct row_demand {
    enum class reader : std::uint8_t { statement, loop, cursor };

    row_demand(std::size_t rows) : most(rows) {}  // NOLINT: most callers have only a number to give
    explicit row_demand(reader lazy) : most(SIZE_MAX), by(lazy) {}

    std::size_t most;  ///< how many rows are kept; a SELECT stops there, unless it is 0
    reader by = reader::statement;
};

/// Used by the session's thread. Serves one call after another.
class frame {
public:
    frame(session_core& session, program& code)
        : session_(session), code_(code), slots_(code.variables.size()), settled_call_(session.call(memory_)) {}
    frame(frame const&) = delete;
    frame& operator=(frame const&) = delete;

    /// Makes the variables NULL.
    void reset();
    /// Converts as an assignment does.
    void assign(destination const& to, typed_datum const& given);
    /// Runs the body. Errors get the routine's line of CONTEXT.
    void run();
    /// Runs a set-returning body in SQL, but only opens its last query if that has side effects. `on_row` is not called.
    query_result open_result();
    /// Calls `on_row` for the rows that `answer` holds, or for its next pending row. Returns false once nothing is left.
    bool return_next_rows(query_result& answer);
    /// Binds the statements of a body in SQL without running them.
    void check_sql_body();

    value const& scalar(std::size_t number) const { return slots_[number].scalar; }
    record_variable& record(std::size_t number) { return slots_[number].record; }
    /// The result of a routine that returns a row. That of others is the scalar `program::result`.
    record_variable const& returned_record() const { return slots_[returned_].record; }
    /// The result as one value.
    nullable_datum returned_value();

    frame* caller = nullptr;
    bool may_commit = false;
    std::function<void()> on_row;  ///< of a routine that returns a set: its result is the next row

private:
    struct slot {
        value scalar;
        record_variable record;
    };
    /// How a step ends. `leave` and `repeat` are meant for the loop or block of `aimed_depth_`.
    enum class outcome : std::uint8_t { next, leave, repeat, finish };

    // frame_values
    void clear(std::size_t number);
    nullable_datum converted(typed_datum const& given, sql_type to);
    bool is_record(destination const& to) const {
        return to.field.empty() && code_.variables[to.variable].declared.is_row();
    }
    void require_domain(schema::object_id domain, nullable_datum const& cell);
    /// Checks `cell`, the converted value of `given`, unless `given` is of the domain already.
    void require_domain(schema::object_id domain, nullable_datum const& cell, typed_datum const& given) {
        if (domain != given.domain) require_domain(domain, cell);
    }
    void assign_whole(std::size_t number, typed_datum const& given);
    /// Gives each of several variables a field of a record.
    void assign_apart(std::vector<destination> const& into, typed_datum const& given);
    using field_reader = function_ref<nullable_datum(std::size_t)>;
    void assign_fields(std::size_t number, row_shape const& shape, field_reader field);
    void assign_record(std::size_t number, record_variable const& from);
    /// Row `row` of a result; NULLs where it has none.
    void assign_row(std::vector<destination> const& into, query_result const& from, std::size_t row);
    /// The variable that a text with `records` means now.
    std::size_t chosen_record(sql_text const& text) const;
    void require_result_shape(std::vector<result_column> const& given);
    void set_found(bool is_found) {
        slots_[program::found].scalar.assign({type_id::boolean}, datum{std::int64_t{is_found}});
    }
    std::optional<std::string> text_of(sql_text& text);

    // frame_queries
    /// Whether the text is bound, and for the catalog, the settings and the shapes of records as they are.
    bool is_bound(sql_text const& text) const;
    bool has_its_shapes(bound_text& known) const;
    std::shared_ptr<bound_text> bound(sql_text& text) { return is_bound(text) ? text.bound : bind_anew(text); }
    /// A simple expression includes the assignment cast to `wanted`, if there is one. A text is wanted as one type only.
    std::shared_ptr<bound_text> bind_anew(sql_text& text, sql_type wanted = {});
    inline nullable_datum parameter(bound_text::parameter_source source) const;
    nullable_datum compute(bound_text const& known);
    /// The result may be of the type `wanted` already.
    typed_datum evaluate(sql_text& text, sql_type wanted = {});
    typed_datum evaluate_query(sql_text& text);
    nullable_datum evaluate_as(sql_text& text, type_id type) { return converted(evaluate(text, {type}), {type}); }
    /// Whether `compute_words` may be asked. The two are the way that most steps of a loop take.
    inline bool is_over_words(sql_text const& text) const;
    inline nullable_datum compute_words(bound_text const& known);
    void assign_expression(destination const& to, sql_text& text);
    void assign_evaluated(destination const& to, sql_text& text);
    bool holds(sql_text& condition);
    void begin_statement();
    query_result run_prepared(prepared_statement const& prepared, std::span<nullable_datum const> parameters,
                              row_demand demand, bound_text* known);
    query_result run_text(sql_text& text, row_demand demand);
    query_result run_dynamic(step const& now, row_demand demand);
    query_result run_subject(step const& now, row_demand demand) {
        return now.is_dynamic ? run_dynamic(now, demand) : run_text(*now.subject, demand);
    }
    /// 42P11 for a statement without rows.
    query_result all_rows(step const& now, row_demand demand);
    query_result open_query(prepared_statement const& prepared, std::span<nullable_datum const> parameters,
                            row_demand demand, bound_text* known);
    void execute(step const& now);
    std::vector<destination> outputs_of_call(sql_text& text);
    /// Whether the last statement of a body in SQL gives the result as one composite value.
    bool is_whole_result(std::vector<result_column> const& columns) const;
    void require_sql_result(std::vector<result_column> const* columns) const;

    // frame_cursors
    std::string cursor_name(step const& now) const;
    std::string unnamed_cursor();
    std::shared_ptr<portal> portal_of(step const& now, query_result const& answer);
    void open(step const& now);
    void fetch(step const& now);
    query_result fetch_from(std::string const& name, std::string const& command);
    outcome for_cursor(step const& now);
    outcome for_query(step const& now);
    /// Runs a loop over an open cursor, and closes that.
    outcome fetch_loop(step const& now, std::string const& name, bool reads_ahead);

    // frame_steps
    outcome run_steps(std::vector<step> const& steps);
    outcome run_step(step const& now);
    outcome block(step const& now);
    outcome choose(step const& now);
    /// Runs the body of a loop as long as `advance` says.
    outcome iterate(step const& now, function_ref<bool()> advance);
    outcome for_range(step const& now);
    outcome for_array(step const& now);
    void set_result(sql_text* text);
    void return_query(step const& now);
    void return_rows(step const& now);
    void return_answer(query_result const& answer);
    void end_transaction(step const& now);

    // frame_errors
    outcome guarded_block(step const& now);
    void raise(step const& now);
    void assertion(step const& now);
    void diagnostics(step const& now);
    std::string context_line() const;
    void add_own_context(error& wrong);

    session_core& session_;
    program& code_;
    std::vector<slot> slots_;
    std::vector<datum> operands_;  ///< of the simple expression that is computed
    std::vector<std::uint8_t> operand_nulls_;
    std::array<datum, bound_text::most_words> words_;  ///< the same, where it `reads_words`
    std::array<std::uint8_t, bound_text::most_words> word_nulls_{};
    arena memory_;                           ///< of one step
    exec::call_context settled_call_;        ///< for expressions that do not ask for the time: its times are old
    bound_text const* computing_ = nullptr;  ///< the latest simple expression
    std::shared_ptr<bound_text> replaced_;   ///< keeps it alive where a recursive call has bound its text anew
    std::size_t returned_ = program::result;
    int aimed_depth_ = 0, guarded_blocks_ = 0;
    std::int64_t row_count_ = 0;
    error const* handled_ = nullptr;
    bool has_context_ = false;  ///< the error on its way has this frame's line already
    int line_ = 0;
    std::string_view doing_;
    prepared_statement last_fetch_;
    std::vector<std::string> loop_cursors_;  ///< of the running FOR loops
};

/// Adds a line to the CONTEXT of an error. Its position is not one in the client's text.
inline void add_context(error& wrong, std::string const& line) {
    constexpr std::size_t longest = 1 << 16;  // for endless recursion
    wrong.position = 0;
    if (!line.empty() && wrong.context.size() < longest) wrong.context += (wrong.context.empty() ? "" : "\n") + line;
}

/// Gives the session the role and the settings of a routine, as long as it lives.
class routine_surroundings {
public:
    routine_surroundings(session_core& session, schema::routine_descriptor const& entry);
    routine_surroundings(routine_surroundings const&) = delete;
    routine_surroundings& operator=(routine_surroundings const&) = delete;
    ~routine_surroundings() { restore(); }

private:
    void set(std::string const& name, std::string const& text);
    void restore() noexcept;

    session_core& session_;
    schema::object_id role_before_ = 0;  ///< 0: it has not changed
    std::string user_before_;
    bool was_definer_ = false;
    std::vector<std::pair<std::string, std::string>> settings_before_;
    std::size_t mark_before_ = 0, mark_after_ = 0;
};

/// A frame on the session's stack of calls.
class invocation {
public:
    invocation(session_core& session, std::shared_ptr<program> code);
    invocation(invocation const&) = delete;
    invocation& operator=(invocation const&) = delete;
    ~invocation();

    frame* operator->() const { return frame_.get(); }
    void pass(std::span<nullable_datum const> inputs);

private:
    session_state& state_;
    std::shared_ptr<program> code_;
    routine_surroundings surroundings_;
    std::shared_ptr<frame> frame_;
    exec::sql_view const* caller_view_;
    exec::sql_view const* fixed_view_;
};

/// The program that the session keeps under `key`, made by `make` if it has none.
std::shared_ptr<program> cached_program(session_context& session, std::string_view key,
                                        function_ref<std::shared_ptr<program>()> make);
/// 42883 once it is dropped.
std::shared_ptr<schema::routine_descriptor const> routine_with_id(session_context& session, schema::object_id id);
/// The type as messages name it.
inline std::string type_in_message(name_context& session, sql_type type) { return format_type(session.names(), type); }

}  // namespace phantomdb::sql::pl
