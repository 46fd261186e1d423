#include "compare/running/reduction.hpp"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "compare/running/pieces.hpp"

namespace phantomdb::compare {
namespace {

using clock = std::chrono::steady_clock;

/// Statements of a script are dropped in ever shorter runs (delta debugging: Zeller, Hildebrandt 2002, without its complements).
class reducer {
public:
    reducer(twin_databases& databases, reduced_script start, bool waits_for_each, clock::time_point deadline)
        : databases_(databases), best_(std::move(start)), waits_for_each_(waits_for_each), deadline_(deadline) {}

    reduced_script reduce() {
        // Often the tables and their rows are enough, or everything that changes something; or that and what came last.
        bool few = false;
        for (std::size_t const tail : {1, 6, 15, 30}) {
            few = few || keep_those({"create table", "insert into", "create index", "create unique index"}, tail) ||
                  keep_those({"create", "insert", "update", "delete", "alter", "drop", "truncate"}, tail);
        }
        if (!few) drop_readers();
        for (std::size_t run = best_.script.size() / 2; run > 0; run /= 2) {
            drop_runs(run);
        }
        for (std::size_t before = 0; before != best_.script.size() && in_time();) {
            before = best_.script.size();
            drop_runs(1);
        }
        for (std::size_t i = best_.script.size(); i-- > 0 && in_time();) shorten(i);
        drop_runs(1);
        return std::move(best_);
    }

private:
    bool in_time() const { return clock::now() < deadline_; }

    /// Takes `script` if it shows the difference.
    bool try_script(std::vector<statement> script) {
        if (!in_time() || script.empty()) return false;
        auto found = replay(databases_, script, waits_for_each_);
        if (!found || found->category != best_.found.category) return false;
        script.resize(found->place + 1);
        best_ = {std::move(script), std::move(*found), true};
        return true;
    }

    bool keep_those(std::initializer_list<std::string_view> beginnings, std::size_t tail) {
        std::vector<statement> script;
        for (std::size_t i = 0; i < best_.script.size(); ++i) {
            statement const& one = best_.script[i];
            bool const kept = std::ranges::any_of(
                beginnings, [&](std::string_view beginning) { return one.text.starts_with(beginning); });
            if ((kept && one.session == 0) || i + tail >= best_.script.size()) script.push_back(one);
        }
        return try_script(std::move(script));
    }

    void drop_readers() {
        std::vector<statement> script;
        for (std::size_t i = 0; i < best_.script.size(); ++i) {
            statement const& one = best_.script[i];
            if (i + 1 == best_.script.size() || !one.text.starts_with("select")) script.push_back(one);
        }
        if (script.size() < best_.script.size()) try_script(std::move(script));
    }

    void drop_runs(std::size_t length) {
        for (std::size_t end = best_.script.size(); end > 0 && in_time();) {
            std::size_t const begin = end > length ? end - length : 0;
            auto script = best_.script;
            script.erase(script.begin() + static_cast<std::ptrdiff_t>(begin),
                         script.begin() + static_cast<std::ptrdiff_t>(std::min(end, script.size())));
            try_script(std::move(script));
            end = std::min(begin, best_.script.size());
        }
    }

    /// Removes pieces of one statement's text, the longest first.
    void shorten(std::size_t place) {
        if (place >= best_.script.size()) return;
        for (std::size_t piece = 0; in_time();) {
            auto const pieces = removable_pieces(best_.script[place].text);
            if (piece >= pieces.size()) return;
            auto script = best_.script;
            std::string& text = script[place].text;
            text.replace(pieces[piece].begin, pieces[piece].length, pieces[piece].replacement);
            if (!try_script(std::move(script))) ++piece;
            else if (place >= best_.script.size()) return;
        }
    }

    twin_databases& databases_;
    reduced_script best_;
    bool waits_for_each_;
    clock::time_point deadline_;
};

}  // namespace

reduced_script reduce(twin_databases& databases, std::vector<statement> script, difference found,
                      std::chrono::seconds limit) {
    script.resize(std::min(script.size(), found.place + 1));
    reduced_script whole{script, found};
    auto const shows = [&](bool waits_for_each) {
        auto const again = replay(databases, script, waits_for_each);
        return again && again->category == found.category;
    };
    bool const waits_for_each = !shows(false);
    if (waits_for_each && !shows(true)) {
        whole.shows_again = false;
        return whole;
    }
    // A script that has lost a COMMIT can wait forever. Where the difference is a hang, slowness must not pass for it.
    if (!found.category.starts_with("hangs")) databases.set_patience(std::chrono::seconds(1));
    reduced_script made = reducer(databases, whole, waits_for_each, clock::now() + limit).reduce();
    databases.set_patience(twin_databases::default_patience);
    return made;
}

}  // namespace phantomdb::compare
