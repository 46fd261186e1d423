/** A client of pg that takes several hosts, which pg itself does not. */
import pg from 'pg';
import { parseIntoClientConfig } from 'pg-connection-string';
import { kind, markConnectionFailure } from './errors.js';

/** `host` may be a list: `db1,db2:5433,[::1]:5434`. The other three are libpq's parameters. */
export interface LeaderConfig extends pg.ClientConfig {
  connect_timeout?: string;
  load_balance_hosts?: string;
  target_session_attrs?: string;
}

interface Address {
  host: string;
  port: number;
}

export function parseUrl(url: string): LeaderConfig {
  const [, start, hosts, rest] = /^(postgres(?:ql)?:\/\/(?:[^/?]*@)?)([^/?]*)(.*)$/.exec(url) ?? [];
  if (!start) throw new TypeError('the URL has to start with postgresql://');
  if (!hosts) return parseIntoClientConfig(url);
  return { ...parseIntoClientConfig(`${start}placeholder${rest}`), host: decodeURIComponent(hosts) };
}

function parseHosts(list: string, defaultPort: number): Address[] {
  return list.split(',').map((entry) => {
    const [, bracketed, plain, port] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(entry) ?? [];
    return { host: bracketed ?? plain ?? entry, port: port ? Number(port) : defaultPort };
  });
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
        Object.assign(this, address);
        Object.assign(this.connectionParameters, address);
        super.connect(report);
      })
      .catch(report);
    return undefined;
  }

  async #findLeader(): Promise<Address> {
    const addresses = parseHosts(this.host, this.port);
    const failures: string[] = [];
    for (const address of this.#config.load_balance_hosts === 'disable' ? addresses : shuffled(addresses)) {
      try {
        if (addresses.length === 1 || (await this.#isSuitable(address))) return address;
        failures.push(`${address.host}:${address.port}: not ${this.#config.target_session_attrs ?? 'read-write'}`);
      } catch (error) {
        if (kind(classify(error as Error)) !== 'unavailable') throw error;
        failures.push(`${address.host}:${address.port}: ${error}`);
      }
    }
    throw markConnectionFailure(new Error(`no host is available (${failures.join('; ')})`));
  }

  async #isSuitable(address: Address): Promise<boolean> {
    const probe = new pg.Client({ ...this.#config, ...address, query_timeout: this.#config.connectionTimeoutMillis });
    probe.on('error', markConnectionFailure);
    try {
      await probe.connect();
      const wanted = this.#config.target_session_attrs;
      if (wanted === 'any') return true;
      const { rows } = await probe.query('show transaction_read_only');
      return rows[0].transaction_read_only === (wanted === 'read-only' || wanted === 'standby' ? 'on' : 'off');
    } finally {
      void probe.end();
    }
  }
}
