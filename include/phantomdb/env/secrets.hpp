/// @file Defines memory that stays out of swap space, and how a command that prints a secret is run.
#pragma once

#if !defined(_WIN32)
#include <sys/mman.h>
#endif

#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <new>
#include <optional>
#include <span>
#include <string>

namespace phantomdb::env {

/// Returns memory that is locked and left out of core dumps, as far as the system and its limits allow.
inline void* allocate_locked(std::size_t bytes) {
#if defined(_WIN32)
    return ::operator new(bytes);
#else
    void* const memory = ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) throw std::bad_alloc();
    ::mlock(memory, bytes);
#if defined(__linux__)
    ::madvise(memory, bytes, MADV_DONTDUMP);
#endif
    return memory;
#endif
}

inline void free_locked(void* memory, [[maybe_unused]] std::size_t bytes) noexcept {
#if defined(_WIN32)
    ::operator delete(memory);
#else
    ::munmap(memory, bytes);
#endif
}

/// Runs an operator's command in the shell, and returns the size of its output. Returns nothing if the command fails
/// or fills `output`.
inline std::optional<std::size_t> read_command_output(std::string const& command, std::span<char> output) {
    std::FILE* const pipe = ::popen(command.c_str(), "r");  // NOLINT(bugprone-command-processor)
    if (pipe == nullptr) return std::nullopt;
    bool const is_unbuffered = std::setvbuf(pipe, nullptr, _IONBF, 0) == 0;  // A buffer would keep a copy.
    std::size_t const size = std::fread(output.data(), 1, output.size(), pipe);
    return ::pclose(pipe) == 0 && is_unbuffered && size < output.size() ? std::optional(size) : std::nullopt;
}

}  // namespace phantomdb::env
