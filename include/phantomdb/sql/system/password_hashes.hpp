/// @file Defines crypt and gen_salt of pgcrypto, over the system's libcrypt. Private to the library.
#pragma once

#include <phantomdb/base/error.hpp>

#include <crypt.h>

#include <boost/algorithm/string/predicate.hpp>
#include <charconv>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// libcrypt cannot be interrupted, and each step doubles its time: this is some seconds.
inline constexpr int most_bcrypt_cost = 16;

/// `rounds` 0: the method's default. 22023.
inline std::string new_password_salt(std::string_view method, std::int64_t rounds) {
    struct salt_kind {
        std::string_view name;
        char const* prefix;
        std::int64_t usual, least, most;
    };
    constexpr salt_kind methods[] = {
        {"bf", "$2a$", 6, 4, 31}, {"md5", "$1$", 0, 0, 0}, {"xdes", "_", 725, 1, 0xffffff}, {"des", "", 0, 0, 0}};
    for (salt_kind const& kind : methods) {
        if (!boost::algorithm::iequals(kind.name, method)) continue;
        if (rounds == 0 || kind.most == 0) rounds = kind.usual;
        if (rounds < kind.least || rounds > kind.most)
            throw error(errc::invalid_parameter_value, "gen_salt: Incorrect number of rounds");
        char salt[CRYPT_GENSALT_OUTPUT_SIZE];
        if (crypt_gensalt_rn(kind.prefix, static_cast<unsigned long>(rounds), nullptr, 0, salt, sizeof salt))
            return salt;
    }
    throw error(errc::invalid_parameter_value, "gen_salt: Unknown salt algorithm");
}

/// `salt` is one of `new_password_salt`, or an earlier hash. 22023; 0A000 for what would take too long.
inline std::string hashed_password(std::string password, std::string const& salt) {
    bool const is_bcrypt = salt.starts_with("$2") && salt.size() > 6;
    if (is_bcrypt) {
        int cost = 0;
        std::from_chars(salt.data() + 4, salt.data() + 6, cost);
        if (cost > most_bcrypt_cost)
            throw error(errc::feature_not_supported,
                        "crypt takes a cost of at most " + std::to_string(most_bcrypt_cost));
        constexpr std::size_t bytes_used = 72;
        password = password.substr(0, bytes_used);
    }
    if (password.size() >= CRYPT_MAX_PASSPHRASE_SIZE)
        throw error(errc::feature_not_supported, "the password is too long for crypt");
    bool const is_known = is_bcrypt || salt.starts_with("$1$") || !salt.starts_with('$');
    auto const state = std::make_unique<crypt_data>();
    char const* const hash =
        is_known ? crypt_rn(password.c_str(), salt.c_str(), state.get(), sizeof(crypt_data)) : nullptr;
    if (!hash) throw error(errc::invalid_parameter_value, "invalid salt");
    return hash;
}

}  // namespace phantomdb::sql
