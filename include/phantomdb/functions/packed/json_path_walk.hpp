/// @file Defines `json_path_walk`, which evaluates a path over one document.
///
/// Items go to a sink one by one, so a caller that wants the first never meets the errors of later ones. In lax mode a step that wants
/// no array is applied to an array's elements, one that wants an array takes any other item as an array of one, and what is missing is no error.
#pragma once

#include <phantomdb/functions/packed/json_object_ids.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/packed/json_path.hpp>
#include <phantomdb/value/temporal_text.hpp>

namespace phantomdb::packed {

/// An error that makes a predicate unknown, and that `silent` suppresses. All others are thrown as `error`.
struct path_failure {
    error reason;
};

/// A document, or what `.datetime()` made: then `document` is its text.
struct path_item {
    document_view document{};
    type_id type = type_id::jsonb;
    datum moment{};

    bool is_text() const { return type == type_id::jsonb && document.is_string(); }
};

class json_path_walk {
public:
    /// Answers whether more items are wanted; so do the functions that are given one.
    using sink = function_ref<bool(path_item const&)>;

    /// `in` has the document first. Items live as long as the walk, the path and the arguments.
    json_path_walk(call in, json_path const& path, document_view variables, bool uses_zone)
        : in_(in),
          path_(path),
          variables_(variables),
          uses_zone_(uses_zone),
          object_ids_(document_view(in.bytes(0)), variables) {}

    /// With `is_silent`, the caller is going to suppress a `path_failure`.
    void run(bool is_silent, sink out) { evaluate(path_.top, {{}, 0, !path_.is_strict, is_silent}, out); }
    bool has_items(bool is_silent) { return has_items(path_.top, {{}, 0, !path_.is_strict, is_silent}); }

private:
    using truth = std::optional<bool>;
    struct scope {
        path_item current;
        std::int64_t last_index;
        bool allows_missing;
        bool is_silent;  ///< A `path_failure` will not reach the user.
    };

    [[noreturn]] static void fail(sqlstate state, std::string message) {
        throw path_failure{error(state, std::move(message))};
    }
    static bool missing(scope const& at, sqlstate state, std::string_view message) {
        if (!at.allows_missing) fail(state, std::string(message));
        return true;
    }
    path_item built() { return {document_view(memory_.copy(builder_.take()))}; }
    path_item item_of(numeric number) { return builder_.number(number), built(); }
    path_item item_of(std::string_view text) { return builder_.string(text), built(); }

    static bool each_child(document_view parent, sink out) {
        for (std::size_t i = 0; i < parent.size(); ++i) {
            if (!out(path_item{parent.is_array() ? parent.element(i) : parent.member(i)})) return false;
        }
        return true;
    }
    bool unwrap(path_item const& item, sink out) const {
        return !path_.is_strict && item.document.is_array() ? each_child(item.document, out) : out(item);
    }
    std::vector<path_item> collect(path_node const& node, scope const& at, bool unwraps = true) {
        std::vector<path_item> items;
        auto keep = [&](path_item const& item) { return items.push_back(item), true; };
        evaluate(node, at, [&](path_item const& item) { return unwraps ? unwrap(item, keep) : keep(item); });
        return items;
    }

    // ---- values ----

    bool evaluate(path_node const& node, scope const& at, sink out) {
        check_path_depth();
        if (node.kind != path_kind::sign) return follow(node.steps, start_of(node, at), at, out);
        for (path_item const& item : collect(node.operands[0], at)) {
            if (!item.document.is_number())
                fail("2203B", "operand of unary jsonpath operator " + node.text + " is not a numeric value");
            if (!follow(node.steps, node.text == "-" ? item_of(-item.document.as_numeric(memory_)) : item, at, out))
                return false;
        }
        return true;
    }
    /// In strict mode, errors behind the first item count. In lax mode, a sign at the end skips what is not a number.
    bool has_items(path_node const& node, scope const& at) {
        if (!path_.is_strict && node.kind == path_kind::sign && node.steps.empty())
            return std::ranges::any_of(collect(node.operands[0], at),
                                       [](path_item const& item) { return item.document.is_number(); });
        bool exists = false;
        evaluate(node, at, [&](path_item const&) { return exists = true, path_.is_strict; });
        return exists;
    }
    path_item start_of(path_node const& node, scope const& at) {
        switch (node.kind) {
            case path_kind::root: return {document_view(in_.bytes(0))};
            case path_kind::current: return at.current;
            case path_kind::last: return item_of(at.last_index);
            case path_kind::literal: return {document_view(node.text)};
            case path_kind::arithmetic: return item_of(calculate(node, at));
            case path_kind::variable:
                if (variables_.is_null()) return {};
                if (auto const given = variables_.find(node.text)) return {*given};
                throw error(errc::undefined_object, "could not find jsonpath variable " + in_quotes(node.text));
            default:
                if (truth const holds = test(node, at)) return builder_.boolean(*holds), built();
                return {};
        }
    }
    numeric calculate(path_node const& node, scope const& at) {
        auto const left = collect(node.operands[0], at), right = collect(node.operands[1], at);
        auto only = [&](std::vector<path_item> const& items, std::string const& side) {
            if (items.size() != 1 || !items[0].document.is_number())
                fail("22038", side + " operand of jsonpath operator " + node.text + " is not a single numeric value");
            return items[0].document.as_numeric(memory_);
        };
        numeric const a = only(left, "left"), b = only(right, "right");
        char const symbol = node.text[0];
        if ((symbol == '/' || symbol == '%') && b == 0) fail(errc::division_by_zero, "division by zero");
        switch (symbol) {
            case '+': return exact::add(a, b, memory_);
            case '-': return exact::add(a, -b, memory_);
            case '*': return exact::multiply(a, b, memory_);
            case '/': return exact::divide(a, b, memory_);
            default: return exact::modulo(a, b, memory_);
        }
    }

