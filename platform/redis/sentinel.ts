import { connect, Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { AbstractConnector, Redis, type RedisOptions } from 'ioredis';
import { splitHostList } from '../config/host-list.ts';
import { repeat } from '../lifecycle/ticks.ts';

const DEFAULT_PORT = 26_379;
/** Sentinel announces a failover at once. Polling covers an announcement that was missed. */
const POLL_MS = 1000;
const SENTINEL_TIMEOUT_MS = 2000;
const SENTINEL_RECONNECT_MS = 500;
/** Far longer than a connection waits before its next attempt. */
const ABANDONED_AFTER_MS = 1000;

/** The parts of `redis+sentinel://user:password@host:port,host:port/name/database?sentinelPassword=…`. */
export function parseSentinelUrl(url: string) {
  const urls = splitHostList(url).map((each) => new URL(each));
  const { protocol, username, password, pathname, searchParams } = urls[0] ?? new URL(url);
  const [, name = '', database = '0'] = pathname.split('/');
  const tls = protocol.startsWith('rediss') ? { tls: {} } : {};
  const login = (user: string | null, secret: string | null) => ({
    ...(user && { username: user }),
    ...(secret && { password: secret }),
  });
  return {
    name: decodeURIComponent(name),
    master: { ...tls, ...login(decodeURIComponent(username), decodeURIComponent(password)), db: Number(database) },
    sentinels: urls.map(({ hostname, port }) => ({
      host: hostname.replace(/^\[(.*)\]$/, '$1'),
      port: port === '' ? DEFAULT_PORT : Number(port),
      ...tls,
      ...login(searchParams.get('sentinelUsername'), searchParams.get('sentinelPassword')),
    })),
  };
}

/**
 * Follows the master's address for all connections of a thread. ioredis's own Sentinel support asks one Sentinel after
 * another, for each connection, and stays with a frozen master if it misses the one announcement of the failover.
 */
class MasterWatch {
  /** `host port`; undefined until a Sentinel has named it. */
  address: string | undefined;
  problem = 'no Sentinel has answered';
  readonly listeners = new Set<() => void>();
  readonly #name: string;
  readonly #answers = new Map<Redis, string | undefined>();
  readonly #stopPolling: () => void;

  constructor(url: string) {
    const { name, sentinels } = parseSentinelUrl(url);
    this.#name = name;
    for (const options of sentinels) this.#follow(options);
    this.#stopPolling = repeat({ pauseMs: POLL_MS }, () => this.#askAll());
  }

  close(): void {
    this.#stopPolling();
    for (const sentinel of this.#answers.keys()) sentinel.disconnect();
  }

  #follow(options: { readonly host: string; readonly port: number }): void {
    const sentinel = new Redis({
      ...options,
      connectTimeout: SENTINEL_TIMEOUT_MS,
      socketTimeout: SENTINEL_TIMEOUT_MS,
      disconnectTimeout: 0,
      enableOfflineQueue: false,
      autoResubscribe: false,
      autoResendUnfulfilledCommands: false,
      retryStrategy: () => SENTINEL_RECONNECT_MS,
    });
    this.#answers.set(sentinel, undefined);
    sentinel.on('error', (error: Error) => (this.problem = `Sentinel at ${options.host}: ${error.message}`));
    sentinel.on('close', () => this.#answers.set(sentinel, undefined));
    sentinel.on('message', () => this.#askAll());
    sentinel.on('ready', () => {
      // Without the right to subscribe, polling still finds a new master.
      sentinel.subscribe('+switch-master').catch(() => undefined);
      void this.#ask(sentinel);
    });
  }

  #askAll(): void {
    for (const sentinel of this.#answers.keys()) if (sentinel.status === 'ready') void this.#ask(sentinel);
  }

  async #ask(sentinel: Redis): Promise<void> {
    const reply = await sentinel
      .call('sentinel', 'get-master-addr-by-name', this.#name)
      .catch((error: unknown) => error);
    if (!Array.isArray(reply)) {
      this.problem = reply instanceof Error ? reply.message : `Sentinel monitors no master named "${this.#name}"`;
      return;
    }
    const address = reply.join(' ');
    this.#answers.set(sentinel, address);
    // A Sentinel that was cut off still names the former master, so it takes a majority to change the address.
    const votes = [...this.#answers.values()].filter((answer) => answer === address).length;
    if (address === this.address || (this.address !== undefined && votes <= this.#answers.size / 2)) return;
    this.address = address;
    for (const listener of this.listeners) listener();
  }
}

const watches = new Map<string, MasterWatch>();

/** Connection options that lead to the current master, and drop the connection as soon as there is another. */
export function sentinelOptions(url: string): Pick<RedisOptions, 'Connector' | 'db'> {
  const { master } = parseSentinelUrl(url);

  class MasterConnector extends AbstractConnector {
    #attempts = 0;
    #onChange = (): void => undefined;
    readonly #listener = (): void => this.#onChange();

    constructor() {
      super(SENTINEL_TIMEOUT_MS);
    }

    override check(info: { readonly role?: string }): boolean {
      return info.role !== 'slave';
    }

    async connect(): Promise<Socket> {
      this.connecting = true;
      this.#attempts += 1;
      const attempt = this.#attempts;
      const watch = watches.get(url) ?? new MasterWatch(url);
      watches.set(url, watch);
      watch.listeners.add(this.#listener);
      if (watch.address === undefined) await this.#waitForChange();
      const socket = this.#open(watch);
      socket.once('error', (error) => (this.firstError = error));
      socket.once('close', () => this.#leaveUnlessRetried(attempt));
      this.#onChange = () => socket.destroy(new Error('Sentinel has named another master'));
      return (this.stream = socket);
    }

    override disconnect(): void {
      super.disconnect();
      // Ends a wait for the master's address.
      if ((this.stream as Socket | undefined)?.destroyed !== false) this.#onChange();
      this.#leaveWatch();
    }

    /** ioredis does not tell the connector of a disconnect that comes between two attempts. */
    #leaveUnlessRetried(attempt: number): void {
      setTimeout(() => {
        if (attempt === this.#attempts) this.#leaveWatch();
      }, ABANDONED_AFTER_MS).unref();
    }

    #leaveWatch(): void {
      const watch = watches.get(url);
      if (watch?.listeners.delete(this.#listener) !== true || watch.listeners.size > 0) return;
      watch.close();
      watches.delete(url);
    }

    #open({ address, problem }: MasterWatch): Socket {
      const [host, port] = address?.split(' ') ?? [];
      // ioredis gives up for good if a connector rejects, but tries again after a socket that failed.
      if (!this.connecting) return new Socket().destroy(new Error('Connection is closed.'));
      if (host === undefined) return new Socket().destroy((this.firstError = new Error(problem)));
      return 'tls' in master ? connectTls({ host, port: Number(port) }) : connect({ host, port: Number(port) });
    }

    async #waitForChange(): Promise<void> {
      let timer: NodeJS.Timeout | undefined;
      await new Promise<void>((resolve) => (timer = setTimeout((this.#onChange = resolve), SENTINEL_TIMEOUT_MS)));
      clearTimeout(timer);
    }
  }

  return { ...master, Connector: MasterConnector };
}
