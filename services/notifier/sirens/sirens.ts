import { setTimeout as delay } from 'node:timers/promises';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { NOT_COORDINATING, SirenDriver } from './siren-driver.ts';
import { SirenLog, type SirenTallies } from './siren-log.ts';
import type { SirenDemand, SirenOutput } from './siren-output.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';

/** A coordinator that stalls for this long may have been replaced, so it lets go of its sirens. */
const STALL_MS = 5000;
/** A test reads its channel from PostgreSQL, and can be ahead of the directory. */
const DIRECTORY_WAIT_MS = 2000;
const POLL_INTERVAL_MS = 50;
const MAX_TEST_AGE_MS = 30_000;

type ChannelVersion = Pick<StoredChannel, 'id' | 'version'>;

/** The siren channels. Only the coordinating process drives them, because each has one state for all of its alerts. */
export class Sirens {
  readonly #open: (channel: StoredChannel) => SirenOutput;
  readonly #tallies: SirenTallies | undefined;
  readonly #drivers = new Map<string, SirenDriver>();
  readonly #retiring = new Map<string, Promise<void>>();
  #stall: NodeJS.Timeout | undefined;

  constructor(open: (channel: StoredChannel) => SirenOutput, tallies?: SirenTallies) {
    this.#open = open;
    this.#tallies = tallies;
  }

  /** Called after every step of the coordinator, which also provides the clock for the end of shaking and retries. */
  update(demands: readonly SirenDemand[]): void {
    for (const [id, driver] of this.#drivers) {
      const before = driver.demand.channel;
      const next = demands.find(({ channel }) => channel.id === id)?.channel;
      if (next?.version === before.version) continue;
      this.#drivers.delete(id);
      if (next !== undefined && destinationOf(next) === destinationOf(before)) driver.close();
      else this.#retiring.set(id, driver.retire());
    }
    for (const demand of demands) {
      const { id } = demand.channel;
      const driver =
        this.#drivers.get(id) ??
        new SirenDriver(demand, this.#open(demand.channel), new SirenLog(id, this.#tallies), this.#retiring.get(id));
      this.#retiring.delete(id);
      this.#drivers.set(id, driver);
      driver.update(demand);
    }
    if (demands.length > 0) (this.#stall ??= setTimeout(() => this.release(), STALL_MS).unref()).refresh();
  }

  /** Stops driving the sirens without switching them. Their own timers do that unless another coordinator follows. */
  release(): void {
    clearTimeout(this.#stall);
    this.#stall = undefined;
    for (const driver of this.#drivers.values()) driver.close();
    this.#drivers.clear();
  }

  /** A delivery succeeds once the device has the channel's current state. */
  async send(channel: ChannelVersion, { id, notice, dueMs }: OutgoingMessage): Promise<Sent> {
    const driver = await this.#find(channel);
    if (notice === undefined) return (await driver?.flush()) ?? NOT_COORDINATING;
    const sent =
      Date.now() - dueMs > MAX_TEST_AGE_MS
        ? sendFailure('the test waited too long for the notifier', 'recipient')
        : ((await driver?.test(id)) ?? NOT_COORDINATING);
    // A retry would sound the siren when nobody expects it.
    return sent.ok ? sent : { ...sent, isFinal: true };
  }

  async check(channel: ChannelVersion): Promise<Sent | undefined> {
    const sent = await (await this.#find(channel))?.check();
    return sent === NOT_COORDINATING ? undefined : sent;
  }

  async #find({ id, version }: ChannelVersion): Promise<SirenDriver | undefined> {
    const deadlineMs = performance.now() + stretchable(DIRECTORY_WAIT_MS);
    for (;;) {
      const driver = this.#drivers.get(id);
      if (driver !== undefined && driver.demand.channel.version >= version) return driver;
      if (performance.now() > deadlineMs) return undefined;
      await delay(POLL_INTERVAL_MS, undefined, { ref: false });
    }
  }
}

function destinationOf({ configuration: settings }: StoredChannel): string {
  if (settings.kind === 'mqtt') return [settings.url, settings.topic, settings.discovery_prefix].join(' ');
  return settings.kind === 'webhook' ? `${settings.preset} ${settings.url}` : '';
}
