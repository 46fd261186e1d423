/** A client of pg that takes several hosts, which pg itself does not. */
import type { Socket } from 'node:net';
import pg from 'pg';
import { kind, markConnectionFailure } from './errors.js';
import { type Address, checkChoices, type LeaderConfig, parseHosts, serversOf } from './hosts.js';

/** Makes a client connect to one IP address. It keeps the host's name, which TLS checks the certificate against. */
function pin(client: pg.Client, { ip }: Address): void {
  if (!ip) return;
  const socket = client.connection.stream as Socket;
  const connect = socket.connect.bind(socket);
  Object.assign(socket, { connect: (port: number) => connect(port, ip) });
}

function shuffled<T>(items: T[]): T[] {
  const result: T[] = [];
  for (const item of items) result.splice(Math.floor(Math.random() * (result.length + 1)), 0, item);
  return result;
}

/** Marks failures of the network. A bad certificate or a missing password does not get better by waiting. */
function classify(error: Error): Error {
  const ofNetwork =
    'syscall' in error ||
    error instanceof AggregateError ||
    ('code' in error && error.code === 'ECONNRESET') ||
    /^(timeout expired|Query read timeout|Connection terminated)/.test(error.message);
  return ofNetwork ? markConnectionFailure(error) : error;
}

/** Connects to the first host that takes writes. A pg client connects only once, so others try the hosts for it. */
export class LeaderClient extends pg.Client {
  declare private readonly connectionParameters: Address;
  readonly #config: LeaderConfig;

  constructor(config: LeaderConfig = {}) {
    // The pool hides the password from spreading.
    const complete = { keepAlive: true, ...config, password: config.password };
    complete.connectionTimeoutMillis ??= Number(config.connect_timeout ?? 5) * 1000;
    super(complete);
    this.#config = complete;
    this.on('error', markConnectionFailure); // without a listener, Node would end the process
  }

  override connect(): Promise<this>;
  override connect(callback: (error: never, client: this) => void): void;
  override connect(callback?: (error: never, client: this) => void): Promise<this> | undefined {
    if (!callback)
      return new Promise((resolve, reject) => this.connect((error) => (error ? reject(error) : resolve(this))));
    // No promise between pg and the callback: Sequelize has to hear of a failure before the 'end' event.
    const report = (error: Error | null) => callback((error && classify(error)) as never, this);
    this.#findLeader()
      .then((address) => {
        const { host, port } = address;
        Object.assign(this, { host, port });
        Object.assign(this.connectionParameters, { host, port });
        pin(this, address);
        super.connect(report);
      })
      .catch(report);
    return undefined;
  }

  async #findLeader(): Promise<Address> {
    checkChoices(this.#config);
    const { target_session_attrs: asked, load_balance_hosts, connectionTimeoutMillis } = this.#config;
    const ordered = <T>(items: T[]) => (load_balance_hosts === 'disable' ? items : shuffled(items));
    const hosts = ordered(parseHosts(this.host, this.port));
    // Unless the URL asks for a kind of server, a lone host is accepted even if it only reads.
    const acceptsAny = asked === 'any' || asked === 'prefer-standby' || (!asked && hosts.length === 1);
    const wanted = asked === 'prefer-standby' ? 'standby' : asked || 'read-write';
    const failures: string[] = [];
    let secondChoice: Address | undefined;
    for (const host of hosts) {
      const addresses = ordered(await serversOf(host, connectionTimeoutMillis));
      if (acceptsAny && hosts.length === 1 && addresses.length === 1) return host;
      for (const address of addresses) {
        const name = `${address.ip ?? address.host}:${address.port}`;
        try {
          if (await this.#isSuitable(address, wanted)) return address;
          if (acceptsAny) secondChoice ??= address;
          failures.push(`${name}: not ${wanted}`);
        } catch (error) {
          if (kind(classify(error as Error)) !== 'unavailable') throw error;
          failures.push(`${name}: ${error}`);
        }
      }
    }
    if (secondChoice) return secondChoice;
    throw markConnectionFailure(new Error(`no host is available (${failures.join('; ')})`));
  }

  async #isSuitable(address: Address, wanted: string): Promise<boolean> {
    const { host, port } = address;
    const probe = new pg.Client({ ...this.#config, host, port, query_timeout: this.#config.connectionTimeoutMillis });
    probe.on('error', markConnectionFailure);
    pin(probe, address);
    try {
      await probe.connect();
      if (wanted === 'any') return true;
      if (wanted === 'primary' || wanted === 'standby') {
        const { rows } = await probe.query('select pg_catalog.pg_is_in_recovery()::text as standby');
        return rows[0].standby === String(wanted === 'standby');
      }
      const { rows } = await probe.query('show transaction_read_only');
      return rows[0].transaction_read_only === (wanted === 'read-only' ? 'on' : 'off');
    } finally {
      void probe.end();
    }
  }
}
