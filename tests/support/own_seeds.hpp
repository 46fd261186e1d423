/// @file Defines `own_seeds`, for tests that count on the seeds that they name.
#pragma once

#include <cstdlib>
#include <map>
#include <string>

namespace phantomdb::test {

/// Clears the variables that choose seeds, and restores them at its end.
class own_seeds {
public:
    own_seeds() {
        for (char const* name : names) {
            if (char const* const value = std::getenv(name)) before_[name] = value;
            ::unsetenv(name);
        }
    }
    own_seeds(own_seeds const&) = delete;
    own_seeds& operator=(own_seeds const&) = delete;
    ~own_seeds() {
        for (char const* name : names) ::unsetenv(name);
        for (auto const& [name, value] : before_) ::setenv(name.c_str(), value.c_str(), 1);
    }

private:
    static constexpr char const* names[]{"PHANTOMDB_SEED", "PHANTOMDB_SEEDS"};
    std::map<std::string, std::string> before_;
};

}  // namespace phantomdb::test
