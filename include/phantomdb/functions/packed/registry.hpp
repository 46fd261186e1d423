/// @file Defines `registry`, to which each family of packed types adds its functions, and `call`, what such a function is given.
///
/// A function is one row, its names and types beside a lambda without captures:
///
///     all.add("masklen", {inet}, int4, [](call in) { return ip_address::of(in.bytes(0)).mask_length; });
///
/// The lambda returns a physical type, a `nullable_datum`, a `std::string`, or something with `bytes()`.
#pragma once

#include <phantomdb/functions/packed/functions.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/packed/forms.hpp>

#include <deque>
#include <initializer_list>
#include <memory>
#include <unordered_map>
#include <vector>

namespace phantomdb::packed {

struct call {
    exec::call_context& context;
    exec::call_arguments const& arguments;

    std::size_t size() const { return arguments.size(); }
    datum operator[](std::size_t i) const { return arguments[i].value; }
    bool is_null(std::size_t i) const { return arguments[i].null; }
    std::string_view bytes(std::size_t i) const { return arguments[i].value.t; }
    std::int64_t integer(std::size_t i) const { return arguments[i].value.i; }

    /// Calls a listed function that does not ask for the types of its arguments.
    nullable_datum ask(function_id id, std::initializer_list<nullable_datum> values) const {
        exec::kernel_input const types[max_function_arguments]{};
        return exec::scalar_call_of(id)(context, {values.begin(), types, values.size()});
    }
};

inline bool emit_one(exec::row_emitter const& on_row, nullable_datum const& cell) { return on_row({&cell, 1}); }

/// The one loop of all packed functions.
void call_for_rows(exec::scalar_call function, bool is_strict, exec::call_context& context,
                   exec::kernel_arguments const& work);

template <class Body>
nullable_datum call_body(exec::call_context& context, exec::call_arguments const& arguments) {
    auto result = Body{}(call{context, arguments});
    if constexpr (std::is_same_v<decltype(result), std::string>) return datum{context.memory.copy(result)};
    else if constexpr (requires { result.bytes(); }) return datum{context.memory.copy(result.bytes())};
    else return exec::detail::to_nullable(result);
}
template <class Body, bool Strict>
void loop_body(exec::call_context& context, exec::kernel_arguments const& work) {
    call_for_rows(&call_body<Body>, Strict, context, work);
}

/// A body of two arguments, for the operator that takes them the other way round.
template <class Body>
struct swapped {
    auto operator()(call in) const {
        nullable_datum const values[] = {in.arguments[1], in.arguments[0]};
        exec::kernel_input const types[] = {in.arguments.inputs[1], in.arguments.inputs[0]};
        return Body{}(call{in.context, {values, types, 2}});
    }
};

/// An aggregate over bytes whose state is the result so far; `Step` takes one more value in.
template <void (*Step)(std::string&, std::string_view)>
struct folding {
    using state = std::unique_ptr<std::string>;
    static void add(state& so_far, std::string_view next) {
        if (so_far) Step(*so_far, next);
        else so_far = std::make_unique<std::string>(next);
    }
    static void merge(state& into, state const& from) {
        if (from) add(into, *from);
    }
    static nullable_datum finish(exec::call_context& context, state const& so_far) {
        return so_far ? datum{context.memory.copy(*so_far)} : nullable_datum{};
    }
};
template <type_id Order, bool Greatest>
void keep_extreme(std::string& so_far, std::string_view next) {
    auto const order = compare(Order, next, std::string_view(so_far));
    if (Greatest ? order >= 0 : order <= 0) so_far = next;
}

/// Filled once, by one thread; read by all from then on. `names` are literals: one name, or several between spaces.
/// A name that does not begin with a letter is an operator.
class registry {
public:
    using types = std::initializer_list<type_id>;
    static constexpr unsigned stable = function_signature::stable, nonstrict = function_signature::nonstrict;

