/// @file Implements how a `frame` computes expressions and runs statements of SQL.
#pragma once

#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/query/code_writer.hpp>
#include <phantomdb/sql/bind/lineage.hpp>
#include <phantomdb/sql/files/session_files.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/parse/escaped_strings.hpp>
#include <phantomdb/sql/routine/extra_checks.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/portal_rows.hpp>
#include <phantomdb/sql/session/session_audit.hpp>

#include <boost/container/small_vector.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

namespace {

bool have_same_fields(std::vector<result_column> const& left, std::vector<result_column> const& right) {
    return std::ranges::equal(left, right, [](result_column const& a, result_column const& b) {
        return a.name == b.name && a.type == b.type;
    });
}

class query_result_sink final : public result_sink {
public:
    query_result_sink(query_result& into, std::size_t most, bound_text* known)
        : into_(into), most_(most), known_(known) {}

    void begin_rows(std::vector<result_column> const& columns) override {
        bool const is_known = known_ && known_->columns && have_same_fields(*known_->columns, columns);
        into_.columns = is_known ? known_->columns : std::make_shared<std::vector<result_column> const>(columns);
        if (known_) known_->columns = into_.columns;
        std::vector<sql_type> types;
        for (result_column const& column : columns) types.push_back(column.type);
        into_.rows = exec::tuple_store(std::move(types));
    }
    bool rows(row_block const& given) override {
        for (std::size_t i = 0; i < given.rows && into_.rows.size() < most_; ++i)
            into_.rows.push_cells([&](std::size_t c) {
                return given.nulls[c][i] != 0 ? nullable_datum{} : nullable_datum{given.columns[c][i]};
            });
        return most_ == 0 || into_.rows.size() < most_;
    }

private:
    query_result& into_;
    std::size_t most_;
    bound_text* known_;
};

/// What the statement of an EXECUTE can name in a trigger: the parameters of USING, and behind them the transition tables.
class dynamic_names final : public variable_names {
public:
    void add(std::string name, sql_type type, schema::object_id domain = 0) {
        parts_.push_back({std::move(name), type, parts_.size()});
        domains_.push_back(domain);
    }

