"""What docs/operations/replication.md promises of reservable columns. PHANTOMDB_RESERVATION_ROUNDS=100 makes a long run of the test by chance."""

import concurrent.futures
import os
import random
import shutil
import subprocess

from stage import PHANTOMD, Stage, crash, kill, main

ROUNDS = int(os.environ.get("PHANTOMDB_RESERVATION_ROUNDS", "2"))
PLAIN = "create table items (id int primary key, name text, stock int not null check (stock >= 0));"
ITEMS = f"{PLAIN} alter table items alter stock set (reservable = on);"
ROWS = "select * from items order by id"


def add(amount, row=1):
    return f"update items set stock = stock + {amount} where id = {row};"


class Amounts(Stage):
    def publisher(self, name, tables, *options):
        server = self.start(name, *options)
        self.sql(server, f"{tables} create publication p for all tables")
        return server

    def subscribe(self, subscriber, publisher, options=""):
        self.sql(subscriber, f"create subscription s{publisher.port} connection 'postgresql://postgres@127.0.0.1:{publisher.port}/postgres' "
                             f"publication p {options}")

    def switch(self, how, *pairs):
        for subscriber, publisher in pairs:
            self.sql(subscriber, f"alter subscription s{publisher.port} {how}")

    def all_have(self, servers, rows):
        for server in servers:
            self.eventually(server, ROWS, rows)

    def restore(self, server, backup, *options):
        """Puts a backup in the place of the server's directory, and starts it on the same port. Gives what the restore has said."""
        kill(server)
        shutil.rmtree(server.folder / "data")
        command = [PHANTOMD, "--data", server.folder / "data", "--restore", self.folder / backup, *options]
        said = subprocess.run(command, capture_output=True, text=True, check=True).stderr
        shutil.rmtree(self.folder / "archive", ignore_errors=True)  # a restored directory needs a new one
        server.launch()
        server.wait_until_ready()
        return said

    def test_both_ways_they_add_up_from_the_first_copy_on(self):
        start = f"{ITEMS} insert into items values (1, 'lamp', 100), (2, 'desk', 10), (3, 'sofa', 5);"
        a, b = self.publisher("a", start), self.publisher("b", start.replace("(id int", "(gone int, id int").replace("insert", "alter table items drop gone; insert"))
        both = (a, b), (b, a)
        self.sql(a, f"{add(-5)} {add(-6, 2)} update items set stock = 50 where id = 3; insert into items values (4, 'older', 30); {add(-1, 4)}")
        self.sql(b, f"{add(-1)} {add(-6, 2)} insert into items values (4, 'bed', 40); update items set name = 'lantern' where id = 1")
        for pair in both:
            self.subscribe(*pair)
        self.all_have((a, b), ["1|lantern|94", "2|desk|-2", "3|sofa|50", "4|bed|40"])
        self.refused(a, add(-1, 2), "23514")

        self.switch("disable", *both)
        self.sql(b, f"{add(-7)} {add(-7, 3)} {add(-7, 4)} {add(3, 2)}")
        self.sql(a, f"{add(-2)} delete from items where id in (2, 3); insert into items values (3, 'new', 50); {add(-2, 4)} alter table items alter stock type int8")
        self.sql(b, add(1, 2))
        self.switch("enable", *both)  # the rewrite has cut the feed, so the rows come by a second copy
        self.all_have((a, b), ["1|lantern|85", "2|desk|2", "3|new|50", "4|bed|31"])
        self.assertEqual(self.sql(a, "table phantom.rejected_changes") + self.sql(b, "table phantom.rejected_changes"), [])

    def test_a_side_that_was_loaded_from_the_other_counts_nothing_twice(self):
        a = self.publisher("a", f"{ITEMS} insert into items values (1, 'lamp', 100);")
        self.sql(a, add(-5))
        b = self.publisher("b", f"{ITEMS} insert into items values (1, 'lamp', 95);")
        self.sql(b, add(-1))
        self.subscribe(a, b)
        self.subscribe(b, a)
        self.all_have((a, b), ["1|lamp|94"])

    def test_a_merge_function_has_the_other_columns(self):
        tables = f"""{ITEMS} insert into items values (1, '', 100), (2, '', 100); create function unite(mine items, theirs items) returns items
            language sql as $$ select mine.id, greatest(mine.name, theirs.name), 0 $$;"""
        a, b = self.publisher("a", tables), self.publisher("b", tables)
        self.sql(a, f"update items set name = 'z', stock = stock - 1 where id = 1; {add(-1, 2)}")
        self.sql(b, f"update items set name = 'b', stock = stock - 2 where id = 1; {add(-2, 2)}")
        for pair in (a, b), (b, a):
            self.subscribe(*pair, "with (conflict = 'unite')")
        self.all_have((a, b), ["1|z|97", "2||97"])

    def test_a_restored_side_may_write_at_once_and_gets_back_what_it_has_lost(self):
        start = f"{ITEMS} insert into items values (1, 'lamp', 100), (2, 'desk', 10), (3, 'sofa', 5);"
        a, b = self.publisher("a", start), self.publisher("b", start)
        both = (a, b), (b, a)
        self.sql(a, "create table notes (id int primary key, v text); insert into notes values (1, 'old'), (2, 'old')")
        self.sql(b, "create table notes (id int primary key, v text)")
        for pair in both:
            self.subscribe(*pair)
        self.sql(a, add(-1))
        self.all_have((a, b), ["1|lamp|99", "2|desk|10", "3|sofa|5"])
        self.eventually(b, "select count(*) from notes", ["2"])
        self.switch("disable", (a, b))
        self.sql(a, f"select phantomdb_backup('{self.folder}/first')")

        self.sql(a, f"{add(-2)} {add(-4)} {add(-1, 2)} delete from notes where id = 1; update notes set v = 'lost'; insert into notes values (3, 'lost')")
        self.eventually(b, "table notes", ["2|lost", "3|lost"])
        self.restore(a, "first")
        self.sql(a, f"{add(-8)} {add(-2, 2)} update notes set v = 'new' where id = 2; select phantomdb_backup('{self.folder}/second')")
        self.switch("enable", (a, b))
        self.all_have((a, b), ["1|lamp|85", "2|desk|7", "3|sofa|5"])

        # Its successor, and then a backup that knows nothing of the restores since.
        for backup, amount, left in ("second", -16, 69), ("first", -32, 37):
            self.restore(a, backup)
            self.sql(a, add(amount))
            self.switch("enable", (a, b))
            self.all_have((a, b), [f"1|lamp|{left}", "2|desk|7", "3|sofa|5"])
            for server in a, b:
                self.eventually(server, "table notes; select * from phantomdb_check()", ["2|new", "3|lost"])

    def test_a_restore_to_a_time_stays_there_until_its_subscriptions_are_enabled(self):
        start = f"{ITEMS} insert into items values (1, 'lamp', 100), (2, 'desk', 10);"
        a, b = self.publisher("a", start, "--archive", str(self.folder / "archive")), self.publisher("b", start)
        self.subscribe(a, b)
        self.subscribe(b, a, "with (copy_data = false)")
        self.eventually(b, "select state from phantom.subscriptions", ["streaming"])
        self.sql(a, f"select phantomdb_backup('{self.folder}/first'); {add(-1)}")
        [moment] = self.sql(a, "select now()")
        self.sql(a, f"{add(-2)} delete from items where id = 2")
        self.all_have((a, b), ["1|lamp|97"])
        a.restart()  # the archive has all commits then

        self.assertIn("subscriptions disabled: 1", self.restore(a, "first", "--archive", self.folder / "archive", "--until", moment))
        self.assertEqual(self.sql(a, f"select state from phantom.subscriptions; {ROWS}"), ["disabled", "1|lamp|99", "2|desk|10"])
        self.sql(a, f"{add(-4)} update items set name = 'saved' where id = 2")
        self.switch("enable", (a, b))
        self.all_have((a, b), ["1|lamp|93", "2|saved|10"])

    def test_a_restored_copy_can_subscribe_to_its_original(self):
        a, b = self.publisher("a", f"{ITEMS} insert into items values (1, 'lamp', 100);"), self.start("b")
        self.sql(a, f"{add(-1)} select phantomdb_backup('{self.folder}/first'); {add(-2)}")
        self.restore(b, "first")
        self.sql(b, add(-4))
        self.subscribe(a, b)
        self.subscribe(b, a)
        self.all_have((a, b), ["1|lamp|93"])

    def test_chains_and_meshes_add_each_amount_once_whatever_is_killed(self):
        """a, b and c follow each other, d is tied to c alone, and a plain table follows d."""
        a, b, c, d = writers = [self.publisher(name, ITEMS) for name in "abcd"]
        plain = self.start("plain")
        self.sql(plain, PLAIN)
        self.sql(a, "insert into items select id, '', 1000000 from generate_series(1, 3) id")
        for pair in (a, b), (b, a), (b, c), (c, b), (a, c), (c, a), (c, d), (d, c), (plain, d):
            self.subscribe(*pair)
        stock = dict.fromkeys((1, 2, 3), 1_000_000)
        self.all_have(writers, [f"{row}||{amount}" for row, amount in stock.items()])
        for _ in range(ROUNDS):
            scripts = []
            for _ in writers:
                deals = [(random.randint(-1000, 1000), random.choice((1, 2, 3))) for _ in range(15)]
                for amount, row in deals:
                    stock[row] += amount
                scripts.append("".join(add(*deal).replace(" where", random.choice((" where", ", name = '' where"))) for deal in deals))
            with concurrent.futures.ThreadPoolExecutor() as pool:
                list(pool.map(self.sql, writers, scripts))
            crash(random.choice(writers))
        self.all_have([*writers, plain], [f"{row}||{amount}" for row, amount in stock.items()])


if __name__ == "__main__":
    main()
