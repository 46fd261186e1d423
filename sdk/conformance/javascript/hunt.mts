/** Programs with and without mistakes, under `phantomdb/testing`. See ../README.md. */
import assert from 'node:assert/strict';
import type pg from 'pg';
import { type Database, kind } from 'phantomdb';
import { forSeeds } from 'phantomdb/testing';

const SUBTRACT = 'update accounts set money = money - 10';
const read = async (tx: pg.PoolClient, lock = '') =>
  (await tx.query(`select money from accounts${lock}`)).rows[0].money;
const write = (tx: pg.PoolClient, money: number) => tx.query('update accounts set money = $1', [money - 10]);

const programs = {
  async 'repeats blindly'(db: Database) {
    for (;;) {
      const tx = await db.pool.connect();
      try {
        for (const sql of ['begin', SUBTRACT, 'commit']) await tx.query(sql);
        return;
      } catch (error) {
        if (!['conflict', 'unavailable'].includes(kind(error))) throw error;
      } finally {
        tx.release(true);
      }
    }
  },
  'asks first': (db: Database) => db.transact((tx) => tx.query(SUBTRACT)),
  'does not lock': (db: Database) => db.transact(async (tx) => write(tx, await read(tx))),
  locks: (db: Database) => db.transact(async (tx) => write(tx, await read(tx, ' for update'))),
  async 'reads outside'(db: Database) {
    const money = await db.transact((tx) => read(tx), { readOnly: true });
    await db.transact((tx) => write(tx, money), { isolation: 'serializable' });
  },
  'reads inside': (db: Database) => db.transact(async (tx) => write(tx, await read(tx)), { isolation: 'serializable' }),
};

export interface Hunt {
  program: keyof typeof programs;
  setup: string;
  seeds: number;
}

export function hunt({ program, setup, seeds }: Hunt): Promise<void> {
  return forSeeds(seeds, async (world) => {
    await world.query(setup);
    assert.deepEqual(await world.run(programs[program], programs[program]), [undefined, undefined]);
    const [{ money }] = await world.query('select money from accounts');
    assert.equal(money, 80, `${money} are left`);
  });
}
