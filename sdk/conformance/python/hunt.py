"""Programs with and without mistakes, under `phantomdb.testing`. See ../README.md."""

from typing import Any

import phantomdb
import psycopg
from phantomdb import testing

Tx = psycopg.Connection[Any]
SUBTRACT = "update accounts set money = money - 10"


def read(tx: Tx, lock: str = "") -> int:
    return int(tx.execute("select money from accounts" + lock).fetchall()[0][0])


def write(tx: Tx, money: int) -> None:
    tx.execute("update accounts set money = %s", [money - 10])


def repeats_blindly(db: phantomdb.Database) -> None:
    while True:
        try:
            with db.pool.connection() as tx, tx.transaction():
                tx.execute(SUBTRACT)
            return
        except psycopg.OperationalError:
            pass


def reads_outside(db: phantomdb.Database) -> None:
    money = db.transact(read, read_only=True)
    db.transact(lambda tx: write(tx, money), isolation="serializable")


def hunt(program: str, setup: str, seeds: int) -> None:
    pay = {
        "repeats blindly": repeats_blindly,
        "asks first": lambda db: db.transact(lambda tx: tx.execute(SUBTRACT)),
        "does not lock": lambda db: db.transact(lambda tx: write(tx, read(tx))),
        "locks": lambda db: db.transact(lambda tx: write(tx, read(tx, " for update"))),
        "reads outside": reads_outside,
        "reads inside": lambda db: db.transact(lambda tx: write(tx, read(tx)), isolation="serializable"),
    }[program]

    def scenario(world: testing.World) -> None:
        world.execute(setup)
        assert world.run(pay, pay) == [None, None]
        [(money,)] = world.execute("select money from accounts")
        assert money == 80, f"{money} are left"

    testing.for_seeds(seeds, scenario)
