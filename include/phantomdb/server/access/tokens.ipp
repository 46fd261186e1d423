/// @file Fetches an issuer's keys, and checks the signature and the claims of a token.
#pragma once

#include <phantomdb/codec/digest.hpp>
#include <phantomdb/env/shared_library.hpp>
#include <phantomdb/net/http_client.hpp>
#include <phantomdb/server/access/tokens.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace phantomdb::server {

namespace {

/// Jansson's functions are found through libjose, which links it.
struct jose_library {
    env::shared_library library{"jose", "PHANTOMDB_JOSE_LIBRARY", "0"};
    void* (*parse)(char const*, std::size_t,
                   void*) = library.function<void*(char const*, std::size_t, void*)>("json_loads");
    void (*destroy)(void*) = library.function<void(void*)>("json_delete");
    bool (*verify)(void*, void const*, void const*, void const*,
                   bool) = library.function<bool(void*, void const*, void const*, void const*, bool)>("jose_jws_ver");
};

jose_library const& jose() {
    static jose_library const loaded;
    return loaded;
}

void require_of_token(bool holds, std::string const& problem) {
    if (!holds) throw error(errc::invalid_authorization, problem);
}

boost::json::object token_object(std::string_view text, std::string const& what) {
    boost::system::error_code malformed;
    boost::json::value value = boost::json::parse(text, malformed);
    require_of_token(value.is_object(), what + " is not a JSON object");
    return std::move(value.get_object());
}

std::string member_text(boost::json::object const& object, std::string_view name) {
    auto const* const member = object.if_contains(name);
    return member != nullptr && member->is_string() ? std::string(member->get_string()) : std::string();
}

bool member_lists(boost::json::object const& object, std::string_view name, std::string const& wanted) {
    auto const* const member = object.if_contains(name);
    return member != nullptr && member->is_array() &&
           std::ranges::count(member->get_array(), boost::json::value(std::string_view(wanted))) != 0;
}

std::string decode_token_part(std::string_view part) {
    std::string text(part);
    std::ranges::replace(text, '-', '+');
    std::ranges::replace(text, '_', '/');
    return codec::from_base64(text.append((4 - text.size() % 4) % 4, '=')).value_or("");
}

/// Tries the asymmetric keys of a set that suit the header.
bool has_valid_signature(std::string const& signed_json, boost::json::object const& header,
                         std::string const& key_set) {
    using json_pointer = std::unique_ptr<void, void (*)(void*)>;
    json_pointer const token(jose().parse(signed_json.c_str(), 0, nullptr), jose().destroy);
    std::string const algorithm = member_text(header, "alg"), id = member_text(header, "kid");
    boost::json::value const keys = boost::json::parse(key_set);
    return token && std::ranges::any_of(keys.as_array(), [&](boost::json::value const& entry) {
               auto const* const key = entry.if_object();
               if (key == nullptr || member_text(*key, "kty") != (algorithm.starts_with('E') ? "EC" : "RSA"))
                   return false;
               if ((!id.empty() && member_text(*key, "kid") != id) ||
                   (key->contains("alg") && member_text(*key, "alg") != algorithm))
                   return false;
               json_pointer const parsed(jose().parse(boost::json::serialize(entry).c_str(), 0, nullptr),
                                         jose().destroy);
               return parsed && jose().verify(nullptr, token.get(), nullptr, parsed.get(), false);
           });
}

std::string fetch_key_set(sql::access::hba_rule const& rule, net::tls_policy const& policy) {
    net::http_client client(policy);
    auto const fetch = [&](std::string const& url) {
        require_of_token(net::is_protected_url(url), "the address of the issuer's keys must begin with https://");
        auto const response = client.send({url});
        require_of_token(response.status == 200, url + " returned HTTP " + std::to_string(response.status));
        return token_object(response.body, url);
    };
    boost::json::object const configuration = fetch(discovery_url(rule));
    require_of_token(member_text(configuration, "issuer") == rule.option("issuer"),
                     "the OpenID configuration names another issuer");
    boost::json::object key_set = fetch(member_text(configuration, "jwks_uri"));
    require_of_token(key_set["keys"].is_array(), "the issuer publishes no keys");
    return boost::json::serialize(key_set["keys"]);
}

}  // namespace

