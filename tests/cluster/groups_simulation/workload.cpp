// Chooses the statements of simulated transactions.
#include "cluster/groups_simulation/workload.hpp"

namespace phantomdb::test::groups {

namespace {

class random_statements {
public:
    random_statements(world& context, session& client) : world_(context), client_(client) {}

    bool run() {
        bool const prefers_short = world_.plan.prefers_short_paths;
        std::uint64_t const kind = world_.random.below(100);
        if (kind < (prefers_short ? 35 : 15)) return autocommit_write(), true;
        if (kind < (prefers_short ? 45 : 35)) return report(), true;
        if (kind >= 92 && world_.plan.has_ddl) return schema_change(), true;
        for (std::uint64_t steps = 1 + world_.random.below(3); steps > 0; --steps) {
            if (world_.random.chance(1, 12)) client_.run_and_undo([&] { step(); });
            else step();
            think();
        }
        return !world_.random.chance(1, 20);
    }

private:
    unsigned any_row() { return static_cast<unsigned>(world_.random.below(world_.plan.rows)); }
    row_key any_account() { return {world_.random.chance(1, 8) ? table::reserves : table::accounts, any_row()}; }
    row_key any_item() { return {table::items, any_row()}; }
    row_key any_lockable() { return world_.random.chance(1, 2) ? any_account() : any_item(); }
    short_path any_path() {
        return world_.random.chance(world_.plan.prefers_short_paths ? 15 : 8, 16) ? short_path::one_group
                                                                                  : short_path::none;
    }

    void think() {
        if (world_.random.chance(world_.plan.slow_percent, 100))
            return world_.clock.sleep(world_.random.below(world_.pick<std::uint64_t>({400, 2500})));
        world_.clock.sleep(world_.random.below(1 + world_.pick<std::uint64_t>({0, 0, 3, 10, 60})));
    }

    void step() {
        switch (world_.random.below(10)) {
            case 0:
            case 1: return transfer();
            case 2: return update(any_account(), 0, any_path());
            case 3: return change_item(any_path());
            case 4:
            case 5: return read_then_write();
            case 6:
            case 9: return lock_then_write();
            case 7: return transfer_at_once(any_path());
            default: return query();
        }
    }

    void query() {
        table const of = world_.pick({table::accounts, table::accounts, table::items, table::items, table::index});
        row_key const key{world_.random.chance(1, 10) ? table::reserves : of, any_row()};
        if (world_.random.chance(1, 2)) return client_.read(key.of, any_path(), [&] { client_.get(key); });
        unsigned const first = world_.random.chance(1, 2) ? 0 : key.row;
        unsigned const end = world_.random.chance(1, 2) ? world_.plan.rows : key.row + 1;
        bool const is_backward = world_.random.chance(1, 2);
        client_.read(key.of, any_path(), [&] { client_.scan(key.of, first, end, is_backward); });
    }

    void report() {
        for (std::uint64_t queries = 1 + world_.random.below(3); queries > 0; --queries) {
            query();
            think();
        }
    }

    void update(row_key key, std::int64_t amount, short_path path) {
        client_.write({key.of}, path, [&] { client_.put(key, client_.lock_row(key)->balance + amount); });
    }

    /// The accounts come in any order, so transfers deadlock.
    void transfer() {
        auto const amount = static_cast<std::int64_t>(1 + world_.random.below(9));
        row_key const from = any_account();
        update(from, -amount, any_path());
        think();
        row_key const to = any_account();
        update(to, amount, any_path());
    }

    void transfer_at_once(short_path path) {
        row_key const from = any_account();
        row_key const to = any_account();
        bool const locks_ahead = world_.random.chance(1, 2);
        client_.write({from.of, to.of}, path, [&] {
            if (locks_ahead) {
                client_.get(from);
                client_.lock_ahead({from, to});
            }
            client_.put(from, client_.lock_row(from)->balance - 1);
            client_.put(to, client_.lock_row(to)->balance + 1);
        });
    }

    /// Inserts an item, or gives an existing one another key.
    void change_item(short_path path) {
        row_key const key = any_item();
        row_key const other = any_item();
        bool const inserts = world_.plan.levels == level_mix::read_committed && world_.random.chance(1, 2);
        client_.write({table::items}, path, [&] {
            if (inserts) {
                if (!client_.lock_key(key).is_present()) client_.put(key, 0);
            } else if (client_.lock_row(key)->is_present() && other != key) {
                client_.lock_row(other);
                client_.erase(key);
                client_.put(other, 0);
            } else {
                client_.put(key, 0);
            }
        });
    }

    void any_write() {
        if (world_.random.chance(1, 2)) return change_item(any_path());
        row_key const key{table::reserves, any_row()};
        row_key const account = world_.random.chance(1, 4) ? key : any_account();
        update(account, 0, any_path());
    }

    /// Two of these make write skew, unless SERIALIZABLE refuses one.
    void read_then_write() {
        query();
        think();
        any_write();
    }

    /// A foreign key's check does this. The locked row's group may get no write.
    void lock_then_write() {
        row_key const key = any_lockable();
        auto const mode = world_.pick({mvcc::lock_mode::key_share, mvcc::lock_mode::update});
        auto const wait = world_.random.chance(1, 6) ? mvcc::lock_wait::skip : mvcc::lock_wait::block;
        client_.write({key.of}, any_path(), [&] { client_.lock_row(key, mode, wait); });
        think();
        if (!world_.random.chance(1, 6)) any_write();
    }

    void update_by_index() {
        row_key const key{table::accounts, any_row()};
        client_.write({key.of}, short_path::attempt, [&] {
            row_value const entry = client_.get({table::index, key.row});
            if (client_.get(key).version != entry.version && !world_.has_lost_commits) {
                world_.count(event::torn_lookup);
                throw error(errc::data_corrupted, "index entry without a row");
            }
            client_.put(key, client_.lock_row(key)->balance);
        });
    }

    void autocommit_write() {
        switch (world_.random.below(5)) {
            case 0: return transfer_at_once(short_path::attempt);
            case 1: return update(any_account(), 0, short_path::attempt);
            case 2: return update_by_index();
            default: return change_item(short_path::attempt);
        }
    }

    void schema_change() {
        if (world_.random.chance(1, 4)) step();
        table const of = world_.pick({table::accounts, table::items, table::items, table::reserves});
        client_.define(of, of == table::items && world_.random.chance(1, 2));
        think();
    }

    world& world_;
    session& client_;
};

}  // namespace

bool run_random_statements(world& context, session& client) { return random_statements(context, client).run(); }

void look_at_row(world& context, session& client, row_key key) {
    client.read(key.of, context.pick({short_path::none, short_path::one_group}), [&] { client.get(key); });
}

void overwrite_row(session& client, row_key key) {
    if (key.of == table::index) key.of = table::accounts;
    client.write({key.of}, short_path::attempt, [&] { client.put(key, client.lock_row(key)->balance); });
}

void touch_all_rows(world& context, session& client) {
    for (table const of : {table::accounts, table::index, table::items, table::reserves})
        client.read(of, short_path::none, [&] { client.scan(of, 0, context.plan.rows, false); });
    client.write({table::accounts}, short_path::none, [&] {
        for (row_key key{table::accounts, 0}; key.row < context.plan.rows; ++key.row)
            client.put(key, client.lock_row(key)->balance);
    });
}

}  // namespace phantomdb::test::groups
