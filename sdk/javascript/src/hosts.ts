/** Reads libpq's parameters for several hosts, and finds the addresses to try. */
import dns from 'node:dns/promises';
import { isIP } from 'node:net';
import type pg from 'pg';
import { parseIntoClientConfig } from 'pg-connection-string';

/** `host` may be a list: `db1,db2:5433,[::1]:5434`. The other three are libpq's parameters. */
export interface LeaderConfig extends pg.ClientConfig {
  connect_timeout?: string;
  load_balance_hosts?: string;
  target_session_attrs?: string;
}

export interface Address {
  host: string;
  port: number;
  /** One of the host's IP addresses, if its name stands for several servers. */
  ip?: string;
}

const choices = {
  load_balance_hosts: ['disable', 'random'],
  target_session_attrs: ['any', 'read-write', 'read-only', 'primary', 'standby', 'prefer-standby'],
};

/** Throws a TypeError for a value that libpq does not know. */
export function checkChoices(config: LeaderConfig): void {
  for (const [name, known] of Object.entries(choices)) {
    const value = config[name as keyof typeof choices];
    if (value && !known.includes(value)) throw new TypeError(`${name} is "${value}": use one of ${known.join(', ')}`);
  }
}

export function parseUrl(url: string): LeaderConfig {
  const [, start, hosts, rest] = /^(postgres(?:ql)?:\/\/(?:[^/?]*@)?)([^/?]*)(.*)$/.exec(url) ?? [];
  if (!start) throw new TypeError('the URL has to start with postgresql://');
  const parameters = new URLSearchParams(rest?.replace(/^[^?]*/, ''));
  const config: LeaderConfig = { ...parseIntoClientConfig(hosts ? `${start}placeholder${rest}` : url) };
  if (hosts && !parameters.get('host')) config.host = decodeURIComponent(hosts);
  const ports = parameters.getAll('port').at(-1)?.split(',') ?? [];
  if (ports.length > 1) config.host = withPorts(config.host ?? '', ports);
  checkChoices(config);
  return config;
}

/** Joins `a,b` and the ports 1 and 2 to `a:1,b:2`. An empty port is 5432, as in libpq. */
function withPorts(list: string, ports: string[]): string {
  const hosts = parseHosts(list, 0);
  if (hosts.length !== ports.length) throw new TypeError(`there are ${ports.length} ports for ${hosts.length} hosts`);
  const invalid = ports.find((port) => !/^\d*$/.test(port));
  if (invalid) throw new TypeError(`"${invalid}" is not a port`);
  return hosts.map(({ host }, i) => `${host.includes(':') ? `[${host}]` : host}:${ports[i] || 5432}`).join(',');
}

export function parseHosts(list: string, defaultPort: number): Address[] {
  return list.split(',').map((entry) => {
    const [, bracketed, plain, port] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(entry) ?? [];
    return { host: bracketed ?? plain ?? entry, port: port ? Number(port) : defaultPort };
  });
}

/**
 * Returns an address for each server behind a name. A name with one IPv4 and one IPv6 address counts as one server, and
 * Node tries both. A name that does not resolve in time is returned as it is, so that connecting reports the failure.
 */
export async function serversOf(address: Address, timeoutMillis = 0): Promise<Address[]> {
  if (isIP(address.host) || address.host.startsWith('/')) return [address];
  let timer: NodeJS.Timeout | undefined;
  const found = await new Promise<{ address: string; family: number }[]>((resolve) => {
    if (timeoutMillis > 0) timer = setTimeout(resolve, timeoutMillis, []);
    dns.lookup(address.host, { all: true }).then(resolve, () => resolve([]));
  });
  clearTimeout(timer);
  const ips = [...new Set(found.map((each) => each.address))];
  const families = new Set(found.map((each) => each.family));
  return ips.length > families.size ? ips.map((ip) => ({ ...address, ip })) : [address];
}