    // ---- steps ----

    bool follow(std::span<path_node const> steps, path_item const& item, scope at, sink out) {
        in_.context.check_cancelled();
        if (steps.empty()) return out(item);
        check_path_depth();
        path_node const& step = steps.front();
        auto next = [&](path_item const& one) { return follow(steps.subspan(1), one, at, out); };
        switch (step.kind) {
            case path_kind::any_element:
                if (item.document.is_array()) return each_child(item.document, next);
                return path_.is_strict
                           ? missing(at, "22039", "jsonpath wildcard array accessor can only be applied to an array")
                           : next(item);
            case path_kind::subscripts: return elements(step, item, at, next);
            case path_kind::descendants:
                at.allows_missing = true;
                if (!at.is_silent || item.document.is_scalar()) return descend(step, item, 0, next);
                return descend(step, item, 0, [&](path_item const& one) {
                    try {
                        return next(one);
                    } catch (path_failure const&) {
                        // PostgreSQL forgets a silent failure on the container itself when it goes on to its contents.
                        if (&one != &item) throw;
                        return true;
                    }
                });
            case path_kind::filter:
                return unwrap(item, [&](path_item const& one) {
                    return test(step.operands[0], {one, at.last_index, at.allows_missing, true}) != true || next(one);
                });
            case path_kind::method:
                if (step.text == "type")
                    return next(
                        item_of(item.type == type_id::jsonb ? name_of(item.document.kind()) : facts(item.type).name));
                if (step.text != "size")
                    return unwrap(item, [&](path_item const& one) { return apply(step, one, next); });
                if (item.document.is_array()) return next(item_of(item.document.size()));
                return path_.is_strict
                           ? missing(at, "22039", "jsonpath item method .size() can only be applied to an array")
                           : next(item_of(1));
            default: return unwrap(item, [&](path_item const& one) { return members(step, one.document, at, next); });
        }
    }
    static bool members(path_node const& step, document_view object, scope const& at, sink out) {
        if (step.kind == path_kind::any_key) {
            return object.is_object()
                       ? each_child(object, out)
                       : missing(at, "2203C", "jsonpath wildcard member accessor can only be applied to an object");
        }
        if (!object.is_object())
            return missing(at, "2203A", "jsonpath member accessor can only be applied to an object");
        if (auto const member = object.find(step.text)) return out(path_item{*member});
        return missing(at, "2203A", "JSON object does not contain key " + in_quotes(step.text));
    }
    bool elements(path_node const& step, path_item const& item, scope at, sink out) {
        bool const in_array = item.document.is_array();
        if (!in_array && path_.is_strict)
            return missing(at, "22039", "jsonpath array accessor can only be applied to an array");
        at.last_index = in_array ? static_cast<std::int64_t>(item.document.size()) - 1 : 0;
        auto index = [&](path_node const& node) {
            auto const items = collect(node, at, false);
            if (items.size() != 1 || !items[0].document.is_number())
                fail("22033", "jsonpath array subscript is not a single numeric value");
            int128 const whole = detail::nearest_whole(exact::trunc(items[0].document.as_numeric(memory_), 0, memory_));
            if (whole != static_cast<std::int32_t>(whole))
                fail("22033", "jsonpath array subscript is out of integer range");
            return static_cast<std::int64_t>(whole);
        };
        for (path_node const& span : step.operands) {
            std::int64_t const from = index(span.operands[0]),
                               to = span.operands.size() > 1 ? index(span.operands[1]) : from;
            if (from < 0 || from > to || to > at.last_index)
                missing(at, "22033", "jsonpath array subscript is out of bounds");
            for (auto i = std::max<std::int64_t>(from, 0); i <= std::min(to, at.last_index); ++i) {
                if (!out(in_array ? path_item{item.document.element(static_cast<std::size_t>(i))} : item)) return false;
            }
        }
        return true;
    }
    static bool descend(path_node const& step, path_item const& item, std::int64_t level, sink out) {
        check_path_depth();
        bool const wants_leaves = step.from_level == path_node::last_level && step.to_level == path_node::last_level;
        if ((wants_leaves ? level > 0 && item.document.is_scalar() : level >= step.from_level) && !out(item))
            return false;
        return level == step.to_level ||
               each_child(item.document, [&](path_item const& child) { return descend(step, child, level + 1, out); });
    }

