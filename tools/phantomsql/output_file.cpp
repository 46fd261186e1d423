#include "output_file.hpp"

#include "platform.hpp"
#include "protected_files.hpp"
#include "words.hpp"

#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <utility>

namespace phantomsql {
namespace {

constexpr std::size_t output_block_bytes = std::size_t{1} << 16;

int open_pipes = 0;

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
        if (!name.starts_with('|') && !platform::is_special_file(name)) {
            staged_.emplace(name);
            return;
        }
        stream_ = name.starts_with('|') ? platform::open_command(name.substr(1), /*writes_to_it=*/true)
                                        : platform::open_stream(name, /*writes=*/true);
        if (stream_ == nullptr) throw std::system_error(errno, std::generic_category());
    });
    if (!failure_.empty()) throw command_error(failure_);
    if (contents && stream_ != nullptr && platform::is_terminal(fileno(stream_))) {
        release();
        throw command_error("a terminal cannot show this format; name a file for it");
    }
    if (name.starts_with('|') && open_pipes++ == 0) platform::tolerate_closed_pipes(true);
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
    if (--open_pipes == 0) platform::tolerate_closed_pipes(false);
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