    std::optional<bound_variable> find(std::span<std::string_view const> names) override {
        for (bound_variable::part const& part : parts_) {
            if (names.size() == 1 && part.name == names[0]) return bound_variable{{part}};
        }
        return std::nullopt;
    }
    name_conflict on_conflict() const override { return name_conflict::use_column; }
    schema::object_id parameter_domain(schema::catalog const&, std::size_t parameter) const override {
        return domains_[parameter];
    }

private:
    std::vector<bound_variable::part> parts_;
    std::vector<schema::object_id> domains_;
};

bool consists_of(bound_statement const& bound, query::relation_kind kind) {
    return std::ranges::all_of(bound.query.view().relations, [&](query::relation const& part) {
        return (part.kind == kind || part.kind == query::relation_kind::nothing) &&
               part.conflict == query::conflict_action::fail;
    });
}

/// Refuses what ends the transaction, or needs one of its own.
void require_nestable(session_context& session, ast node) {
    if (node.is("TransactionStmt"))
        throw error(errc::feature_not_supported, "unsupported transaction command in PL/pgSQL");
    std::string const alone = node.flag("is_vacuumcmd")                                   ? "VACUUM"
                              : node.is("CreatedbStmt")                                   ? "CREATE DATABASE"
                              : node.is("DropdbStmt")                                     ? "DROP DATABASE"
                              : node.is("AlterSystemStmt")                                ? "ALTER SYSTEM"
                              : node.text("target") == "DISCARD_ALL"                      ? "DISCARD ALL"
                              : !node.flag("concurrent") || node.is("RefreshMatViewStmt") ? ""
                              : node.is("IndexStmt")                                      ? "CREATE INDEX CONCURRENTLY"
                                                                                          : "DROP INDEX CONCURRENTLY";
    if (!alone.empty()) throw error(errc::active_sql_transaction, alone + " cannot be executed from a function");
    if (session.authorization.acts_as_definer && node.text("kind") == "VAR_RESET_ALL")  // it would reach the role
        throw error(errc::feature_not_supported, "RESET ALL is not supported within a security-definer function");
    bool const defines_nothing = node.is("CallStmt") || node.is("DoStmt") || node.is("VariableSetStmt") ||
                                 node.is("NotifyStmt") || node.is("FetchStmt");
    if (session.output.kept_notices != nullptr && !defines_nothing)
        throw error(errc::feature_not_supported, "a routine that a DDL statement calls can only run queries");
}

std::string run_nested_utility(session_core& session, prepared_statement const& prepared,
                               std::span<nullable_datum const> parameters, result_sink& sink) {
    require_nestable(session, prepared.node());
    auto const before = session.context().catalog;
    std::string tag =
        session.audit->utility(prepared, [&] { return run_utility(session, prepared, parameters, sink); });
    if (session.output.kept_notices == nullptr) session.finish_edit();
    if (session.context().catalog == before) return tag;
    ++session.routines.nested_definitions;
    if (running_statement const* const around =
            session.routines.running) {  // which write by the definitions that they began with
        around->refuse_use(tag, [&](schema::object_id id) {
            return session.context().defined.objects.contains({schema::record_kind::table, id}) &&
                   session.catalog().table(id) != before->table(id);
        });
    }
    return tag;
}

/// Such an INSERT never runs twice and reads nothing. So it needs neither a savepoint nor a view of the transaction's writes, after which
/// the next write would copy pages. Nothing where it has to take the usual way.
std::optional<std::uint64_t> run_plain_insert(session_core& session, prepared_statement const& prepared,
                                              std::span<nullable_datum const> parameters) {
    if (session.modes.read_only || session.shared.replica) return std::nullopt;
    auto const query = compile(session, prepared);
    require_rights(session, *query);
    if (query->bound.tag != "INSERT" || query->tables.front().partitions)
        return std::nullopt;  // The lock of a partition can restart the statement.
    session.lock_for_writing(query->changed_tables.front());
    if (session.catch_up_with_definitions(query->bound.tables)) return std::nullopt;
    session.current.statement_ran = true;
    running_statement triggers(session, query->changed_tables);
    exec::table_writer writer(triggers.writing());
    triggers.begin_query(*query);
    std::uint64_t const count = insert_values(session, *query, parameters, writer);
    triggers.end_query(writer.turn());
    writer.finish();
    return count;
}

/// An error with a position is about the text itself, and PostgreSQL does not repeat that in the CONTEXT.
void add_statement_context(error& wrong, std::string const& line) {
    add_context(wrong, wrong.position == 0 ? line : "");
}

}  // namespace

bool frame::is_bound(sql_text const& text) const {
    bound_text* const known = text.bound.get();
    return known && known->catalog_version == session_.catalog().version() &&
           known->settings_version == session_.settings.binding_version() && has_its_shapes(*known);
}

bool frame::has_its_shapes(bound_text& known) const {
    for (auto const source : known.sources) {
        if (source.field == bound_text::scalar) continue;
        row_shape& before = known.shapes[source.variable];
        row_shape const& shape = slots_[source.variable].record.shape;
        if (before == shape) continue;
        if (!before || !shape || !have_same_fields(*before, *shape)) return false;
        before = shape;
    }
    return true;
}

