/**
 * Keeps postponing a scheduled ntfy message, which is delivered once Telltale no longer does. Only the server's clock
 * decides what is due, so a step of this machine's clock changes nothing. A shutdown does not cancel the message,
 * because a UPS also shuts down cleanly.
 */
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { HealthReport } from '../../../control/system/health/report.ts';
import type { SwitchStatus } from '../../../core/health/installation.ts';
import { capabilityStoppedBy } from '../../../core/health/pipeline.ts';
import { DAY_MS, MINUTE_MS } from '../../../core/time/units.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import type { NtfyConfiguration } from '../channels/ntfy/ntfy-schedule.ts';
import { splitTopicUrl } from '../channels/presets/ntfy-topic.ts';
import type { createChannelSenders } from '../channels/open-senders.ts';
import type { Language } from '../messages/texts.ts';
import { buildBackNotice, buildStoppedNotice } from './notice-text.ts';
import { sendToAdmins, type AdminSenderContext } from './send-to-admins.ts';

/** Costs 72 messages a day, and leaves 10 minutes for a restart. */
const PERIODS_MS = { 'renew switch': 20 * MINUTE_MS, 'delay switch': 30 * MINUTE_MS, 'retry switch': 2 * MINUTE_MS };
/** ntfy sends the messages that are due every 10 s. The all-clear must not overtake one. */
const DELIVERY_MS = 12_000;
const SEAL_CONTEXT = { table: 'redis', column: redisKeys.deadManSwitches, row: '' };
const OK = { ok: true } as const;

/** When Telltale was last heard, when the message was delivered, and when Telltale was back. */
type Firing = Readonly<Record<'heardMs' | 'atMs' | 'backMs', number>>;

/** Encrypted in Redis. Times are Unix milliseconds by the server's clock. */
interface SwitchRecord {
  /** Allows a cancellation after the channel is gone. */
  readonly configuration: NtfyConfiguration;
  id: string;
  /** Absent while nothing is scheduled. */
  dueMs?: number | undefined;
  /** Present while an all-clear is owed. */
  fired?: Firing | undefined;
}

export interface DeadManSwitchContext extends AdminSenderContext {
  readonly sender: ReturnType<typeof createChannelSenders>;
  readonly redis: Redis;
  readonly isCoordinator: () => boolean;
  /** Whether the recipient gets the notice of a gap in ingest after this time, which is then its all-clear. */
  readonly getsDowntimeNotice: (recipientKey: string, afterMs: number) => boolean;
  readonly pausesMs?: Readonly<Record<string, number>> | undefined;
}

type SwitchChannel = StoredChannel & { readonly configuration: NtfyConfiguration };

const hasSwitch = (channel: StoredChannel): channel is SwitchChannel =>
  !channel.disabled && channel.configuration.kind === 'webhook' && channel.configuration.dead_man_switch === true;

/** Unlike the heartbeat URL, the message ignores faults that stop no alert, and those of other channels. */
const canAlert = ({ snapshot }: HealthReport): boolean =>
  !snapshot.platform.map(capabilityStoppedBy).some((stopped) => stopped === 'rules' || stopped === 'notifications');

export class DeadManSwitch {
  /** Undefined unless this process coordinates. */
  statuses: readonly SwitchStatus[] | undefined;
  readonly #context: DeadManSwitchContext;
  readonly #periodsMs: typeof PERIODS_MS;
  /** The last check of each topic, with the channel's version and the monotonic time. */
  readonly #checks = new Map<string, { version: number | undefined; atMs: number; status?: SwitchStatus }>();

  constructor(context: DeadManSwitchContext) {
    this.#context = context;
    this.#periodsMs = { ...PERIODS_MS, ...context.pausesMs };
  }

