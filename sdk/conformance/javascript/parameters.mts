/** Tests how the SDK chooses a host and which values it refuses in documents. The servers are mocks on loopback. */
import assert from 'node:assert/strict';
import dns from 'node:dns/promises';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import type pg from 'pg';
import { collection, connect, Decimal } from 'phantomdb';
import { optionsFromUrl } from 'phantomdb/sequelize';
import { Sequelize } from 'sequelize';

function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}0000${body}`, 'latin1');
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
}

function row(column: string, value: string): Buffer[] {
  const description = `\0\x01${column}\0${'\0'.repeat(9)}\x19${'\0'.repeat(8)}`;
  return [message('T', description), message('D', `\0\x01\0\0\0${String.fromCharCode(value.length)}${value}`)];
}

/** Starts a server that answers the SDK's probes, and `show role` with its role. Returns its port. */
async function mockServer(role: 'leader' | 'follower', host = '127.0.0.1', port = 0): Promise<number> {
  const answer = (query: string) => {
    if (query.includes('transaction_read_only')) return row('transaction_read_only', role === 'leader' ? 'off' : 'on');
    if (query.includes('pg_is_in_recovery')) return row('standby', String(role === 'follower'));
    return query.includes('show role') ? row('role', role) : [];
  };
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      const text = bytes.toString('latin1');
      if (text.startsWith('X')) return void socket.end();
      const reply = text.startsWith('Q') ? [...answer(text), message('C', 'SHOW\0')] : [message('R', '\0\0\0\0')];
      socket.write(Buffer.concat([...reply, message('Z', 'I')]));
    });
  });
  await once(server.listen(port, host).unref(), 'listening');
  return (server.address() as AddressInfo).port;
}

const leader = await mockServer('leader');
const follower = await mockServer('follower');
const both = `127.0.0.1:${leader},127.0.0.1:${follower}`;

async function roleAt(address: string): Promise<string> {
  const { pool } = connect(`postgresql://app@${address}`);
  try {
    return (await pool.query('show role')).rows[0].role;
  } finally {
    await pool.end();
  }
}

test('a lone host is checked if the URL asks for a kind of server', async () => {
  const lone = `127.0.0.1:${follower}/db`;
  assert.equal(await roleAt(lone), 'follower');
  await assert.rejects(roleAt(`${lone}?target_session_attrs=read-write`), /not read-write/);
  await assert.rejects(roleAt(`${lone}?target_session_attrs=primary`), /not primary/);
  assert.equal(await roleAt(`${lone}?target_session_attrs=standby`), 'follower');
});

test('prefer-standby falls back to the leader', async () => {
  const parameters = 'db?target_session_attrs=prefer-standby&load_balance_hosts=disable';
  assert.equal(await roleAt(`${both}/${parameters}`), 'follower');
  assert.equal(await roleAt(`127.0.0.1:${leader},127.0.0.1:${leader}/${parameters}`), 'leader');
});

test('each host has its own port', async () => {
  assert.equal(await roleAt(`/db?host=127.0.0.1,127.0.0.1&port=${follower},${leader}`), 'leader');
  await assert.rejects(roleAt(`127.0.0.1/db?port=${follower},${leader}`), /2 ports for 1 hosts/);
});

test('unknown values are refused', async () => {
  await assert.rejects(roleAt(`${both}/db?target_session_attrs=rubbish`), /target_session_attrs is "rubbish"/);
  await assert.rejects(roleAt(`${both}/db?load_balance_hosts=yes`), /load_balance_hosts is "yes"/);
});

test('all addresses of a name are searched', async (context) => {
  await mockServer('leader', '127.0.0.2', follower);
  context.mock.method(dns, 'lookup', async () => ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 })));
  assert.equal(await roleAt(`localhost:${follower}/db?load_balance_hosts=disable`), 'leader');
});

test('Sequelize keeps the parameters that choose a host', async () => {
  const roleWith = async (parameters: string) => {
    const options = optionsFromUrl(`postgresql://app@${both}/db?${parameters}`);
    const known = { databaseVersion: '15.0.0' }; // The mock cannot tell its version.
    const sequelize = new Sequelize({ ...options, ...known, logging: false });
    try {
      return (await sequelize.query('show role', { plain: true }))?.role;
    } finally {
      await sequelize.close();
    }
  };
  assert.equal(await roleWith('target_session_attrs=read-only'), 'follower');
  for (let i = 0; i < 12; i++)
    assert.equal(await roleWith('target_session_attrs=any&load_balance_hosts=disable'), 'leader');
});

