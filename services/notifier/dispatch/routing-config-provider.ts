import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { getsDrillsByDefault } from '../../../core/residents/audience.ts';
import type { SendResult } from '../../../core/notifications/delivery.ts';
import type { RoutingConfig, RoutingChannel } from '../../../core/notifications/routing.ts';
import { channelTraitsOf } from '../channels/channel-type.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import type { NotifierRegistryCache } from '../directory/registry-cache.ts';
import { notificationLogFields } from '../store/notifier-store.ts';
import type { UncommittedChanges } from './changes.ts';
import {
  channelHealthAfterCheck,
  channelHealthAfterSend,
  initialChannelHealth,
  isPausedTooLong,
  type ChannelHealth,
} from './channel-health.ts';
import type { ChannelSchedulingState } from './channel-scheduler.ts';

/** Name of the log partition for route deliveries. Each other partition holds a share of the subscribers. */
export const ROUTE_DELIVERIES_PARTITION = 'routes';

export interface RoutingSources {
  readonly directory: RoutingDirectory;
  readonly registry: NotifierRegistryCache;
  readonly defaultConcurrency: number;
}

/** The current routing input for reconciliation: the directory, mutes and each channel's health. */
export class RoutingConfigProvider {
  readonly #sources: RoutingSources;
  readonly #changes: UncommittedChanges;
  readonly #health = new Map<string, ChannelHealth>();
  #routing: RoutingConfig | undefined;
  #inputs: readonly unknown[] = [];
  #isHealthChanged = false;

  constructor(sources: RoutingSources, changes: UncommittedChanges) {
    this.#sources = sources;
    this.#changes = changes;
  }

  restore(health: ChannelHealth): void {
    this.#health.set(health.channel, health);
  }

  /** Picks up changes. `configuration` may affect any alert, `health` only those with waiting deliveries. */
  update(nowMs: number): 'configuration' | 'health' | undefined {
    const { directory, registry } = this.#sources;
    for (const health of this.#health.values()) if (isPausedTooLong(health, nowMs)) this.#endPause(health, nowMs);
    const inputs = [directory.revision, registry.mutes, registry.maintenance, registry.places];
    const isEdited = inputs.some((input, index) => input !== this.#inputs[index]);
    if (!isEdited && !this.#isHealthChanged) return undefined;
    if (isEdited) this.#followChannels(nowMs);
    this.#inputs = inputs;
    this.#isHealthChanged = false;
    this.#routing = undefined;
    return isEdited ? 'configuration' : 'health';
  }

  /** Call after the clock was set back, which would extend every pause. */
  endPauses(nowMs: number): void {
    for (const health of this.#health.values()) this.#endPause(health, nowMs);
  }

  of(partition: string): RoutingConfig {
    const routing = (this.#routing ??= this.#build());
    if (partition === ROUTE_DELIVERIES_PARTITION) return routing;
    return { ...routing, routes: [], subscribers: this.#sources.directory.subscribers.get(partition) ?? [] };
  }

  readonly stateOf = (id: string): ChannelSchedulingState => {
    const { directory, defaultConcurrency } = this.#sources;
    const configuration = directory.channels.get(id)?.configuration;
    const traits = configuration && channelTraitsOf(configuration);
    const health = this.#health.get(id);
    return {
      concurrency: traits?.concurrency ?? defaultConcurrency,
      rate: traits?.rate,
      minGapMs: traits?.minGapMs,
      isFailing: Boolean(health?.failure),
      retryNotBeforeMs: health?.retryNotBeforeMs ?? 0,
      pausedUntilMs: health?.pausedUntilMs ?? 0,
    };
  };

  /** @param version the version of the channel's settings that was used */
  observe(channel: string, version: number, source: 'send' | 'check', sent: SendResult, nowMs: number): void {
    const known = this.#health.get(channel);
    if (version < (known?.version ?? 1)) return;
    // A test message reads its channel from PostgreSQL, and can be ahead of the directory.
    const before =
      known?.version === version
        ? known
        : { channel, version, failure: null, retryFromMs: nowMs, retryNotBeforeMs: 0, pausedUntilMs: 0 };
    const after = (source === 'send' ? channelHealthAfterSend : channelHealthAfterCheck)(before, sent, nowMs);
    if (after === known) return;
    this.#set(after);
    const [was, is] = [before.failure, after.failure];
    if (was?.reason === is?.reason && was?.isGone === is?.isGone && before === known) return;
    this.#changes.channels.push({ id: channel, version, failure: is });
    this.#isHealthChanged = true;
  }

  #followChannels(nowMs: number): void {
    const { channels } = this.#sources.directory;
    for (const channel of channels.values()) {
      const known = this.#health.get(channel.id);
      if ((known?.version ?? 0) < channel.version) this.#set(initialChannelHealth(channel, known !== undefined, nowMs));
      else if (known?.version === channel.version && (known.failure === null) !== (channel.failing_since === null)) {
        // Write the health again: PostgreSQL is behind, or Redis lost the state that it was written from.
        this.#changes.channels.push({ id: channel.id, version: channel.version, failure: known.failure });
      }
    }
    for (const id of this.#health.keys()) {
      if (channels.has(id)) continue;
      this.#health.delete(id);
      this.#changes.fields.set(notificationLogFields.health(id), undefined);
    }
  }

  #endPause(health: ChannelHealth, nowMs: number): void {
    this.#set({ ...health, retryFromMs: Math.min(health.retryFromMs, nowMs), retryNotBeforeMs: 0, pausedUntilMs: 0 });
    this.#isHealthChanged = true;
  }

  #set(health: ChannelHealth): void {
    this.#health.set(health.channel, health);
    this.#changes.fields.set(notificationLogFields.health(health.channel), health);
  }

  #build(): RoutingConfig {
    const { directory, registry } = this.#sources;
    const channels: RoutingChannel[] = [];
    const disabledChannels = new Map<string, RoutingChannel>();
    for (const { id, zones, disabled, configuration } of directory.channels.values()) {
      const { failure = null, retryFromMs = 0 } = this.#health.get(id) ?? {};
      const traits = { ...channelTraitsOf(configuration), getsDrills: getsDrillsByDefault(configuration) };
      const channel = { id, zones, ...traits, isFailing: failure !== null, retryFromMs };
      if (disabled || failure?.isGone === true) disabledChannels.set(id, channel);
      else channels.push(channel);
    }
    const servers = channels.filter(({ isMail, zones }) => isMail && zones === null);
    const plain = servers.filter(({ hasRecipients }) => !hasRecipients);
    return {
      routes: [...directory.routes.values()],
      people: directory.accounts,
      channels: new Map(channels.map((channel) => [channel.id, channel])),
      disabledChannels,
      stoppedMails: directory.stoppedMails,
      deviceTags: directory.deviceTags,
      mutes: registry.mutes,
      maintenance: registry.maintenance,
      isEarthquakeRule: (id) => {
        const rule = registry.rules.get(id)?.rule;
        return rule !== undefined && isEarthquakeRule(rule);
      },
      places: registry.places,
      zoneOutline: (zone) => registry.peekZoneShape(zone)?.outline,
      subscribers: [],
      subscriberChannels: (plain.length > 0 ? plain : servers).map(({ id }) => id),
    };
  }
}