    template <unsigned Flags = 0, class Body>
    void add(std::string_view names, types arguments, type_id result, Body) {
        enter(names, arguments, result, Flags, {{}, &call_body<Body>, &loop_body<Body, !(Flags & nonstrict)>, nullptr});
    }
    /// Adds `left names right`, and `right mirrored left` with the same meaning.
    template <unsigned Flags = 0, class Body>
    void add_pair(std::string_view names, std::string_view mirrored, type_id left, type_id right, type_id result,
                  Body body) {
        add<Flags>(names, {left, right}, result, body);
        add<Flags>(mirrored, {right, left}, result, swapped<Body>{});
    }
    /// Makes computed names as lasting as literals.
    std::string_view keep_names(std::string names) { return alias_names_.emplace_back(std::move(names)); }
    /// Gives a listed operator the name of a function.
    void add_alias(std::string name, function_id listed);
    void add_set(std::string_view names, types arguments, type_id result, exec::row_function rows, unsigned flags = 0) {
        enter(names, arguments, result, flags | function_signature::returns_set, {{}, nullptr, nullptr, rows});
    }
    template <class Aggregate>
    void add_aggregate(std::string_view name, type_id argument, type_id result) {
        enter({{name, {argument}, 1, result, 0}, exec::detail::make_aggregate_kernel<Aggregate, true>()});
    }

    /// The six comparisons of a type whose datums are ordered as those of `Order`.
    template <type_id Order>
    void add_comparisons(type_id type) {
        add("=", {type, type}, type_id::boolean, [](call in) { return compare(Order, in[0], in[1]) == 0; });
        add("<>", {type, type}, type_id::boolean, [](call in) { return compare(Order, in[0], in[1]) != 0; });
        add_pair("<", ">", type, type, type_id::boolean, [](call in) { return compare(Order, in[0], in[1]) < 0; });
        add_pair("<=", ">=", type, type, type_id::boolean, [](call in) { return compare(Order, in[0], in[1]) <= 0; });
    }
    template <type_id Order>
    void add_extremes(type_id type) {
        add_aggregate<folding<keep_extreme<Order, false>>>("min", type, type);
        add_aggregate<folding<keep_extreme<Order, true>>>("max", type, type);
    }

    struct namesakes {
        std::vector<function_id> functions;
        std::vector<aggregate_id> aggregates;
        bool of_extension = false;
    };
    std::vector<exec::packed_function> functions;
    std::vector<exec::packed_aggregate> aggregates;
    std::unordered_map<std::string_view, namesakes> by_name;
    bool adds_extensions = false;  ///< what is added now belongs to an extension in PostgreSQL

private:
    void enter(std::string_view names, types arguments, type_id result, unsigned flags, exec::packed_function entry);
    void enter(exec::packed_aggregate const& entry);

    std::deque<std::string> alias_names_;
};

// The families, each in the .ipp file of its name.
void add_ranges(registry& all);
void add_network(registry& all);
void add_bits(registry& all);
void add_quantities(registry& all);
void add_json_path(registry& all);
void add_points(registry& all);
void add_shapes(registry& all);
void add_row_version(registry& all);
void add_ordinary(registry& all);
void add_strings(registry& all);
void add_hashes(registry& all);
void add_xml(registry& all);
void add_sizes(registry& all);
void add_encodings(registry& all);
void add_operator_names(registry& all);
void add_collations(registry& all);
void add_hstore(registry& all);
void add_citext(registry& all);
void add_ltree(registry& all);
void add_trigrams(registry& all);
// In functions/text_search/.
void add_tsvector(registry& all);
void add_tsquery(registry& all);
void add_text_analysis(registry& all);
void add_text_inspection(registry& all);
void add_unaccent(registry& all);
// In functions/documents/functions.ipp.
void add_documents(registry& all);
// In functions/vectors/functions.ipp.
void add_vectors(registry& all);

}  // namespace phantomdb::packed
