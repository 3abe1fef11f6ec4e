import { createLogger } from '../../platform/log/logger.ts';
import { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import { sumMetric } from '../../runtime/terminal/read-metrics.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import type { RunningProcess } from '../../runtime/process/running-process.ts';
import { configuration } from '../../services/broadcaster/config.ts';
import { startBroadcaster } from '../../services/broadcaster/service.ts';
import { connectSubscriber, openSubscriber, type AlertSubscriber } from './alert-subscriber.ts';
import { startService, type ServiceSettings, type TestService } from './process.ts';
import { assertNoSecrets } from './secrets.ts';

/** Unless a test is about who may listen, everybody may. */
const PUBLIC: ServiceSettings = { TELLTALE_BROADCASTER_PUBLIC: 'true' };

interface Service extends AsyncDisposable {
  readonly adminUrl: string;
}

/** A broadcaster, and those who are connected to it. */
export class RunningBroadcaster<Running extends Service = Service> {
  readonly port: number;
  protected service: Running;
  readonly #subscribers: AlertSubscriber[] = [];

  constructor(service: Running, port: number) {
    this.port = port;
    this.service = service;
  }

  get url(): string {
    return `ws://127.0.0.1:${this.port}/ws/alerts`;
  }

  get httpUrl(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  /** Live, with alerts of every status. */
  async connect(): Promise<AlertSubscriber> {
    return this.#keep(await connectSubscriber(this.url));
  }

  /** Connected and greeted, but not subscribed. */
  async open(protocols?: readonly string[], headers?: Readonly<Record<string, string>>): Promise<AlertSubscriber> {
    return this.#keep(await openSubscriber(this.url, protocols, headers));
  }

  #keep(subscriber: AlertSubscriber): AlertSubscriber {
    this.#subscribers.push(subscriber);
    return subscriber;
  }

  /** Sum over all labels. */
  async metric(name: string): Promise<number> {
    return sumMetric(await (await fetch(`${this.service.adminUrl}/metrics`)).text(), name);
  }

  async isReady(): Promise<boolean> {
    return (await fetch(`${this.service.adminUrl}/readyz`)).status === 200;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const subscriber of this.#subscribers) subscriber[Symbol.dispose]();
    await this.service[Symbol.asyncDispose]();
  }
}

/** One that is a process of its own. */
export class BroadcasterProcess extends RunningBroadcaster<TestService> {
  readonly #settings: ServiceSettings;

  constructor(service: TestService, settings: ServiceSettings, port: number) {
    super(service, port);
    this.#settings = settings;
  }

  get running(): RunningProcess {
    return this.service.running;
  }

  async kill9(): Promise<void> {
    this.running.kill('SIGKILL');
    await this.running.exited;
  }

  /** On the same port, ready. */
  async start(): Promise<void> {
    this.service = await startService('broadcaster', this.#settings);
  }
}

/** The whole service in the process of the test. @param pausesMs shorter pauses for its loops */
export async function startBroadcasterHere(
  redisUrl: string,
  settings: ServiceSettings = PUBLIC,
  pausesMs: Readonly<Record<string, number>> = {},
): Promise<RunningBroadcaster> {
  const [port, adminPort] = [await findFreePort(), await findFreePort()];
  const log: string[] = [];
  const logger = createLogger('broadcaster', 'info', { write: (line: string) => void log.push(line) });
  const resources = new ResourceStack(logger);
  const config = configuration.load({
    REDIS_URL: redisUrl,
    TELLTALE_BROADCASTER_PORT: String(port),
    TELLTALE_BROADCASTER_ADMIN_PORT: String(adminPort),
    ...settings,
  });
  const fail = (error: unknown): never => {
    throw error;
  };
  try {
    await startBroadcaster({ config, log: logger, resources, fail, pausesMs });
  } catch (error) {
    await resources.close();
    throw error;
  }
  const service: Service = {
    adminUrl: `http://127.0.0.1:${adminPort}`,
    [Symbol.asyncDispose]: async () => {
      await resources.close();
      assertNoSecrets('broadcaster', log);
    },
  };
  return new RunningBroadcaster(service, port);
}

/** For a test that ends it, or measures the process. */
export async function startBroadcasterProcess(
  redisUrl: string,
  settings: ServiceSettings = PUBLIC,
): Promise<BroadcasterProcess> {
  const port = await findFreePort();
  const all = { REDIS_URL: redisUrl, TELLTALE_BROADCASTER_PORT: String(port), ...settings };
  return new BroadcasterProcess(await startService('broadcaster', all), all, port);
}