std::shared_ptr<bound_text> frame::bind_anew(sql_text& text, sql_type wanted) {
    for (frame* outer = caller; outer != nullptr && text.bound; outer = outer->caller) {
        if (outer->computing_ == text.bound.get()) outer->replaced_ = text.bound;
    }
    std::vector<row_shape> shapes;
    for (slot const& held : slots_) shapes.push_back(held.record.shape);
    auto next = std::make_shared<bound_text>(code_, text, std::move(shapes));
    next->catalog_version = session_.catalog().version();
    next->settings_version = session_.settings.binding_version();
    if (!text.is_expression) next->on_more_rows = level_of_check(session_, "too_many_rows");
    ast const node = next->prepared.inner ? next->prepared.inner->node() : text.parsed.node;
    if (!next->prepared.inner && !is_query(node)) return text.bound = next;
    try {
        bind_context context = session_.binding();
        context.variables = next.get();
        context.files = &session_files::of(session_);
        // Such a statement is bound for each run. The key is read when it is compiled.
        context.cursor_key = [](auto, auto const&) { return std::vector<value>{}; };
        if (node["whereClause"].is("CurrentOfExpr")) {
            std::string_view const name[] = {node["whereClause"].text("cursor_name")};
            auto const named = code_.find(text.names, name);
            if (named && code_.variables[named->variable].declared.pseudo == schema::pseudo_type::refcursor &&
                !scalar(named->variable).is_null())
                next->cursor = scalar(named->variable).raw().t;
        }
        bound_statement const query = sql::bind(node, text.script.text(), context);
        if (!query.cacheable) next->catalog_version = 0;
        if (next->prepared.inner) return text.bound = next;
        next->column_domains = exact_domains_of_result(query, node, text.script.text(), context);
        std::vector<result_column> columns = query.columns;
        note_computed_domains(*context.names.catalog, columns, next->column_domains);
        next->columns = std::make_shared<std::vector<result_column> const>(std::move(columns));
        if (next->column_domains.size() == 1) next->value_domain = next->column_domains[0];
        next->is_plain_insert =
            consists_of(query, query::relation_kind::insert) && query.columns.empty() && !node.has("withClause");
        if (query.columns.size() == 1 && !node.has("fromClause") && consists_of(query, query::relation_kind::project)) {
            schema::expression_code steps = code_over_parameters(query.query.view());
            next->simple_type = query.columns[0].type;
            if (wanted.id != type_id::unknown && !is_taken_as_it_is(next->simple_type, wanted) &&
                has_assignment_cast(next->simple_type, wanted)) {
                auto& conversion = steps.parts.emplace_back();
                conversion.what = schema::expression_code::step::cast;
                conversion.type = next->simple_type = wanted;
                next->value_domain = 0;
                conversion.operands = {static_cast<std::uint32_t>(steps.parts.size() - 2)};
            }
            next->simple = exec::row_program::of(steps, &settled_call_);
            next->reads_words = next->simple && next->simple->is_settled() &&
                                next->sources.size() <= bound_text::most_words &&
                                std::ranges::all_of(next->sources, [&](auto source) {
                                    return source.field == bound_text::scalar &&
                                           is_word(code_.variables[source.variable].declared.type);
                                });
        }
    } catch (error& wrong) {
        add_statement_context(wrong, text.context);
        throw;
    }
    return text.bound = next;
}

inline nullable_datum frame::parameter(bound_text::parameter_source source) const {
    slot const& held = slots_[source.variable];
    if (source.field == bound_text::scalar) return held.scalar.get();
    if (source.field == bound_text::presence) return datum{std::int64_t{held.record.is_present}};
    return held.record.fields[static_cast<std::size_t>(source.field)].get();
}

nullable_datum frame::compute(bound_text const& known) {
    computing_ = &known;
    if (operand_nulls_.size() < known.sources.size())
        operands_.resize(known.sources.size()), operand_nulls_.resize(known.sources.size());
    schema::row_reference const row{operands_.data(), operand_nulls_.data()};
    datum* operand = operands_.data();
    std::uint8_t* null = operand_nulls_.data();
    for (auto const& source : known.sources) {
        nullable_datum const cell = parameter(source);
        *operand++ = cell.value, *null++ = cell.null;
    }
    if (known.simple->is_settled()) return known.simple->run(settled_call_, row);
    exec::call_context call = session_.call(memory_);
    return known.simple->run(call, row);
}

