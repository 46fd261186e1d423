#pragma once

#include <phantomdb/server/http/api.hpp>
#include <phantomdb/server/http/json.hpp>
#include <phantomdb/sql/completion.hpp>

namespace phantomdb::server::http {

void serve_complete(api_call const& call) {
    logins::lease lease(call.sessions, call.head.token, call.talk.wire());
    sql::session& session = lease.session();
    json_body const body(call.talk, {"sql", "cursor"});
    std::string const text = body.text("sql");
    std::size_t const characters = character_count(text);
    std::size_t const cursor = character_offset(text, std::min(body.count("cursor", characters), characters));
    auto const found = sql::complete(text, cursor, [&](std::string const& select) {
        return session.status() == sql::transaction_status::failed ? std::vector<std::vector<std::string>>()
                                                                   : text_rows(session, select);
    });
    lease.release();
    boost::json::array words;
    for (auto const& word : found.words)
        words.push_back(
            boost::json::object{{"text", word.text}, {"kind", sql::name_of(word.kind)}, {"detail", word.detail}});
    respond_json(call.talk, {{"from", character_count(text.substr(0, found.from))}, {"words", std::move(words)}});
}

}  // namespace phantomdb::server::http
