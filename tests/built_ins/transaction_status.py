"""Tests pg_xact_status and txid_status."""

from oracle import OracleStage, main
from stage import Client, crash

PREPARED = "max_prepared_transactions=2"


def status(number):
    return f"select txid_status({number}), pg_xact_status('{number}')"


class TransactionStatus(OracleStage):
    def history(self, server):
        answers = []
        self.sql(server, "create table t (id int unique deferrable initially deferred)")
        self.sql(server, """create function fail() returns trigger language plpgsql as $$ begin raise sqlstate '53000'; end $$;
            create constraint trigger f after insert on t initially deferred for each row when (new.id = 53) execute function fail()""")
        with Client(server) as writer, Client(server) as reader:
            for steps in (
                ["commit"],
                ["insert into t values (1)", "commit"],
                ["insert into t values (1)", "commit"],
                ["insert into t values (2)", "rollback"],
                ["select 1 / 0", "commit"],
                ["savepoint a", "select 1 / 0", "rollback to a", "commit"],
                ["insert into t values (53)", "commit"],
                ["prepare transaction 'p'", "commit prepared 'p'"],
                ["prepare transaction 'p'", "rollback prepared 'p'"],
            ):
                (number,) = writer("begin; select pg_current_xact_id()")
                answers += [(step, writer(step), reader(status(number))) for step in steps]
            (number,) = writer("begin; insert into t values (3); select txid_current_if_assigned(); commit")
            answers += [reader(status(other)) for other in (number, 0, 1, 2, int(number) + 10000, 1 << 40, (1 << 40) + 9)]
            answers += reader("select txid_status(txid_current()), txid_status(null)")
        return answers

    def test_each_ending_has_the_status_of_postgresql(self):
        self.assertEqual(self.history(self.start("ours", "--set", PREPARED)), self.history(self.postgres("-c", PREPARED)))

    def test_a_restart_discards_the_status_and_reuses_no_id(self):
        server = self.start("ours", "--set", PREPARED)
        prepared, old = self.sql(server, "begin; select txid_current(); prepare transaction 'p'; select txid_current()")
        crash(server)
        new = self.sql(server, "begin read only; select txid_current(); rollback;" * 50)
        self.assertGreater(int(new[0]), int(old))
        self.assertGreater(int(new[0]) % (1 << 32), 2, "opening the directory uses up the reserved numbers")
        self.assertEqual(self.sql(server, f"{status(old)}; {status(new[0])}"), ["|", "aborted|aborted"])
        self.refused(server, status(prepared), "55000")
        self.assertEqual(self.sql(server, "select * from phantomdb_check()"), [])

    def test_only_ended_transactions_are_discarded(self):
        server = self.start("ours")
        with Client(server) as client:
            ended, running = client("select txid_current(); begin; select txid_current()")
            self.sql(server, "do 'begin for i in 1..100000 loop perform txid_current(); commit; end loop; end'")
            self.assertEqual(self.sql(server, f"{status(ended)}; {status(running)}"), ["|", "in progress|in progress"])

    def test_an_unknown_status_is_refused(self):
        self.refused(self.start("ours"), "select 1; select txid_status(txid_current() - 1)", "55000")
        self.refused(self.leader_of(self.cluster()), "select txid_status(txid_current())", "0A000")


main()