inline bool frame::is_over_words(sql_text const& text) const {
    bound_text const* const known = text.bound.get();
    return known && known->reads_words && known->catalog_version == session_.catalog().version() &&
           known->settings_version == session_.settings.binding_version();
}

inline nullable_datum frame::compute_words(bound_text const& known) {
    computing_ = &known;
    slot const* const frame_slots = slots_.data();
    std::size_t place = 0;
    for (auto const& source : known.sources) {
        value const& held = frame_slots[source.variable].scalar;
        words_[place].i = held.raw_integer(), word_nulls_[place] = held.is_null();
        ++place;
    }
    return known.simple->run(settled_call_, {words_.data(), word_nulls_.data()});
}

typed_datum frame::evaluate(sql_text& text, sql_type wanted) {
    if (is_over_words(text)) return {text.bound->simple_type, compute_words(*text.bound), text.bound->value_domain};
    if (!is_bound(text)) bind_anew(text, wanted);
    bound_text const& known = *text.bound;
    if (!known.simple) return evaluate_query(text);
    schema::object_id const domain = known.value_domain;
    return {known.simple_type, compute(known), domain};
}

typed_datum frame::evaluate_query(sql_text& text) {
    query_result const answer = run_text(text, 2);
    if (answer.columns->size() != 1)
        throw error(errc::syntax_error, "query returned " + std::to_string(answer.columns->size()) + " columns");
    if (answer.rows.size() > 1) throw error(errc::cardinality_violation, "query returned more than one row");
    typed_datum result{answer.columns->front().type, answer.rows.size() == 0 ? nullable_datum{} : answer.rows.at(0, 0)};
    result.domain = text.bound->value_domain;
    if (!result.cell.null) result.cell.value = kept_in(memory_, result.type.id, result.cell.value);
    return result;
}

void frame::assign_expression(destination const& to, sql_text& text) {
    if (!is_over_words(text) || !text.bound->sets_word) return assign_evaluated(to, text);
    type_id const type = text.bound->simple_type.id;
    nullable_datum const cell = compute_words(*text.bound);
    if (cell.null) assign(to, {});
    else slots_[to.variable].scalar.assign_integer(type, cell.value.i);
}

void frame::assign_evaluated(destination const& to, sql_text& text) {
    schema::declared_type const& declared = code_.variables[to.variable].declared;
    if (declared.is_row()) {
        if (text.records.empty() || !to.field.empty()) return assign(to, evaluate(text));
        return assign_record(to.variable, slots_[chosen_record(text)].record);
    }
    typed_datum const given = evaluate(text, declared.type);
    if (given.cell.null || given.type != declared.type || declared.domain != 0) return assign(to, given);
    text.bound->sets_word = text.bound->simple_type == declared.type && is_word(declared.type);
    slots_[to.variable].scalar.assign(given.type, given.cell);
}

bool frame::holds(sql_text& condition) {
    bool const is_quick = is_over_words(condition) && condition.bound->simple_type.id == type_id::boolean;
    nullable_datum const truth = is_quick ? compute_words(*condition.bound) : evaluate_as(condition, type_id::boolean);
    return !truth.null && truth.value.i != 0;
}

/// A new snapshot where the routine is volatile. Not within a definition, whose edit rests on the catalog as it is.
void frame::begin_statement() {
    ++session_.routines.nested_statements;
    if (session_.routines.fixed_view == nullptr && session_.output.kept_notices == nullptr) session_.start_statement();
}