    // ---- methods ----

    bool apply(path_node const& method, path_item const& item, sink out) {
        auto require = [&](bool fits, sqlstate state, char const* what) {
            if (!fits) fail(state, "jsonpath item method ." + method.text + "() can only be applied to " + what);
        };
        if (method.text == "keyvalue") {
            require(item.document.is_object(), "2203C", "an object");
            return key_values(item.document, out);
        }
        if (method.text == "datetime") {
            require(item.is_text(), "22031", "a string");
            if (!method.operands.empty())
                throw error(errc::feature_not_supported, "templates of .datetime() are not supported");
            return out(moment_of(item.document.as_string()));
        }
        if (method.text == "double") {
            require(item.is_text() || item.document.is_number(), "22036", "a string or numeric value");
            return out(double_of(item));
        }
        require(item.document.is_number(), "22036", "a numeric value");
        numeric const number = item.document.as_numeric(memory_);
        return out(item_of(method.text == "abs"     ? abs(number)
                           : method.text == "floor" ? exact::floor(number, memory_)
                                                    : exact::ceil(number, memory_)));
    }
    bool key_values(document_view object, sink out) {
        std::int64_t const id = object_ids_.id_of(object);
        for (std::size_t i = 0; i < object.size(); ++i) {
            builder_.begin_object();
            builder_.key("id"), builder_.number(id);
            builder_.key("key"), builder_.string(object.key(i));
            builder_.key("value"), builder_.value(object.member(i));
            builder_.end_object();
            path_item const pair = built();
            object_ids_.add_generated(pair.document);
            if (!out(pair)) return false;
        }
        return true;
    }
    std::optional<datum> try_to_read(type_id type, std::string_view text) {
        try {
            return parse_text({type}, text, memory_, in_.context.settings);
        } catch (error const& wrong) {
            if (wrong.code == errc::query_canceled) throw;
            return std::nullopt;
        }
    }
    path_item double_of(path_item const& item) {
        if (!item.is_text()) {
            if (try_to_read(type_id::float8, to_text(item.document))) return item;
            fail("22036",
                 "numeric argument of jsonpath item method .double() is out of range for type double precision");
        }
        auto const number = try_to_read(type_id::float8, item.document.as_string());
        if (!number || !std::isfinite(number->d))
            fail("22036",
                 "string argument of jsonpath item method .double() is not a valid representation of a double "
                 "precision number");
        std::string digits;
        append_float8_text(digits, number->d, 0);
        return builder_.number(std::string_view(digits)), built();
    }
    /// Reads the forms of ISO 8601; which parts are there decides the type.
    path_item moment_of(std::string_view text) {
        std::string shape;  // with one 9 for each number
        for (char c : text) {
            if (!is_digit(c) || !shape.ends_with('9')) shape += is_digit(c) ? '9' : c;
        }
        std::string_view rest = shape;
        bool const has_date = take(rest, "9-9-9"),
                   has_time = has_date ? take(rest, " 9:9:9") || take(rest, "T9:9:9") : take(rest, "9:9:9");
        if (has_time) take(rest, ".9");
        skip_spaces(rest);
        bool const has_zone = has_time && (take(rest, "+9") || take(rest, "-9"));
        if (has_zone) take(rest, ":9");
        type_id const type = !has_time  ? type_id::date
                             : has_date ? (has_zone ? type_id::timestamptz : type_id::timestamp)
                             : has_zone ? type_id::timetz
                                        : type_id::time;
        auto const moment = rest.empty() ? try_to_read(type, text) : std::nullopt;
        if (!moment) fail("22031", "datetime format is not recognized: " + in_quotes(text));
        format_settings as_written;
        if (type == type_id::timestamptz)
            as_written.zone = &fixed_offset_zone(static_cast<std::int32_t>(
                (parse_timestamp(text, -1, in_.context.settings) - moment->i) / microseconds_per_second));
        std::string shown = to_text({type}, *moment, as_written);
        std::ranges::replace(shown, ' ', 'T');
        if (has_zone && shown[shown.size() - 3] != ':') shown += ":00";
        return {item_of(std::string_view(shown)).document, type, *moment};
    }

