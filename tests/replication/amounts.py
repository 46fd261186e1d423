"""What docs/replication.md promises of reservable columns. PHANTOMDB_RESERVATION_ROUNDS=100 makes a long run of the test by chance."""

import concurrent.futures
import os
import random

from stage import Stage, crash, main

ROUNDS = int(os.environ.get("PHANTOMDB_RESERVATION_ROUNDS", "2"))
PLAIN = "create table items (id int primary key, name text, stock int not null check (stock >= 0));"
ITEMS = f"{PLAIN} alter table items alter stock set (reservable = on);"
ROWS = "select * from items order by id"


def add(amount, row=1):
    return f"update items set stock = stock + {amount} where id = {row};"


class Amounts(Stage):
    def publisher(self, name, tables):
        server = self.start(name)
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