query_result frame::run_prepared(prepared_statement const& prepared, std::span<nullable_datum const> parameters,
                                 row_demand demand, bound_text* known) {
    ast const node = prepared.node();
    if (code_.routine->changes != 'v' && !node.is("FetchStmt")) {
        auto const query = is_query(node) ? compile(session_, prepared) : nullptr;
        if (!query || !query->bound.read_only) {
            std::string const tag = !query ? node.is("VariableSetStmt") ? "SET" : "this statement"
                                    : query->changed_tables.empty() ? "SELECT FOR UPDATE"
                                                                    : query->bound.tag;
            throw error(errc::feature_not_supported, tag + " is not allowed in a non-volatile function");
        }
    }
    if (demand.by != row_demand::reader::statement && node.is("SelectStmt"))
        return open_query(prepared, parameters, demand, known);
    query_result answer;
    if (auto const count =
            known && known->is_plain_insert ? run_plain_insert(session_, prepared, parameters) : std::nullopt) {
        answer.count = static_cast<std::int64_t>(*count);
        return answer;
    }
    struct restoring {
        bool& flag;
        bool before;
        ~restoring() { flag = before; }
    } const commits{may_commit, may_commit};
    may_commit = may_commit && known != nullptr && guarded_blocks_ == 0;  // what a CALL or DO inherits
    query_result_sink sink(answer, demand.most, known);
    std::string const tag = is_query(node) ? run_query(session_, prepared, parameters, sink)
                                           : run_nested_utility(session_, prepared, parameters, sink);
    std::from_chars(tag.data() + (tag.rfind(' ') + 1), tag.data() + tag.size(), answer.count);
    return answer;
}

/// A query with side effects is only opened. Any other is computed at once, which nobody can tell as long as the error of a row waits
/// until that row is fetched.
query_result frame::open_query(prepared_statement const& prepared, std::span<nullable_datum const> parameters,
                               row_demand demand, bound_text* known) {
    query_result answer;
    // A node of a cluster may have to catch up before it knows the names of a query, which `run_query` does.
    if (session_.shared.replica && !prepared.compiled && session_.routines.fixed_view == nullptr &&
        session_.output.kept_notices == nullptr) {
        try {
            compile(session_, prepared);
        } catch (error const&) {
            session_.see_group();
        }
    }
    auto const query = compile(session_, prepared);
    bool const is_loop = demand.by == row_demand::reader::loop;
    if (is_loop ? lazy_query::has_side_effects_by_row(*query) : lazy_query::has_side_effects(*query)) {
        using way_back = portal_rows::way_back;
        answer.pending =
            open_with_side_effects(session_, prepared, parameters, is_loop ? way_back::never : way_back::kept);
    }
    if (answer.pending) {
        answer.columns = answer.pending->columns();
        return answer;
    }
    query_result_sink sink(answer, demand.most, known);
    try {
        run_query(session_, prepared, parameters, sink);
    } catch (error const& wrong) {
        if (!answer.columns || !exec::chunk_flow::is_of_one_row(wrong) || lazy_query::has_side_effects(*query)) throw;
        answer.failure = std::make_shared<error const>(wrong);
    }
    return answer;
}

query_result frame::run_text(sql_text& text, row_demand demand) {
    begin_statement();
    auto const known = bound(text);
    known->prepared.rows_read = demand.most <= 2 ? static_cast<std::uint8_t>(demand.most) : 0;
    boost::container::small_vector<nullable_datum, 8> parameters;
    for (auto const source : known->sources) parameters.push_back(parameter(source));
    try {
        return run_prepared(known->prepared, {parameters.data(), parameters.size()}, demand, known.get());
    } catch (error& wrong) {
        add_statement_context(wrong, text.context);
        throw;
    }
}

