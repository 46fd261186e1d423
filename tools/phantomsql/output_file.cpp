#include "output_file.hpp"

#include "protected_files.hpp"
#include "words.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <system_error>
#include <utility>

namespace phantomsql {
namespace {

constexpr std::size_t output_block_bytes = std::size_t{1} << 16;

int open_pipes = 0;

/// Devices, pipes and the names of open descriptors cannot be replaced by another file.
bool needs_direct_writes(std::string const& name) {
    struct stat status{};
    return name == "/dev/stdout" || name == "/dev/stderr" || name.starts_with("/dev/fd/") ||
           name.starts_with("/proc/") || (::stat(name.c_str(), &status) == 0 && !S_ISREG(status.st_mode));
}

std::FILE* open_stream(std::string const& name) {
    // NOLINTNEXTLINE(bugprone-command-processor): The user has typed this command line for the system's shell.
    if (name.starts_with('|')) return popen(name.c_str() + 1, "we");
    // The standard output may be a socket, which cannot be opened by name.
    if (name == "/dev/stdout") return fdopen(::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0), "w");
    return std::fopen(name.c_str(), "wbe");
}

}  // namespace

template <class Work>
void output_file::record_failure_of(Work const& work) {
    if (!failure_.empty()) return;
    try {
        work();
    } catch (std::system_error const& failure) {
        if (failure.code() != std::errc::broken_pipe || !name_.starts_with('|'))
            failure_ = "cannot write '" + name_ + "': " + failure.code().message();
    } catch (command_error const& failure) {
        failure_ = "cannot write '" + name_ + "': " + failure.what();
    }
}

output_file::output_file(std::string const& name, std::optional<binary_format> contents)
    : name_(name), compressor_(make_compressor(compression_of_file(name))), is_plain_text_(!compressor_ && !contents) {
    require_fitting_name(name, contents);
    std::fflush(stdout);
    record_failure_of([&] {
        if (!name.starts_with('|') && !needs_direct_writes(name)) {
            staged_.emplace(name);
            return;
        }
        stream_ = open_stream(name);
        if (stream_ == nullptr) throw std::system_error(errno, std::generic_category());
    });
    if (!failure_.empty()) throw command_error(failure_);
    if (contents && stream_ != nullptr && isatty(fileno(stream_)) != 0) {
        release();
        throw command_error("a terminal cannot show this format; name a file for it");
    }
    // This is a handler, because other programs would inherit SIG_IGN.
    if (name.starts_with('|') && open_pipes++ == 0) std::signal(SIGPIPE, [](int) {});
}

output_file::~output_file() {
    if (stream_ != nullptr && is_plain_text_) drain(false);
    release();
}

void output_file::write(std::string_view bytes) {
    size_ += bytes.size();
    pending_ += bytes;
    if (pending_.size() >= output_block_bytes) drain(false);
}

void output_file::drain(bool is_last) {
    record_failure_of([&] {
        int const descriptor = staged_ ? staged_->descriptor() : fileno(stream_);
        auto const write_bytes = [descriptor](std::string_view bytes) { write_all(descriptor, bytes); };
        if (compressor_) compressor_->add(pending_, is_last, write_bytes);
        else write_bytes(pending_);
    });
    pending_.clear();
}

void output_file::publish() {
    if (!staged_ || staged_->is_published() || !failure_.empty()) return;
    try {
        // The file may have become an input since it was opened.
        require_replaceable(name_);
    } catch (command_error const& refusal) {
        failure_ = refusal.what();
    }
    record_failure_of([&] {
        staged_->publish();
        record_output(name_);
    });
}

void output_file::checkpoint() {
    if (size_ == checkpoint_size_) return;
    drain(false);
    if (is_plain_text_) publish();
    if (failure_.empty()) checkpoint_size_ = size_;
    else roll_back();
}

bool output_file::roll_back() {
    if (size_ == checkpoint_size_) return true;
    if (!staged_ || !is_plain_text_) return false;
    pending_.clear();
    size_ = checkpoint_size_;
    auto const end = static_cast<off_t>(size_);
    record_failure_of([&] {
        if (::lseek(staged_->descriptor(), end, SEEK_SET) != end)
            throw std::system_error(errno, std::generic_category());
    });
    return ::ftruncate(staged_->descriptor(), end) == 0;
}

void output_file::check() const {
    if (!failure_.empty()) throw report{"ERROR", "58030", failure_, {}, {}, {}};
}

bool output_file::release() {
    staged_.reset();
    std::FILE* const stream = std::exchange(stream_, nullptr);
    if (stream == nullptr) return true;
    if (!name_.starts_with('|')) return std::fclose(stream) == 0;
    int const status = pclose(stream);
    if (--open_pipes == 0) std::signal(SIGPIPE, SIG_DFL);
    return status == 0;
}

void output_file::close() {
    drain(true);
    publish();
    bool const has_succeeded = release();
    if (!failure_.empty()) throw command_error(failure_);
    if (!has_succeeded)
        throw command_error(name_.starts_with('|') ? "'" + name_.substr(1) + "' failed"
                                                   : "cannot write '" + name_ + "'");
}

}  // namespace phantomsql
