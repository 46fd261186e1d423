/// @file Defines `untyped_work`, what of a transaction does not depend on the schema of a program; see database/unit_of_work.hpp.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/exec/typed/row_insertion.hpp>
#include <phantomdb/exec/typed/stored_reader.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/query/text_uses.hpp>
#include <phantomdb/value/datum.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

namespace phantomdb {

class data_directory;
struct database_place;
class remote_work;
class transaction_companion;

struct table_shape;  // schema/table.hpp

/// Takes a stored row, with the layout it was found by; both are borrowed during the call.
using stored_row_sink = function_ref<void(schema::table_layout const& layout, std::string_view row)>;
/// Takes what a statement sees.
using statement_sink = function_ref<void(exec::statement_view const&, exec::call_context const&)>;

/// The writes of whole objects that are one statement. All of them are of one kind.
class object_changes {
public:
    virtual void insert(array_view<nullable_datum> row) = 0;
    /// The same for a table with a generated member (by ordinal): 0 or a nil uuid there asks for the default.
    /// Returns the member's value.
    virtual datum insert_generated(array_view<nullable_datum> row, std::size_t generated) = 0;
    /// By the primary key. False where there is no such row.
    virtual bool update(array_view<nullable_datum> row) = 0;
    virtual bool erase(array_view<nullable_datum> key) = 0;
    /// Updates `members` (by ordinal; empty: all) of the row with this primary key, or inserts the row. Returns the value of
    /// the generated member, if there is one. If another transaction has inserted the row meanwhile, the statement starts
    /// again, or fails with `serialization_failure` above READ COMMITTED.
    virtual datum save(array_view<nullable_datum> row, array_view<std::int16_t> members) = 0;

    enum class kind : std::uint8_t { insert, update, erase };
    /// Fires the statement triggers of this kind if no row has done so. `members`: those that an update sets; empty: all.
    virtual void fire_statement_triggers(kind of, array_view<std::int16_t> members = {}) = 0;

protected:
    ~object_changes() = default;
};

/// One transaction, as `unit_of_work` describes it. Rows are cells, one a member of the table's struct; keys are the cells of
/// the primary key, in its order. Tables must be among those the database was opened with.
class untyped_work {
public:
    struct engine;  // database/work_engine.hpp

    explicit untyped_work(std::unique_ptr<engine> begun) noexcept;
    explicit untyped_work(remote_work* owned) noexcept;
    untyped_work(untyped_work&&) noexcept;
    untyped_work& operator=(untyped_work&&) noexcept;
    ~untyped_work();

    /// Changes of one table that are one statement.
    class changes final : public object_changes {
    public:
        void insert(array_view<nullable_datum> row) override;
        datum insert_generated(array_view<nullable_datum> row, std::size_t generated) override;
        bool update(array_view<nullable_datum> row) override;
        bool erase(array_view<nullable_datum> key) override;
        datum save(array_view<nullable_datum> row, array_view<std::int16_t> members) override;
        void fire_statement_triggers(kind of, array_view<std::int16_t> members = {}) override;

        // By row key, as a statement finds rows. Both give a stored row, borrowed until the next call, and nothing where this
        // statement has changed the row before, or it is gone.

        /// Gives members (by ordinal) new values. The row is as it is now.
        std::optional<std::string_view> assign(std::string_view row_key, array_view<std::int16_t> members,
                                               array_view<nullable_datum> values);
        /// Removes a row, and gives what it was.
        std::optional<std::string_view> erase_row(std::string_view row_key);
        /// Inserts a row, or updates the one that it conflicts with. Returns nothing if it did neither.
        std::optional<std::string_view> insert_row(exec::row_insertion const& how, array_view<nullable_datum> values);
        /// Returns false if the row is skipped because another transaction has locked it.
        bool lock_row(std::string_view row_key, query::lock_strength strength, query::lock_wait wait);

    private:
        friend untyped_work;
        struct statement;
        explicit changes(statement& running) : statement_(running) {}
        statement& statement_;
    };

    /// Has `make` change rows of `table`: all of it happens, or nothing. Calls it again where a row changed while its lock was
    /// waited for.
    void change(table_shape const& table, function_ref<void(changes&)> make);
    /// The same for whole objects, which also works on a server. Only the results of the last call of `make` count.
    void change_objects(table_shape const& table, function_ref<void(object_changes&)> make);

    /// Calls `use` with the row that has this primary key, where there is one.
    void find(table_shape const& table, array_view<nullable_datum> key, stored_row_sink use);

    /// Calls `use` with what a statement now sees, after putting the layouts of `tables` into `layouts`. Throws
    /// `feature_not_supported` if a collation matters to one of the query's `uses` of text.
    void read(array_view<table_shape const*> tables, std::span<schema::table_layout const*> layouts, statement_sink use,
              array_view<query::text_uses> uses = {});

    /// Once the transaction has ended or was moved from, `rollback` does nothing and the calls that read, write or commit throw
    /// `no_active_sql_transaction`.
    void commit();
    void rollback();
    bool is_active() const;
    /// Commits unless `work` has ended the transaction. A conflict after a commit by `work` becomes error 2D000.
    void run_and_commit(function_ref<void()> work);

    /// A savepoint is known by a number that no other one in the process has.
    std::uint64_t savepoint();
    void rollback_to(std::uint64_t savepoint);
    void release(std::uint64_t savepoint);

    // ---- for statements in SQL within the transaction (sql/connection.hpp) ----

    std::shared_ptr<data_directory> const& directory() const;
    database_place const& place() const;
    /// Calls `work` while the companion is attached to this transaction. Typed calls are refused meanwhile.
    void with_companion(function_ref<void()> work);
    /// Who runs its SQL and has to end it; null as long as there was none.
    std::shared_ptr<transaction_companion>& companion();

    /// For sagas, which keep their records in the same transaction (instance/sagas/).
    engine& parts() const;
    /// Returns null unless the transaction runs on a server.
    remote_work* remote() const { return remote_; }

private:
    bool has_committed_ = false;
    std::unique_ptr<engine> engine_;
    remote_work* remote_ = nullptr;  // It is owned. Each program would have to instantiate a std::unique_ptr of it.
};

}  // namespace phantomdb