query_result frame::run_dynamic(step const& now, row_demand demand) {
    auto const text = text_of(*now.subject);
    if (!text) throw error(errc::null_value_not_allowed, "query string argument of EXECUTE is null");
    std::vector<value> values;
    std::vector<sql_type> types;
    dynamic_names names;
    bool has_domains = false;
    for (sql_text* const argument : now.arguments) {
        typed_datum const given = evaluate(*argument);
        names.add(std::string("$").append(std::to_string(types.size() + 1)), given.type, given.domain);
        has_domains = has_domains || given.domain != 0;
        values.push_back(given.cell.null ? value(given.type) : value(given.type, given.cell.value));
        types.push_back(given.type);
    }
    std::vector<nullable_datum> parameters;
    for (value const& held : values) parameters.push_back(held.get());
    for (std::size_t const number : {code_.old_table, code_.new_table}) {
        if (number == 0) continue;
        names.add(code_.variables[number].name, types.emplace_back(code_.variables[number].declared.type));
        parameters.push_back(scalar(number).get());
    }
    query_result answer;
    try {
        parsed_script const script =
            parse(session_.settings.active().standard_strings ? *text : with_escaped_strings(*text));
        for (statement const& part : script.statements()) {
            if (part.node.is("TransactionStmt"))
                throw error(errc::feature_not_supported, "EXECUTE of transaction commands is not implemented");
            if (part.node.has("intoClause"))
                throw error(errc::feature_not_supported, "EXECUTE of SELECT ... INTO is not implemented");
            prepared_statement prepared;
            prepared.script = script;
            prepared.parsed = part;
            prepared.given_types = types;
            // A cursor would outlive `names`.
            if ((has_domains || types.size() > values.size()) && !part.node.is("DeclareCursorStmt"))
                prepared.variables = &names;
            if (ast const query = parametrized_part(part.node)) {
                auto inner = std::make_shared<prepared_statement>(*inner_statement(prepared, query));
                inner->given_types = types;
                inner->variables = prepared.variables;
                prepared.inner = std::move(inner);
            }
            begin_statement();
            answer =
                run_prepared(prepared, parameters, script.statements().size() == 1 ? demand : demand.most, nullptr);
        }
    } catch (error& wrong) {
        add_statement_context(wrong, "SQL statement \"" + *text + "\"");
        throw;
    }
    return answer;
}

query_result frame::all_rows(step const& now, row_demand demand) {
    query_result answer = run_subject(now, demand);
    if (!answer.columns) throw error(sqlstate{"42P11"}, "cannot open a query that returns no rows as cursor");
    return answer;
}

/// The variables that stand for the output parameters.
std::vector<destination> frame::outputs_of_call(sql_text& text) {
    bound_call const call = compile(session_, *bound(text)->prepared.inner)->bound.calls.back();
    std::vector<destination> outputs;
    for (int const place : call.outputs) {
        ast argument = place < 0 ? ast() : text.parsed.node["funccall"].list("args")[static_cast<std::size_t>(place)];
        if (argument.is("NamedArgExpr")) argument = argument["arg"];
        std::string const number = "$" + std::to_string(argument.number("number"));
        auto const named = code_.find(
            text.names, argument.is("ParamRef") ? std::vector<std::string_view>{number} : argument.names("fields"));
        if (!named)
            throw error(errc::syntax_error, "procedure parameter \"" + call.columns[outputs.size()].name +
                                                "\" is an output parameter but corresponding argument is not writable");
        if (variable const& meant = code_.variables[named->variable]; meant.is_constant)
            throw error(error_in_assignment, "variable \"" + meant.name + "\" is declared CONSTANT");
        outputs.push_back(*named);
    }
    return outputs;
}

