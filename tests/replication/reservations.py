"""What docs/guides/reservable-columns.md promises of one database. PHANTOMDB_RESERVATION_ROUNDS=100 makes a long run of the tests by chance."""

import concurrent.futures
import contextlib
import os
import random
import subprocess
import time

from ledger import Ledger
from stage import PHANTOMD, Client, Stage, crash, kill, main, psql

ROUNDS = int(os.environ.get("PHANTOMDB_RESERVATION_ROUNDS", "2"))
ITEMS = """create table items (id int primary key, name text, stock int not null check (stock between 0 and 20));
           alter table items alter stock set (reservable = on); insert into items values (1, 'lamp', 10), (2, 'desk', 10), (3, 'sofa', 10);"""
STOCK = "select stock from items where id = 1"
LISTED = "select attrelid::regclass, attname, attoptions from pg_attribute where attoptions is not null"
WAITS, TOO_FEW, CONFLICT = ["55P03"], ["23514"], ["40001"]


def add(amount, row=1):
    return f"update items set stock = stock + {amount} where id = {row}"


class Reservations(Stage):
    def clients(self, count, tables=ITEMS):
        """They do not wait for locks."""
        self.server = self.start("server", "--set", "max_prepared_transactions=2")
        self.sql(self.server, tables)
        clients = [self.enterContext(Client(self.server)) for _ in range(count)]
        for client in clients:
            client("set lock_timeout = 20")
        return clients

    def says(self, client, text, wanted=()):
        self.assertEqual(client(text), list(wanted), text)

    def wait_for_waiter(self, client):
        while client("select count(*) from pg_locks where not granted") != ["1"]:
            time.sleep(0.005)

    def test_they_do_not_wait_and_the_worst_case_counts(self):
        a, b, c = self.clients(3)
        self.says(a, f"begin; {add(-6)}; {STOCK}", ["4"])
        self.says(b, f"begin; {add(-3)}; {STOCK}", ["7"])
        self.says(c, add(-2), TOO_FEW)
        self.assertIn("open transactions have reserved", psql(self.server, add(-2)).stderr)
        self.says(c, add(11), TOO_FEW)
        self.says(c, f"{add(10)}; {STOCK}", ["20"])
        self.says(a, f"{STOCK}; rollback", ["14"])
        self.says(c, f"{add(-17)}; {add(-1)}", TOO_FEW)
        self.says(a, f"begin; {add(5)}")
        self.says(c, add(-1), TOO_FEW)
        self.says(a, f"{add(-5)}; set transaction read only")
        self.says(b, f"commit; {STOCK}", ["0"])
        self.says(a, f"{STOCK}; commit; {STOCK}", ["0", "0"])

    def test_savepoints_failures_and_lost_clients_give_back(self):
        a, b = self.clients(2)

        def is_left(amount):
            self.says(b, f"begin; {add(-amount)}; {add(-1)}; rollback", TOO_FEW)
            self.says(b, f"begin; {add(-amount)}; rollback")

        self.says(a, f"begin; {add(-1)}; savepoint one; {add(-2)}; savepoint two; {add(-3)}; release two; savepoint three; {add(6)}")
        is_left(4)  # it can still go back to the last savepoint
        self.says(a, f"rollback to one; {STOCK}", ["9"])
        is_left(9)
        self.says(a, f"{add(-4)}; select 1 / 0", ["22012"])
        is_left(9)
        self.says(a, f"rollback to one; do $$ begin {add(-5)}; raise 'no'; exception when raise_exception then {add(-1)}; end $$")
        is_left(8)
        self.says(a, f"commit; begin; {add(-8)}; select 1 / 0", ["22012"])
        is_left(8)
        self.says(a, f"rollback; begin; {add(-8)}")
        a.process.kill()
        self.says(b, "set lock_timeout = 0; select stock from items where id = 1 for update", ["8"])
        is_left(8)

    def test_which_statements_reserve_and_which_wait(self):
        a, b = self.clients(2, f"""{ITEMS} create table lines (item int references items, n int); create view shown as select * from items;
            create function take(n int) returns void language sql as $$ update items set stock = stock - n where id = 1 $$;""")
        self.says(a, f"begin; {add(-1)}")
        for statement in ["update items set stock = 1 + stock - 2::int8 - 1.0 where name = 'lamp'", "update shown set stock = stock - 2 where id = 1",
                          "insert into lines values (1, 2); update items set stock = stock - n from lines where id = item", "do $$ begin perform take(2); end $$",
                          "prepare p (int) as update items set stock = stock - $1; execute p (2)",
                          "with sold as (update items set stock = stock - 2 returning id) insert into lines select id from sold"]:
            self.says(b, f"begin; {statement}; {STOCK}; rollback", ["8"])
        self.assertIn("Reserve on items", b(f"explain {add(1)}")[0])
        for statement in ["update items set stock = 5", "update items set name = 'x'", "update items set stock = stock - 1, name = name",
                          "update items set stock = stock * 1", "update items set stock = 20 - stock", "update items set stock = stock + stock",
                          "update items set stock = stock - 1 where stock > 0", "update items set stock = stock - 1 returning stock",
                          "update items set stock = stock - 1 returning items", "delete from items", "select from items for update",
                          "select from items for share", "insert into items values (1, '', 1) on conflict (id) do update set stock = items.stock + 1",
                          "truncate items cascade", "alter table items alter stock reset (reservable)", "alter table items add check (stock > 9)"]:
            self.says(b, statement, WAITS)
        self.says(a, "rollback; begin; select 1 from items where id = 1 for share", ["1"])
        self.says(b, add(-1), WAITS)

    def test_a_guard_inside_a_function_holds(self):
        a, b = self.clients(2, f"""{ITEMS} create function left_over() returns int stable language sql as $$ {STOCK} $$;
            create function one() returns int immutable language sql as $$ select 1 $$""")
        self.says(a, f"begin; {add('one()')}")
        self.says(b, add("one()"))
        self.says(b, f"{add(-1)} and left_over() > 0", WAITS)

    def test_own_reservations_follow_the_commits_of_others_also_after_a_rollback(self):
        a, b = self.clients(2)
        self.says(a, f"begin; {add(-1)}; savepoint s; {STOCK}", ["9"])
        for seen in ("10", "11"):
            self.says(b, add(1))
            self.says(a, f"{STOCK}; {STOCK}", [seen, seen])
        self.says(a, f"rollback to s; {STOCK}", ["11"])

    def test_a_change_that_was_waited_for_is_seen(self):
        a, b, c = self.clients(3)
        b("set lock_timeout = 0")
        for first, second, wanted in [(add(-3), "update items set stock = stock * 2 where id = 1", ["14"]),
                                      ("update items set stock = 2 where id = 1", add(-3), ["23514", "2"]),
                                      ("update items set name = 'lantern' where id = 1", "update items set stock = stock + 1 where name = 'lamp'", ["2"]),
                                      ("update items set name = 'light' where id = 1", add(1), ["3"]),
                                      ("delete from items where id = 1", add(1), [])]:
            self.says(a, f"begin; {first}")
            b.send(f"{second}; {STOCK}")
            self.wait_for_waiter(c)
            self.says(a, "commit")
            self.assertEqual(b.receive(), wanted, second)

    def test_a_transaction_goes_on_to_change_its_reserved_row(self):
        a, b = self.clients(2, f"{ITEMS} alter table items set (keep_changes = '1 day')")
        self.says(a, f"begin; {add(-1)}; savepoint s; update items set stock = 0 where id = 1; rollback to s")
        self.says(b, f"begin; {add(-2)}")
        self.says(a, "update items set name = 'x' where id = 1; rollback to s", WAITS)
        self.says(b, "commit")
        self.says(a, f"update items set stock = stock * 2 where id = 1; {add(-3)}; commit; {STOCK}", ["11"])
        self.says(a, "select old_row ->> 'stock', new_row ->> 'stock' from phantom.changes('items')", ["10|8", "8|7", "7|14", "14|11"])
        self.says(a, f"begin; {add(-1)}")
        self.says(b, add(-1))
        self.says(a, f"alter table items alter stock type numeric(5, 1); {add(0.5)}; commit; {STOCK}", ["9.5"])
        self.says(a, f"begin; {add(-1)}; {add(-1, 2)}; delete from items where id = 1; update items set id = 4 where id = 2; commit")
        self.says(a, "select id, stock from items order by 1", ["3|10.0", "4|9.0"])
        self.says(a, f"begin; {add(-1, 3)}; truncate items; commit; table items; select * from phantomdb_check()")

    def test_higher_levels_conflict_only_over_what_they_have_read(self):
        a, b = self.clients(2, f"{ITEMS} create function left_over() returns int stable language plpgsql as $$ begin return ({STOCK}); end $$")
        serializable, repeatable = "begin isolation level serializable", "begin isolation level repeatable read"
        for begin, reading, other, wanted in [
            (repeatable, STOCK, add(-1), []),
            (repeatable, "select 1", "update items set name = 'x' where id = 1", CONFLICT),
            (serializable, "select name from items", add(-1), []),
            (serializable, "select count(*) from items", "insert into items values (4, 'bed', 0)", CONFLICT),
            (serializable, "select name from items where id = 2", f"begin; {add(1, 2)}; update items set name = 'y' where id = 2; commit", CONFLICT),
            (serializable, STOCK, add(-1), CONFLICT),
            (serializable, "select * from items", add(-1), CONFLICT),
            (serializable, "select i from items i", add(-1), CONFLICT),
            (serializable, "select name from items order by stock limit 1", add(-1), CONFLICT),
            (serializable, "select left_over() from items", add(-1), CONFLICT),
        ]:
            b("update items set stock = 10")
            a(f"{begin}; {reading}")
            self.says(b, other)
            self.assertEqual(a(f"{add(-2)}; commit"), wanted, reading)
            self.says(b, "select stock < 9 from items where id = 1", ["f" if wanted else "t"])
        self.says(a, f"{repeatable}; {add(-1)}")
        self.says(b, add(-1))
        self.says(a, "update items set stock = stock * 2 where id = 1; rollback", CONFLICT)

    def test_ranges_of_types_and_conditions_over_several_columns(self):
        a, b = self.clients(2, """create domain money_left as numeric check (value >= 0);
            create table t (id int primary key, gone text, small int2 not null, cash money_left not null, held int8 not null, total numeric(4, 1) not null,
                            is_open bool, check (is_open or 2 * held <= total));
            insert into t values (1, 'x', 32000, 1.5, 0, 10, false); alter table t drop gone, add later int not null default 7;
            alter table t alter small set (reservable), alter cash set (reservable), alter held set (reservable), alter total set (reservable),
                alter later set (reservable)""")
        self.says(a, "begin; update t set small = small + 700, cash = cash - 1.25, held = held + 3, later = later + 1")
        for change, wanted in [("small = small + 68", ["22003"]), ("total = total + 990", ["22003"]), ("cash = cash - 0.251", TOO_FEW),
                               ("total = total - 4.1", TOO_FEW), ("held = held + 3", TOO_FEW), ("cash = cash + null", WAITS), ("cash = cash + 'NaN'", WAITS),
                               ("cash = cash + 1e40", WAITS), ("small = small + 67, cash = cash - 0.249, total = total - 4", [])]:
            self.says(b, f"update t set {change}", wanted)
        self.says(a, "commit; table t", ["1|32767|0.001|3|6.0|f|8"])
        self.says(a, "update t set cash = cash + 1e40; update t set cash = cash - 1e40; select cash from t", ["0.001"])
        self.says(a, "update t set small = small + null", ["23502"])
        self.says(a, "alter domain money_left add check (value <> 5)", ["0A000"])

    def test_definitions(self):
        [a] = self.clients(1, f"""{ITEMS} create function nothing() returns trigger language plpgsql as $$ begin return new; end $$;
            create function is_fine(n int) returns bool language plpgsql as $$ begin return true; end $$; create role clerk login;
            create table other (id int primary key, loose int, f float8 not null)""")
        for statement in [*(f"alter table other alter {name} set (reservable)" for name in ("id", "loose", "f")),
                          "create index on items (stock)", "create index on items (name) where stock > 0", "create index on items ((stock + 1))",
                          "alter table items add foreign key (stock) references other not valid", "alter table items alter stock drop not null",
                          "alter table items add twice int generated always as (stock * 2) stored",
                          "alter table items alter stock type float8", "create trigger t after update on items execute function nothing()",
                          *(f"alter table items add check ({rule})" for rule in (
                              "stock <> 5", "stock % 2 = 0", "stock < 3 or stock > 5", "stock * stock > 1", "is_fine(stock)", "not stock = 5"))]:
            self.says(a, statement, ["0A000"])
        self.says(a, "alter table items alter stock set (reservable = perhaps)", ["42601"])
        self.refused(self.server, "alter table items alter stock reset (reservable)", "42501", user="clerk")
        self.refused(self.server, add(1), "42501", user="clerk")
        self.says(a, """create trigger t before insert or update of name on items for each row execute function nothing(); create index on items (name);
            alter table items add check (is_fine(id)); create table child () inherits (items); create table twin (like items including all);
            alter table items rename stock to units; alter table items rename to goods; create database restored; create database loaded""")
        self.says(a, "insert into child values (9, '', 1); update goods set units = units - 1; select sum(units) from goods", ["27"])
        a.process.kill()
        for database, program in ("restored", ["pg_dump"]), ("loaded", [PHANTOMD.with_name("phantomsql"), "--dump"]):
            dump = subprocess.check_output([*program, f"postgresql://postgres@127.0.0.1:{self.server.port}/postgres"], text=True)
            self.sql(self.server, dump, database=database)
        crash(self.server)
        self.sql(self.server, "create database copied template restored")
        for database in "postgres", "restored", "loaded", "copied":
            self.assertEqual(self.sql(self.server, LISTED, database=database), ["goods|units|{reservable=on}"])
        self.assertEqual(self.sql(self.server, f"alter table goods alter units set (reservable = off); create index on goods (units); {LISTED}"), [])
        self.assertEqual(self.sql(self.server, f"alter table goods drop units; {LISTED}", database="copied"), [])

    def test_the_primary_key_may_come_later_as_it_does_in_a_dump(self):
        a, b = self.clients(2, ITEMS.replace(" primary key", ""))
        self.says(a, f"begin; {add(-1)}")
        self.says(b, add(-2))
        self.says(a, f"alter table items add primary key (id); commit; {STOCK}", ["7"])

    def test_a_prepared_transaction_has_the_row_for_itself(self):
        a, b = self.clients(2)
        self.says(b, f"begin; {add(-2)}")
        self.says(a, f"begin; {add(-1)}; prepare transaction 'p'", WAITS)
        self.says(a, f"begin isolation level serializable; {add(-1)}")
        self.says(b, "commit")
        self.says(a, "prepare transaction 'p'")
        crash(self.server)
        self.refused(self.server, f"set lock_timeout = 20; {add(-1)}", "55P03")
        self.assertEqual(self.sql(self.server, f"commit prepared 'p'; {add(-1)}; {STOCK}"), ["6"])

    def test_sagas_reserve_and_their_undo_adds_back(self):
        [a] = self.clients(1, f"""{ITEMS} select phantom.define_saga('order', jsonb_build_array(
            phantom.saga_step('take', '{add(-2)}', '{add(2)}'), phantom.saga_step('pay', $$ select 1 / ($1 ->> 'cash')::int $$)))""")
        self.says(a, f"begin; {add(-1)}")
        self.assertEqual(self.sql(self.server, f"""select phantom.start_saga('order', jsonb_build_object('cash', n), n::text) from generate_series(0, 1) n;
            select phantom.wait_saga('order', '0'), phantom.wait_saga('order', '1'); {STOCK}""")[2:], ["undone|done", "8"])

    # ---- by chance ----

    def prepare_market(self, server):
        self.ledger = Ledger()
        self.sql(server, f"{ITEMS} alter table items set (keep_changes = '1 day'); create table journal (deal int8, item int, amount int)")

    def trade(self, server, seed, deals):
        """Each change of the stock has its line in the journal. Each deal also has one line for item 0."""
        chance = random.Random(seed)

        def step(deal):
            row, amount = chance.choice((1, 1, 2, 3)), chance.randint(-6, 6)
            line = f"insert into journal values ({deal}, {row}, {amount})"
            return chance.choice([f"{add(amount, row)}; {line}"] * 12 + [
                f"update items set stock = stock + {amount}, name = '{deal}' where id = {row}; {line}", "savepoint s", "savepoint s", "rollback to s"])

        with Client(server) as client, contextlib.suppress(ConnectionError):
            for deal in (chance.getrandbits(60) for _ in range(deals)):
                level = chance.choice(["read committed", "read committed", "repeatable read", "serializable"])
                client(f"begin isolation level {level}; insert into journal values ({deal}, 0, 0); savepoint s")
                for _ in range(chance.randint(1, 4)):
                    if failures := client(step(deal)):
                        self.assertIn(failures[0], ["23514", "40001", "40P01"], seed)
                        client("rollback to s")
                if level != "serializable":  # what it sees of itself and of others fits
                    self.assertEqual(client("select from items where stock <> 10 + (select coalesce(sum(amount), 0) from journal where item = id)"), [], seed)
                if chance.random() < 0.2:
                    client("rollback")
                elif failures := self.ledger.commit(client, deal):
                    self.assertIn(failures[0], CONFLICT if level == "serializable" else [], seed)

    def trade_during(self, server, trouble, deals):
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            traders = [pool.submit(self.trade, server, random.getrandbits(32), deals) for _ in range(6)]
            trouble(traders)
            for trader in traders:
                trader.result()

    def kill_soon(self, server):
        def trouble(traders):
            enough = int(self.sql(server, "select count(*) from journal")[0]) + random.randint(60, 120)
            while int(self.sql(server, "select count(*) from journal")[0]) < enough and not any(one.done() for one in traders):
                time.sleep(0.02)
            kill(server)

        return trouble

    def audit(self, server):
        self.assertGreater(self.ledger.commits, 0)
        self.ledger.check(lambda: self.sql(server, "select deal from journal where item = 0"))
        self.assertEqual(self.sql(server, "select stock - 10 from items order by id"),
                         self.sql(server, "select coalesce(sum(amount), 0) from items left join journal on item = id group by id order by id"))
        self.assertEqual(self.sql(server, """select * from (
            select old_row, new_row, lag(new_row) over (partition by new_row -> 'id' order by position) as last from phantom.changes('items')) c
            where old_row <> last or (new_row ->> 'stock')::int not between 0 and 20; select * from phantomdb_check()"""), [])

    def test_stock_and_journal_agree_whatever_is_killed(self):
        server = self.start("server", "--set", "fsync=on")
        self.prepare_market(server)
        for _ in range(ROUNDS):
            self.trade_during(server, self.kill_soon(server), 10_000)
            crash(server)
            self.audit(server)

    def test_a_commit_that_found_no_room_is_in_no_later_one(self):
        library, flag = PHANTOMD.parent / "tests" / "libstalling_disk.so", self.folder / "tight"
        if not library.exists() or b"san.so" in library.read_bytes():
            self.skipTest("stalling_disk is not built, or is built with a sanitizer, which lets nothing be loaded before it")
        server = self.start("server", "--set", "fsync=on")
        server.command = ["env", f"LD_PRELOAD={library}", f"PHANTOMDB_TIGHT_DISK={flag}", *server.command]
        crash(server)
        self.sql(server, ITEMS.replace("between 0 and 20", "> 0"))
        flag.touch()
        script = "\\set ON_ERROR_STOP 0\n" + f"do $$ begin {add(1)}; perform pg_sleep(random() / 50); end $$;\n" * 15 * ROUNDS
        with concurrent.futures.ThreadPoolExecutor(10) as pool:
            refused = sum(done.stderr.count("ERROR:  53100") for done in pool.map(psql, [server] * 10, [script] * 10))
        flag.unlink()
        self.assertGreater(refused, 0)
        self.assertEqual(self.sql(server, STOCK), [str(10 + 150 * ROUNDS - refused)])

    def test_the_next_leader_goes_on_and_a_follower_writes_beside_it(self):
        nodes = self.cluster()
        leader = self.leader_of(nodes)
        self.prepare_market(leader)
        self.trade_during(leader, self.kill_soon(leader), 10_000)
        leader = self.leader_of([node for node in nodes if node is not leader])
        follower = next(node for node in nodes if node is not leader and node.process.poll() is None)
        self.sql(leader, "alter role postgres set phantomdb.on_follower = serve")
        self.eventually(follower, "show in_hot_standby", ["off"])
        self.trade_during(leader, lambda _: self.trade(follower, random.getrandbits(32), 6), 6)
        self.audit(leader)


if __name__ == "__main__":
    main()