  async pass(report: HealthReport | undefined): Promise<void> {
    const { directory, redis, sender, isCoordinator } = this.#context;
    if (!isCoordinator() || directory.revision === undefined || !report) return (this.statuses = undefined);
    const channels = new Map([...directory.channels.values()].filter(hasSwitch).map((one) => [this.#keyOf(one), one]));
    const stored = await redis.hgetall(redisKeys.deadManSwitches);
    const checkIfDue = async (key: string): Promise<void> => {
      const channel = channels.get(key);
      const last = this.#checks.get(key);
      const check = { version: channel?.version, atMs: performance.now() };
      if (last && last.version === check.version && check.atMs - last.atMs < this.#periodsMs['retry switch']) return;
      if (channel && !canAlert(report)) return;
      this.#checks.set(key, check);
      const isWanted = channel !== undefined && sender.ntfyQuota.allows(channel.configuration, 'switch');
      const sent = await this.#check(key, stored[key], channel, isWanted);
      if (!isWanted) return;
      const isPrivate = await sender.isPrivate(channel.configuration.url);
      const status = { name: channel.name, isPrivate, ...(!sent.ok && { failure: sent.failure }) };
      this.#checks.set(key, { ...check, status });
    };
    await Promise.all([...new Set([...channels.keys(), ...Object.keys(stored)])].map(checkIfDue));
    this.statuses = [...channels.keys()].flatMap((key) => this.#checks.get(key)?.status ?? []);
  }

  /** Also begins every sequence id, so that the message is found without Redis. Two installations never share it. */
  #keyOf({ configuration }: SwitchChannel): string {
    const { root, topic } = splitTopicUrl(configuration.url);
    return this.#context.keyRing.hash('switch', `${root.host}${root.pathname}${topic}`).toString('hex', 0, 12);
  }

  async #check(key: string, sealed: string | undefined, channel: SwitchChannel | undefined, isWanted: boolean) {
    const { sender, keyRing, redis, registry } = this.#context;
    const { 'delay switch': delayMs, 'renew switch': renewMs } = this.#periodsMs;
    const stored = parseRecord(sealed, keyRing);
    const configuration = channel?.configuration ?? stored?.configuration;
    if (!configuration) return await this.#forget(key);
    const server = await sender.ntfySchedule.read(configuration, key);
    if ('ok' in server) return channel || Date.now() < (stored?.dueMs ?? 0) + DAY_MS ? server : await this.#forget(key);
    const { nowMs, pending } = server;
    const record: SwitchRecord = { id: key, ...stored, ...pending, configuration };
    if (record.dueMs !== undefined && nowMs >= record.dueMs) {
      if (nowMs < record.dueMs + DELIVERY_MS) return OK;
      record.fired = { heardMs: record.dueMs - delayMs, atMs: record.dueMs, ...record.fired, backMs: nowMs };
      // Android does not ring for a message that replaces one.
      record.id = `${key}-${record.dueMs}`;
      record.dueMs = undefined;
    } else if (channel && record.fired && (await this.#sendAllClear(channel, record.fired))) record.fired = undefined;
    let sent: Sent = OK;
    if (isWanted && (record.dueMs ?? 0) - nowMs <= delayMs - renewMs) {
      const { language, time_zone: timeZone } = registry.settings;
      const notice = buildStoppedNotice(nowMs, { language, timeZone, nowMs: nowMs + delayMs });
      sent = await sender.ntfySchedule.put(configuration, record.id, notice, delayMs);
      if (sent.ok) record.dueMs = nowMs + delayMs;
    } else if (!isWanted && record.dueMs !== undefined) {
      if ((await sender.ntfySchedule.cancel(configuration, record.id)).ok) record.dueMs = undefined;
    }
    if (!channel && record.dueMs === undefined) return await this.#forget(key);
    const json = JSON.stringify(record);
    if (json !== JSON.stringify(stored))
      await redis.hset(redisKeys.deadManSwitches, key, keyRing.seal(json, SEAL_CONTEXT));
    return sent;
  }

  async #forget(key: string): Promise<Sent> {
    await this.#context.redis.hdel(redisKeys.deadManSwitches, key);
    return OK;
  }

  /** Follows one check after Telltale is back, when a gap in ingest is known. Returns false to be tried again. */
  async #sendAllClear(channel: SwitchChannel, { heardMs, atMs, backMs }: Firing): Promise<boolean> {
    const { registry, getsDowntimeNotice } = this.#context;
    const recipient = { key: `channel:${channel.id}`, isMachine: false, chain: [channel] };
    if (getsDowntimeNotice(recipient.key, atMs)) return true;
    const build = (language: Language) =>
      buildBackNotice(heardMs, backMs, { language, timeZone: registry.settings.time_zone, nowMs: Date.now() });
    return await sendToAdmins(this.#context, { health: 'notice', build }, [recipient]);
  }
}

/** Undefined if the key ring has lost the record's key. */
function parseRecord(sealed: string | undefined, keyRing: DeadManSwitchContext['keyRing']): SwitchRecord | undefined {
  try {
    return JSON.parse(keyRing.open(sealed ?? '', SEAL_CONTEXT)) as SwitchRecord;
  } catch {
    return undefined;
  }
}
