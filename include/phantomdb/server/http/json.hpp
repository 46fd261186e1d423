/// @file Defines `json_body`, which reads a request, and how errors are written as JSON.
#pragma once

#include <phantomdb/server/http/channel.hpp>
#include <phantomdb/value/utf8.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <initializer_list>

namespace phantomdb::server::http {

/// A JSON object of at most 1 MB. Whatever is not as asked for throws 400 with the member's name.
class json_body {
public:
    json_body(channel& talk, std::initializer_list<std::string_view> known) {
        std::string const content = talk.body(std::size_t{1} << 20);
        if (content.empty()) return;
        boost::system::error_code failed;
        auto parsed = boost::json::parse(content, failed);
        if (failed || !parsed.is_object()) throw refusal(status::bad_request, "the body is not a JSON object");
        members_ = std::move(parsed.get_object());
        for (auto const& member : members_) {
            std::string const name(member.key());
            if (std::ranges::find(known, name) == known.end()) reject(name, "is not known here");
        }
    }

    /// Null where it is missing or null.
    boost::json::value const* find(std::string_view name) const {
        auto const* const member = members_.if_contains(name);
        return member && !member->is_null() ? member : nullptr;
    }

    /// Required unless there is a `fallback`.
    std::string text(std::string_view name, std::optional<std::string> const& fallback = {}) const {
        auto const* const member = find(name);
        if (!member && fallback) return *fallback;
        if (!member || !member->is_string()) reject(name, "must be a string");
        std::string content(member->get_string());
        check_utf8(content);
        return content;
    }

    std::size_t count(std::string_view name, std::size_t fallback) const {
        auto const* const member = find(name);
        if (!member) return fallback;
        if (!member->is_int64() || member->get_int64() < 0) reject(name, "must be a whole number, 0 or more");
        return static_cast<std::size_t>(member->get_int64());
    }

    bool flag(std::string_view name) const {
        auto const* const member = find(name);
        if (member && !member->is_bool()) reject(name, "must be true or false");
        return member && member->get_bool();
    }

    [[noreturn]] static void reject(std::string_view name, std::string const& why) {
        throw refusal(status::bad_request, "\"" + std::string(name) + "\" " + why);
    }

private:
    boost::json::object members_;
};

/// `{"error": {"sqlstate": …, "message": …}}`, with the other fields where they are set.
inline boost::json::object error_json(error const& failure) {
    boost::json::object fields{{"sqlstate", failure.code.view()}, {"message", failure.message}};
    if (!failure.detail.empty()) fields["detail"] = failure.detail;
    if (!failure.hint.empty()) fields["hint"] = failure.hint;
    if (!failure.context.empty()) fields["context"] = failure.context;
    if (failure.position != 0) fields["position"] = failure.position;
    return {{"error", std::move(fields)}};
}

inline void respond_json(channel& talk, boost::json::object const& content, status code = status::ok,
                         name_values const& headers = {}) {
    talk.respond(code, "application/json", boost::json::serialize(content) + '\n', headers);
}

}  // namespace phantomdb::server::http
