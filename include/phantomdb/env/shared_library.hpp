/// @file Defines `shared_library`, an optional library that is loaded at run time.
#pragma once

#include <phantomdb/env/native.hpp>

#if !defined(_WIN32)
#include <dlfcn.h>
#endif

#include <bit>
#include <cstdlib>
#include <string>

namespace phantomdb::env {

/// Sets an environment variable unless it is set. Setting it is not thread-safe.
inline void set_default_variable(char const* name, char const* text) {
    if (std::getenv(name) != nullptr) return;
#if defined(_WIN32)
    ::_putenv_s(name, text);
#else
    ::setenv(name, text, 0);
#endif
}

/// The library stays loaded until the process ends. All functions throw `feature_not_supported`.
class shared_library {
public:
    /// Loads the file that the environment variable names, or else `name` from the system's search path.
    /// `abi` is the number in the name of a library whose plain name comes only with its headers.
    shared_library(std::string const& name, char const* variable, std::string const& abi = {}) : variable_(variable) {
        char const* const chosen = std::getenv(variable);
        path_ = chosen != nullptr && *chosen != '\0' ? chosen : file_name(name, abi);
#if defined(_WIN32)
        constexpr win32::dword trusted_folders = 0x1000;  // These exclude the working directory.
        std::wstring const wide =
            path_ == file_name(name, abi) ? std::wstring(path_.begin(), path_.end()) : detail::system_name(path_);
        handle_ = win32::load_library(wide.c_str(), nullptr, trusted_folders);
        if (handle_ == nullptr) refuse("error " + std::to_string(win32::last_error()));
#else
        handle_ = ::dlopen(path_.c_str(), RTLD_NOW | RTLD_LOCAL);
        if (handle_ == nullptr) refuse(::dlerror());
#endif
    }

    template <class Signature>
    Signature* function(char const* name) const {
#if defined(_WIN32)
        void* const address = win32::find_function(handle_, name);
#else
        void* const address = ::dlsym(handle_, name);
#endif
        if (address == nullptr) refuse(std::string("it has no function ") + name);
        return reinterpret_cast<Signature*>(address);
    }

    [[noreturn]] void refuse(std::string const& reason) const {
        throw error(errc::feature_not_supported, "could not load library \"" + path_ + "\": " + reason)
            .with_hint("Install it, or start the program with its path in the environment variable " + variable_ + ".");
    }

private:
    static std::string file_name(std::string const& name, std::string const& abi) {
#if defined(_WIN32)
        return (abi.empty() ? "" : "lib") + name + ".dll";
#elif defined(__APPLE__)
        return "lib" + name + (abi.empty() ? "" : '.' + abi) + ".dylib";
#else
        return "lib" + name + ".so" + (abi.empty() ? "" : '.' + abi);
#endif
    }

    std::string variable_, path_;
    void* handle_ = nullptr;
};

}  // namespace phantomdb::env
