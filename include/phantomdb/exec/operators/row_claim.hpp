/// @file Defines `row_claim`: which rows a statement may change or lock when others change them at the same time.
///
/// Under READ COMMITTED a statement finds its rows in a snapshot. Some may have been changed, or have stopped matching, by the time it
/// has their locks. As in PostgreSQL it looks at these rows again, and never takes rows that match only since then:
///   1. Locking a row that has changed throws `statement_restart`, or sets a flag. The operator goes on to lock what else it finds, and changes
///      nothing more.
///   2. The statement is undone and runs again on a newer snapshot. Nobody else can change the rows that it has locked.
///   3. This time the operator takes locked rows alone.
/// A change of a table with children has an operator for each table. They do this together, and the last one begins again.
#pragma once

#include <phantomdb/exec/table/lock_batches.hpp>
#include <phantomdb/exec/table/writer.hpp>
#include <phantomdb/exec/vector/dynamic_context.hpp>
#include <phantomdb/mvcc/options.hpp>

#include <string_view>

namespace phantomdb::exec {

/// The operators that claim rows together, one after the other. Most are alone.
struct claim_group {
    query::node key;  ///< in `statement_state::claimed`
    bool is_last = true;

    /// `number` tells the changes of hierarchies in a statement apart. Their keys are negative, those of lone operators are not.
    static claim_group of_hierarchy(query::node number, bool is_last) { return {-2 * number - 2, is_last}; }
    /// Is in `claimed` while the later operators have to lock rows and change none.
    query::node outdated_key() const { return key - 1; }
};

/// For one run of an operator. `runs_once`: the statement runs the operator once, to the end of its input; of others it is not known
/// which rows they would have found, so they start again with whatever matches then.
class row_claim {
public:
    row_claim(dynamic_context& context, claim_group group, bool runs_once, mvcc::lock_mode mode,
              mvcc::lock_wait wait = mvcc::lock_wait::block)
        : shared_(context.shared),
          group_(group),
          mode_(mode),
          wait_(wait),
          runs_once_(runs_once && context.shared.claimed != nullptr),
          locked_only_(runs_once_ && context.shared.claimed->contains(group.key)),
          outdated_(runs_once_ && group.key < 0 && context.shared.claimed->contains(group.outdated_key())) {}

    /// Whether the locks of the next rows are to be taken together beforehand: exec/table/lock_batches.hpp.
    bool takes_batches() const { return !locked_only_ && takes_locks_in_batches(shared_.transaction); }

    /// Calls `change`, which locks the row under `key` before anything else, and gives its answer; false where the row is not to be taken.
    template <class Change>
    bool take(std::string_view key, Change&& change) {
        if (locked_only_ && !shared_.transaction.holds(key, mode_)) return false;
        if (!runs_once_) return change();
        if (!outdated_) {
            try {
                return change();
            } catch (mvcc::statement_restart const&) {
                outdated_ = true;
            }
        }
        shared_.transaction.lock(key, mode_, wait_);
        return false;
    }

    /// For `change`, which may set it in the place of throwing `statement_restart`, once it has the lock. Null where it has to throw.
    bool* outdated_flag() { return runs_once_ ? &outdated_ : nullptr; }
    bool is_outdated() const { return outdated_; }

    /// For `change` to call. Statements of routines move the transaction's snapshot and write rows themselves, so a lock no longer shows
    /// that the row is as this statement has read it. 27000 with `verb`, unless that is null, where a routine has changed the row.
    void require_as_read(std::string_view key, char const* verb) const {
        if (!shared_.writer.has_nested_statements()) return;
        shared_.transaction.lock_row(key, mode_, wait_);
        auto const bytes = [&](auto const& rows) {
            auto const row = rows.get(key);
            return row ? std::optional<std::string>(row->value) : std::nullopt;
        };
        if (auto const seen = shared_.view.get(key); seen && shared_.transaction.latest(key) == *seen) return;
        if (bytes(shared_.view.base()) != bytes(shared_.transaction.view().base())) throw mvcc::statement_restart();
        if (verb != nullptr) throw changed_by_routine(verb);
    }

    /// At the end of the input: begins the statement again if a row had changed.
    void finish() const {
        if (!outdated_) return;
        if (!group_.is_last) {
            shared_.claimed->insert(group_.outdated_key());
            return;
        }
        if (group_.key < 0) shared_.claimed->erase(group_.outdated_key());
        shared_.claimed->insert(group_.key);
        if (group_.key != shared_.last_operator) throw mvcc::statement_restart();
        shared_.begins_again = true;  // on a row that many change, unwinding costs as much as the statement
    }

private:
    statement_state& shared_;
    claim_group group_;
    mvcc::lock_mode mode_;
    mvcc::lock_wait wait_;
    bool runs_once_, locked_only_, outdated_;
};

}  // namespace phantomdb::exec
