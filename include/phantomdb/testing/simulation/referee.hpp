/// @file Defines `referee`: what happened in one run of a world, and the first thing that went wrong. Private to the library.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/testing/simulation/node_surroundings.hpp>
#include <phantomdb/testing/untyped_world.hpp>

#include <algorithm>
#include <cstdio>
#include <deque>
#include <exception>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::testing {

/// Leaves a scenario or a client whose run has gone wrong. No `std::exception`, so that a program's handlers let it pass.
struct run_ended {};

/// One thread at a time.
class referee {
public:
    /// `kept_lines`: how much of the story's end is printed.
    explicit referee(std::size_t kept_lines) : kept_lines_(kept_lines) {}

    bool has_failed() const { return !reason_.empty(); }

    /// Adds a line to the story, which ends with the failure.
    void tell(std::uint64_t time_ms, std::string_view who, std::string_view what) {
        if (has_failed()) return;
        std::string const time = std::to_string(time_ms);
        std::string line(7 - std::min<std::size_t>(time.size(), 7), ' ');
        story_.push_back(std::move(line.append(time).append(" ms  ").append(who).append(" ").append(what)));
        if (story_.size() > kept_lines_) story_.pop_front(), ++dropped_lines_;
    }
    void fail(std::string reason) {
        if (!has_failed()) reason_ = std::move(reason);
    }
    /// In a handler: `who` has thrown the exception that is being handled.
    void fail_by_exception(std::string const& who) {
        if (has_failed()) return;
        try {
            throw;
        } catch (error const& e) {
            fail(who + " throws " + text_of(e));
        } catch (violation const& e) {
            fail(std::string("PhantomDB itself is at fault: ") + e.what());
        } catch (std::exception const& e) {
            fail(who + " throws: " + e.what());
        } catch (...) {
            fail("an assertion fails in " + who + ", or it throws what is no std::exception");
            foreign_ = std::current_exception();
        }
    }

    /// Throws `failure`, or prints its text and throws the test framework's exception again.
    [[noreturn]] void raise(std::uint64_t seed, std::string const& heading, std::string const& ending) const {
        std::string text = heading + ": " + reason_ + '\n';
        if (dropped_lines_ > 0) text += "  (" + std::to_string(dropped_lines_) + " earlier lines are left out)\n";
        for (std::string const& line : story_) text += line + '\n';
        text += ending;
        if (!foreign_) throw failure(seed, text);
        std::fprintf(stderr, "%s\n", text.c_str());
        std::rethrow_exception(foreign_);
    }

    static std::string text_of(error const& e) { return std::string(e.code.view()) + ": " + e.message; }

    /// Whether a correct program may be told this by a cluster.
    static bool comes_of_faults(error const& e) {
        constexpr std::string_view codes[]{"40001", "40P01", "08007", "25006", "57P03"};
        return std::ranges::count(codes, e.code.view()) > 0;
    }

private:
    std::size_t kept_lines_, dropped_lines_ = 0;
    std::deque<std::string> story_;
    std::string reason_;
    std::exception_ptr foreign_;
};

}  // namespace phantomdb::testing