test('documents hold only what JSON can', async () => {
  const sent: string[] = [];
  const query = async (_: string, values: string[]) => {
    sent.push(...values);
    return { rows: [] };
  };
  class Secret {
    readonly #value = 1;
    get value() {
      return this.#value;
    }
  }
  const cycle: unknown[] = [];
  cycle.push(cycle);
  const things = collection({ query } as unknown as pg.ClientBase, 'things');
  const lost = [
    Number.NaN,
    -Infinity,
    new Set([1]),
    new Map([[1, 2]]),
    /x/,
    new Date(Number.NaN),
    new Uint8Array(1),
    Promise.resolve(),
    new Error('x'),
    new Set([1]).values(),
    Symbol(),
    [() => 1],
    Object(Number.NaN),
    { toJSON: () => Number.NaN },
    new Secret(),
    new Blob(['x']),
    cycle,
  ];
  for (const value of lost) {
    await assert.rejects(things.insert({ nested: { value } }), /^TypeError: "nested\.value(\.0)?" is /);
    await assert.rejects(things.update({}, { $set: { value } }), TypeError);
    await assert.rejects(things.delete({ value }), TypeError);
  }
  for (const value of [undefined, [undefined], () => 1, { [Symbol('or')]: 1 }, { $lt: new Date(8.64e15) }]) {
    await assert.rejects(things.update({}, { $set: { value } }), TypeError);
    await assert.rejects(things.delete({ value }), TypeError);
  }
  await assert.rejects(things.delete({ name: 'a', [Symbol('or')]: [] }), /the key Symbol\(or\)/);
  await assert.rejects(things.find({}, { limit: Number.NaN }), /"limit" is NaN/);
  await assert.rejects(things.update({}, {}, { arrayFilters: [{ x: undefined }] }), /"arrayFilters.0.x" is undefined/);
  assert.equal(sent.length, 0);
  class Point {
    x = 1;
  }
  await things.insert({ absent: undefined, none: null, day: new Date(0), point: new Point() });
  assert.deepEqual(sent, ['[{"none":null,"day":"1970-01-01T00:00:00.000Z","point":{"x":1}}]']);
});

test('values that JSON.stringify stores sensibly keep its form', async () => {
  let sent: string[] = [];
  const query = async (_: string, values: string[]) => {
    sent = values;
    return { rows: [] };
  };
  const things = collection({ query } as unknown as pg.ClientBase, 'things');
  const { rawJSON = Number } = JSON as { rawJSON?: (text: string) => unknown };
  const tagged = { n: rawJSON('1.10'), never: new Date(8.64e15), [Symbol('metadata')]: 1 };
  const document = { tagged, method: () => 1, secret: { toJSON: () => undefined }, pair: [1, undefined] };
  await things.insert(document);
  assert.deepEqual(sent, [JSON.stringify([document])]);
  await things.updateOne({ never: tagged.never }, tagged);
  assert.deepEqual(sent.slice(0, 2), [JSON.stringify({ never: tagged.never }), JSON.stringify(tagged)]);
  await things.find({}, { limit: Infinity, fields: { a: 1, b: undefined as never } });
  assert.deepEqual(sent, ['{}', '{"fields":{"a":1}}']);
});

test('decimals and large integers keep their digits', async () => {
  const stored = '{"n":[1.10,-9007199254740993,7],"text":"\\\\\\" 2.5 \\u0001"}';
  let sent: string[] = [];
  const query = async (_: string, values: string[]) => {
    sent = values;
    return { rows: [{ value: stored }] };
  };
  const things = collection({ query } as unknown as pg.ClientBase, 'things', { decimals: true });
  const document = await things.get(1);
  assert.deepEqual(document, { n: [new Decimal('1.10'), -9007199254740993n, 7], text: '\\" 2.5 \x01' });
  await things.insert(document);
  assert.deepEqual(sent, [`[${stored}]`]);
  for (const digits of ['1,"admin":true', '', 'NaN', '1.', '1\n', 0.1]) {
    assert.throws(() => new Decimal(digits as string), TypeError);
  }
  assert.throws(() => (new Decimal('1.10') as unknown as number) + 1, TypeError);
  assert.ok(new Decimal('9.5') < new Decimal('10.5'));
});