    // ---- predicates ----

    truth test(path_node const& node, scope at) {
        at.is_silent = true;
        check_path_depth();
        if (node.kind == path_kind::is_unknown) return !test(node.operands[0], at).has_value();
        if (node.kind == path_kind::negation) {
            truth const inner = test(node.operands[0], at);
            return inner ? truth(!*inner) : inner;
        }
        if (node.kind == path_kind::logic) {
            bool const deciding = node.text == "||";
            truth const left = test(node.operands[0], at), right = left == deciding ? left : test(node.operands[1], at);
            return right == !deciding ? left : right;
        }
        try {
            return node.kind == path_kind::exists ? has_items(node.operands[0], at) : test_pairs(node, at);
        } catch (path_failure const&) {
            return std::nullopt;
        }
    }
    /// True if it holds for any pair. A pair that cannot be compared wins in strict mode.
    truth test_pairs(path_node const& node, scope const& at) {
        bool const is_regex = node.kind == path_kind::like_regex;
        auto const left = collect(node.operands[0], at);
        auto const right =
            is_regex ? std::vector<path_item>(1) : collect(node.operands[1], at, node.text != "starts with");
        truth answer = false;
        for (path_item const& a : left) {
            in_.context.check_cancelled();
            for (path_item const& b : right) {
                truth const holds = is_regex ? matches(node, a) : compares(node.text, a, b);
                if (path_.is_strict ? !holds.has_value() : holds == true) return holds;
                if (holds != false) answer = holds;
            }
        }
        return answer;
    }
    truth matches(path_node const& node, path_item const& item) const {
        if (!item.is_text()) return std::nullopt;
        auto has = [&](char flag) { return node.flags.find(flag) != std::string::npos; };
        char const flags[] = {has('i') ? 'i' : 'c', has('q')   ? 'q'
                                                    : has('m') ? (has('s') ? 'w' : 'n')
                                                    : has('s') ? 's'
                                                               : 'p'};
        return in_.ask(function_id::regexp_like_flags,
                       {datum{item.document.as_string()}, datum{std::string_view(node.text)},
                        datum{std::string_view(flags, 2)}})
                   .value.i != 0;
    }
    truth compares(std::string_view symbol, path_item const& a, path_item const& b) {
        if (symbol == "starts with")
            return a.is_text() && b.is_text() ? truth(a.document.as_string().starts_with(b.document.as_string()))
                                              : std::nullopt;
        if (a.document.is_null() != b.document.is_null()) return symbol == "!=";
        std::partial_ordering const order = order_of(a, b);
        if (order == std::partial_ordering::unordered) return std::nullopt;
        return symbol == "!=" ? order != 0 : symbol.find(order < 0 ? '<' : order > 0 ? '>' : '=') != symbol.npos;
    }
    std::partial_ordering order_of(path_item const& a, path_item const& b) {
        if (a.type == type_id::jsonb || b.type == type_id::jsonb) {
            if (a.type != b.type || !a.document.is_scalar() || name_of(a.document.kind()) != name_of(b.document.kind()))
                return std::partial_ordering::unordered;
            return compare(a.document, b.document);
        }
        if (a.type > b.type) return 0 <=> order_of(b, a);
        if (castable(a.type, b.type) != cast_context::implicit) return std::partial_ordering::unordered;
        if (a.type != b.type && b.type != type_id::timestamp && !uses_zone_) {
            throw error(errc::feature_not_supported, "cannot convert value from " + std::string(facts(a.type).pg_name) +
                                                         " to " + std::string(facts(b.type).pg_name) +
                                                         " without time zone usage")
                .with_hint("Use *_tz() function for time zone support.");
        }
        return compare(b.type, cast(a.moment, {a.type}, {b.type}, memory_, in_.context.settings), b.moment);
    }

    call in_;
    json_path const& path_;
    document_view variables_;  ///< null: every variable is null, as for the operators
    bool uses_zone_;
    arena memory_;
    document_builder builder_;
    json_object_ids object_ids_;
};

}  // namespace phantomdb::packed
