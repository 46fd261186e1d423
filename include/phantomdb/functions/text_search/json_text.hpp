/// @file Defines the handlers with which text search reads and replaces the strings of JSON text.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/functions/text_search/construction.hpp>
#include <phantomdb/value/json.hpp>

namespace phantomdb::text_search {

/// The parts of a document that go into its vector.
struct json_filter {
    bool keys = false, strings = false, numbers = false, booleans = false;

    /// Reads the last argument of `jsonb_to_tsvector`. Throws `invalid_parameter_value`.
    static json_filter of(document_view flags) {
        if (flags.is_object())
            throw error(errc::invalid_parameter_value, "wrong flag type, only arrays and scalars are allowed");
        json_filter filter;
        if (flags.is_scalar()) filter.add(flags);
        for (std::size_t i = 0; i < flags.size(); ++i) filter.add(flags.element(i));
        return filter;
    }

private:
    void add(document_view flag) {
        std::string const name = flag.is_string() ? lower_case(flag.as_string()) : "";
        if (name == "all") keys = strings = numbers = booleans = true;
        else if (name == "key") keys = true;
        else if (name == "string") strings = true;
        else if (name == "numeric") numbers = true;
        else if (name == "boolean") booleans = true;
        else
            throw error(errc::invalid_parameter_value,
                        flag.is_string() ? "wrong flag in flag array: " + packed::in_quotes(flag.as_string())
                                         : "flag array element is not a string")
                .with_hint(R"(Possible values are: "string", "numeric", "boolean", "key", and "all".)");
    }
};

struct json_vector_handler : phantomdb::detail::json_listener {
    analysis const& how;
    json_filter filter;
    vector_builder vector{};

    void add_if(bool is_wanted, std::string_view text) {
        if (is_wanted && vector.add(how, text)) vector.skip_position();
    }
    void boolean(bool truth) { add_if(filter.booleans, truth ? "true" : "false"); }
    void number(std::string_view text) { add_if(filter.numbers, text); }
    void string(std::string_view text) { add_if(filter.strings, text); }
    void key(std::string_view text) { add_if(filter.keys, text); }
};

/// Writes the document without white space, and with `change` applied to each string that is not a key.
struct json_change_handler {
    function_ref<std::string(std::string_view)> change;
    std::string out{};

    std::string& next() {
        if (!out.empty() && !is_one_of(out.back(), "[{:")) out += ',';
        return out;
    }
    void null() { next() += "null"; }
    void boolean(bool truth) { next() += truth ? "true" : "false"; }
    void number(std::string_view text) { next() += text; }
    void string(std::string_view text) { append_json_string(next(), change(text)); }
    void key(std::string_view text) {
        append_json_string(next(), text);
        out += ':';
    }
    void begin_array() { next() += '['; }
    void end_array() { out += ']'; }
    void begin_object() { next() += '{'; }
    void end_object() { out += '}'; }
};

/// `type` is `json` or `jsonb`.
template <class Handler>
void read_json_value(type_id type, std::string_view stored, Handler& handler) {
    std::string const text = type == type_id::jsonb ? to_text(document_view(stored)) : std::string();
    phantomdb::detail::json_reader<Handler, true>(type == type_id::jsonb ? text : stored, handler).read();
}

}  // namespace phantomdb::text_search