void frame::execute(step const& now) {
    ast const node = now.is_dynamic ? ast() : now.subject->parsed.node;
    if (node.is("CallStmt")) {
        auto const outputs = outputs_of_call(*now.subject);
        query_result const answer = run_text(*now.subject, 1);
        for (std::size_t i = 0; i < outputs.size() && i < answer.rows.types().size(); ++i)
            assign(outputs[i], {answer.rows.types()[i], answer.rows.at(0, i)});
        return;
    }
    bool const wants_one = now.flag || (is_query(node) && !node.is("SelectStmt"));
    check_level on_more_rows = wants_one ? check_level::error : check_level::off;
    if (!wants_one && !now.into.empty() && !now.is_dynamic) {
        bound_text const* const known = now.subject->bound.get();
        bool const is_current = known && known->settings_version == session_.settings.binding_version();
        on_more_rows = is_current ? known->on_more_rows : level_of_check(session_, "too_many_rows");
    }
    std::size_t const most = on_more_rows == check_level::off ? 1 : 2;
    query_result const answer = run_subject(now, now.into.empty() ? 0 : now.is_dynamic ? SIZE_MAX : most);
    row_count_ = now.into.empty() ? answer.count : static_cast<std::int64_t>(answer.rows.size());
    if (is_query(node)) set_found(row_count_ > 0);
    if (now.into.empty()) {
        if (!answer.columns || now.is_dynamic) return;
        throw error(errc::syntax_error, "query has no destination for result data")
            .with_hint(node.is("SelectStmt") ? "If you want to discard the results of a SELECT, use PERFORM instead."
                                             : "");
    }
    if (!answer.columns) throw error(errc::syntax_error, "INTO used with a command that cannot return data");
    if (now.flag && row_count_ == 0) throw error(no_data_found, "query returned no rows");
    if (on_more_rows != check_level::off && row_count_ > 1)
        report_check(session_, on_more_rows,
                     error(too_many_rows, "query returned more than one row")
                         .with_hint(now.is_dynamic ? "" : "Make sure the query returns a single row, or use LIMIT 1."));
    assign_row(now.into, answer, 0);
}

bool frame::is_whole_result(std::vector<result_column> const& columns) const {
    if (columns.size() != 1 || columns[0].type.id != type_id::record || code_.routine->is_procedure) return false;
    schema::object_id const wanted = code_.variables[program::result].declared.row_type();
    return wanted == 0 || columns[0].type.modifier < 0 || oid_of(columns[0].type) == wanted;
}

/// 42P13 unless the last statement of a body in SQL gives what can be assigned to the result.
void frame::require_sql_result(std::vector<result_column> const* columns) const {
    variable const& result = code_.variables[program::result];
    auto const refuse = [&](std::string detail) {
        throw error(invalid_function_definition, "return type mismatch in function declared to return " +
                                                     declared_type_text(session_.names(), result.declared))
            .with_detail(std::move(detail));
    };
    auto const fits = [](sql_type from, sql_type to) {
        if (from.id == to.id && holds_records(to.id) && (from.modifier < 0 || to.modifier < 0)) return true;
        return has_assignment_cast(from, to);
    };
    if (!columns || columns->empty())
        return refuse("Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.");
    if (!result.declared.is_row()) {
        if (columns->size() != 1) refuse("Final statement must return exactly one column.");
        if (!fits(columns->front().type, result.declared.type))
            refuse("Actual return type is " + type_in_message(session_, columns->front().type) + ".");
    }
    if (!result.shape || is_whole_result(*columns)) return;
    for (std::size_t i = 0; i < columns->size(); ++i) {
        if (i == result.shape->size()) refuse("Final statement returns too many columns.");
        sql_type const from = (*columns)[i].type, to = (*result.shape)[i].type;
        if (!fits(from, to))
            refuse("Final statement returns " + type_in_message(session_, from) + " instead of " +
                   type_in_message(session_, to) + " at column " + std::to_string(i + 1) + ".");
    }
    if (columns->size() < result.shape->size()) refuse("Final statement returns too few columns.");
}

void frame::check_sql_body() {
    reset();
    try {
        for (step const& now : code_.body) {
            row_shape const columns = now.subject ? bound(*now.subject)->columns : nullptr;
            if (now.what == step::kind::return_rows) require_sql_result(columns.get());
        }
    } catch (error& wrong) {
        add_context(wrong, code_.title);
        throw;
    }
}

}  // namespace phantomdb::sql::pl
