#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/sql/scram_verifier.hpp>

#include <unicode/unistr.h>
#include <unicode/usprep.h>

#include <algorithm>
#include <charconv>

namespace phantomdb::sql {

namespace {

bool copy_digest(std::optional<std::string> const& bytes, sha256_digest& into) {
    if (!bytes || bytes->size() != into.size()) return false;
    std::copy_n(codec::octets(*bytes), into.size(), into.begin());
    return true;
}

std::string sasl_prepared(std::string_view password) {
    if (std::ranges::all_of(password, [](unsigned char c) { return c < 0x80; })) return std::string(password);
    // libpq looks for forbidden characters before it normalizes, ICU afterwards, when these two are gone.
    if (password.find("\u0340") != password.npos || password.find("\u0341") != password.npos)
        return std::string(password);
    UErrorCode status = U_ZERO_ERROR;
    icu::LocalUStringPrepProfilePointer const profile(usprep_openByType(USPREP_RFC4013_SASLPREP, &status));
    auto const given = icu::UnicodeString::fromUTF8({password.data(), static_cast<std::int32_t>(password.size())});
    std::u16string units;
    auto const prepare = [&] {
        return usprep_prepare(profile.getAlias(), given.getBuffer(), given.length(), units.data(),
                              static_cast<std::int32_t>(units.size()), USPREP_DEFAULT, nullptr, &status);
    };
    std::int32_t const length = prepare();  // without room, it only measures
    if (status != U_BUFFER_OVERFLOW_ERROR) return std::string(password);
    status = U_ZERO_ERROR;
    units.resize(static_cast<std::size_t>(length));
    prepare();
    if (U_FAILURE(status)) throw error(errc::internal_error, "could not normalize the password");
    std::string text;
    return icu::UnicodeString(units.data(), length).toUTF8String(text);
}

}  // namespace

scram_verifier scram_verifier::of(std::string_view password, std::string_view salt, int iterations) {
    sha256_digest const salted = codec::salted_password(sasl_prepared(password), salt, iterations);
    scram_verifier made;
    made.iterations = iterations;
    made.salt = salt;
    made.stored_key = sha256(bytes_of(hmac_sha256(bytes_of(salted), "Client Key")));
    made.server_key = hmac_sha256(bytes_of(salted), "Server Key");
    return made;
}

scram_verifier scram_verifier::of(std::string_view password) { return of(password, random_bytes(salt_bytes)); }

std::optional<scram_verifier> scram_verifier::parse(std::string_view stored) {
    constexpr std::string_view scheme = "SCRAM-SHA-256$";
    if (!stored.starts_with(scheme)) return std::nullopt;
    stored.remove_prefix(scheme.size());
    std::size_t const colon = stored.find(':'), dollar = stored.find('$'), last_colon = stored.rfind(':');
    if (colon == stored.npos || dollar == stored.npos || !(colon < dollar && dollar < last_colon)) return std::nullopt;

    scram_verifier read;
    auto const [end, problem] = std::from_chars(stored.data(), stored.data() + colon, read.iterations);
    if (problem != std::errc{} || end != stored.data() + colon || read.iterations < 1) return std::nullopt;
    auto salt = from_base64(stored.substr(colon + 1, dollar - colon - 1));
    if (!salt || salt->empty()) return std::nullopt;
    read.salt = std::move(*salt);
    bool const complete =
        copy_digest(from_base64(stored.substr(dollar + 1, last_colon - dollar - 1)), read.stored_key) &&
        copy_digest(from_base64(stored.substr(last_colon + 1)), read.server_key);
    return complete ? std::optional{std::move(read)} : std::nullopt;
}

std::string scram_verifier::text() const {
    return "SCRAM-SHA-256$" + std::to_string(iterations) + ":" + base64(salt) + "$" + base64(bytes_of(stored_key)) +
           ":" + base64(bytes_of(server_key));
}

}  // namespace phantomdb::sql
