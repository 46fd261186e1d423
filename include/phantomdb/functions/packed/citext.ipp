/// @file Defines the operators and functions that ignore case for citext. For all others it is text.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/functions/row_functions.hpp>

namespace phantomdb::packed {

namespace {

datum lowered_at(call in, std::size_t i) { return in.ask(function_id::lower, {in[i]}).value; }

/// `i` before the flags of a regular expression, if argument `at` gives any: a `c` among them wins.
datum caseless_flags(call in, std::size_t at) {
    return in.context.memory.copy(std::string("i").append(in.size() > at ? in.bytes(at) : ""));
}

template <exec::row_function Rows>
void caseless_rows(exec::call_context& context, exec::call_arguments const& in, exec::row_emitter const& on_row) {
    nullable_datum const values[] = {in[0], in[1], caseless_flags({context, in}, 2)};
    exec::kernel_input const types[3]{};
    Rows(context, {values, types, 3}, on_row);
}

}  // namespace

void add_citext(registry& all) {
    constexpr type_id citext = type_id::citext, text = type_id::text, texts = array_of(text),
                      boolean = type_id::boolean;
    all.add_comparisons<citext>(citext);
    all.add_extremes<citext>(citext);
    for (type_id pattern : {citext, text}) {
        all.add("~~ ~~*", {citext, pattern}, boolean,
                [](call in) { return in.ask(function_id::text_ilike, {in[0], in[1]}); });
        all.add("!~~ !~~*", {citext, pattern}, boolean,
                [](call in) { return in.ask(function_id::text_not_ilike, {in[0], in[1]}); });
        all.add("~ ~*", {citext, pattern}, boolean,
                [](call in) { return in.ask(function_id::text_matches_nocase, {in[0], in[1]}); });
        all.add("!~ !~*", {citext, pattern}, boolean,
                [](call in) { return in.ask(function_id::text_not_matches_nocase, {in[0], in[1]}); });
    }
    auto const add_searches = [&](registry::types arguments) {
        all.add("regexp_match", arguments, texts,
                [](call in) { return in.ask(function_id::regexp_match_flags, {in[0], in[1], caseless_flags(in, 2)}); });
        all.add("regexp_split_to_array", arguments, texts, [](call in) {
            return in.ask(function_id::regexp_split_to_array_flags, {in[0], in[1], caseless_flags(in, 2)});
        });
        all.add_set("regexp_matches", arguments, texts, caseless_rows<exec::rows::regexp_matches_flags>);
        all.add_set("regexp_split_to_table", arguments, text, caseless_rows<exec::rows::regexp_split_to_table_flags>);
    };
    add_searches({citext, citext});
    add_searches({citext, citext, text});
    auto const replace = [](call in) {
        return in.ask(function_id::regexp_replace_flags, {in[0], in[1], in[2], caseless_flags(in, 3)});
    };
    all.add("regexp_replace", {citext, citext, text}, text, replace);
    all.add("regexp_replace", {citext, citext, text, text}, text, replace);
    all.add("strpos", {citext, citext}, type_id::int4,
            [](call in) { return in.ask(function_id::strpos, {lowered_at(in, 0), lowered_at(in, 1)}); });
    all.add("replace", {citext, citext, citext}, text, [](call in) {
        return in.ask(function_id::regexp_replace_flags, {in[0], in[1], in[2], datum{std::string_view("qig")}});
    });
    all.add("split_part", {citext, citext, type_id::int4}, text, [](call in) {
        array_value const parts(
            in.ask(function_id::regexp_split_to_array_flags, {in[0], in[1], datum{std::string_view("qi")}}).value.t);
        auto const at = static_cast<std::size_t>(in.integer(2) - 1);
        return at < parts.size() ? parts[at] : nullable_datum{};
    });
    all.add("translate", {citext, citext, text}, text, [](call in) {
        nullable_datum const half = in.ask(function_id::translate, {in[0], lowered_at(in, 1), in[2]});
        return in.ask(function_id::translate, {half, in.ask(function_id::upper, {in[1]}), in[2]});
    });
}

}  // namespace phantomdb::packed