std::string discovery_url(sql::access::hba_rule const& rule) {
    return env::join(rule.option("issuer"), ".well-known/openid-configuration");
}

void token_verifier::require_libraries() {
    jose();
    net::http_client const client{net::tls_policy()};
}

/// Keys are refreshed every five minutes, and at most every five seconds for a token that fits none of them. They stay in
/// use for a day while the issuer is unreachable.
std::string token_verifier::keys_for(sql::access::hba_rule const& rule, net::tls_policy const& policy,
                                     bool needs_newer) {
    using namespace std::chrono;
    auto const is_older = [](auto const& time, seconds age) { return !time || steady_clock::now() - *time > age; };
    std::unique_lock hold(mutex_);
    issuer_keys& keys = issuers_[rule.option("issuer")];
    bool const waits = needs_newer || is_older(keys.fetched_at, hours(24));
    hold.unlock();
    auto const alone = waits ? std::unique_lock(keys.fetching) : std::unique_lock(keys.fetching, std::try_to_lock);
    hold.lock();
    if (alone && is_older(keys.tried_at, waits ? seconds(5) : seconds(minutes(5)))) {
        hold.unlock();
        try {
            std::string key_set = fetch_key_set(rule, policy);
            hold.lock();
            keys.key_set = std::move(key_set);
            keys.fetched_at = steady_clock::now();
        } catch (error const& failure) {
            hold.lock();
            keys.failure = failure.message;
        }
        keys.tried_at = steady_clock::now();
    }
    require_of_token(!is_older(keys.fetched_at, hours(24)), "could not get the issuer's keys: " + keys.failure);
    return keys.key_set;
}

verified_token token_verifier::verify(std::string_view token, sql::access::hba_rule const& rule,
                                      net::tls_policy const& policy) {
    require_of_token(std::ranges::count(token, '.') == 2 && net::url_encoded(token) == token,
                     "the token is not a signed JWT");
    std::size_t const first = token.find('.'), last = token.rfind('.');
    std::string_view const head = token.substr(0, first), payload = token.substr(first + 1, last - first - 1);
    boost::json::object const header = token_object(decode_token_part(head), "the token's header");
    require_of_token(
        sql::access::words_of(rule.option("algorithms", "RS256 PS256 ES256")).contains(member_text(header, "alg")),
        "the token's algorithm is not allowed");
    require_of_token(!header.contains("crit"), "the token has critical extensions");
    std::string const signed_json = boost::json::serialize(
        boost::json::object{{"protected", head}, {"payload", payload}, {"signature", token.substr(last + 1)}});
    require_of_token(has_valid_signature(signed_json, header, keys_for(rule, policy, false)) ||
                         has_valid_signature(signed_json, header, keys_for(rule, policy, true)),
                     "the token's signature is invalid");

    std::string text = decode_token_part(payload);
    boost::json::object claims = token_object(text, "the token's payload");
    require_of_token(member_text(claims, "iss") == rule.option("issuer"), "the token has another issuer");
    require_of_token(
        member_text(claims, "aud") == rule.option("audience") || member_lists(claims, "aud", rule.option("audience")),
        "the token is for another audience");
    auto const scopes = sql::access::words_of(member_text(claims, "scope") + ' ' + member_text(claims, "scp"));
    for (std::string const& scope : sql::access::words_of(rule.option("scope")))
        require_of_token(
            scopes.contains(scope) || member_lists(claims, "scp", scope) || member_lists(claims, "scope", scope),
            "the token lacks the scope " + scope);
    constexpr double clock_skew_s = 60, latest_s = 1e11;
    double const now_s = std::chrono::duration<double>(std::chrono::system_clock::now().time_since_epoch()).count();
    require_of_token(claims["exp"].is_number() && claims["exp"].to_number<double>() > now_s,
                     "the token has expired, or has no expiry");
    require_of_token(claims["nbf"].is_null() ||
                         (claims["nbf"].is_number() && claims["nbf"].to_number<double>() <= now_s + clock_skew_s),
                     "the token is not valid yet");
    return {member_text(claims, rule.option("claim", "sub")), std::move(text),
            static_cast<std::int64_t>(std::min(claims["exp"].to_number<double>(), latest_s))};
}

}  // namespace phantomdb::server
