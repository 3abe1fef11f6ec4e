import { DAY_MS } from '../time/units.ts';
import {
  deliveryTrackKey,
  firstDueMsOf,
  isAlertEndNotification,
  isStateUpdate,
  isResend,
  isDeliverySettled,
  type Delivery,
} from './delivery.ts';
import { FIXED_RECIPIENT_KEY, type FallbackChain, type ChannelRecipient } from './routing.ts';
import type { TrackedAlert } from './tracked-alert.ts';

/** A notification that one destination should receive. */
export type RequiredNotification = Pick<
  Delivery,
  'purpose' | 'version' | 'kind' | 'severity' | 'status' | 'reason' | 'intensity' | 'placeIntensities'
> & {
  readonly step?: number;
  /** Index of the escalation step in its route; part of the delivery id. */
  readonly stepIndex?: number;
  /** Why the notification waits. */
  readonly note?: string;
  /** Earliest send time, in Unix milliseconds. */
  readonly dueMs?: number;
};

export interface DeliveryScope {
  readonly alert: TrackedAlert;
  readonly route: string | null;
  readonly everyChannel: boolean;
  /** Set for the messages that the alert carries for its group. */
  readonly cause?: string | undefined;
  /** The fallback does not wait for a channel's queue. */
  readonly isUrgent?: boolean;
  /** Since when the alert has had changes that no reconciliation has seen, in Unix milliseconds. */
  readonly changedMs?: number | undefined;
}

/** Derives a UUID from a name. A notification must get the same id in every process and release. */
export type DeliveryIdFactory = (name: readonly (string | number | null)[]) => string;

/** The next channel starts when the preferred one has not replied for this long. */
export const CHANNEL_FALLBACK_DELAY_MS = 5000;

const HOLD_DAYS = 7;

/** A held end stays in the log as a waiting delivery, which survives the loss of Redis. Each plan postpones it anew. */
export const heldUntilMs = (nowMs: number): number => (Math.floor(nowMs / DAY_MS) + HOLD_DAYS) * DAY_MS;

/** Working set of one reconciliation: the logged deliveries, and which of them are still required. */
export class DeliveryPlan {
  readonly #idOf: DeliveryIdFactory;
  readonly #nowMs: number;
  readonly #resumedMs: number;
  readonly #byId = new Map<string, Delivery>();
  /** Delivery ids by `deliveryTrackKey`. */
  readonly #byRecipient = new Map<string, string[]>();
  readonly #groupMessages = new Map<string, Delivery>();
  readonly #wanted = new Set<string>();
  readonly #covered = new Set<string>();
  #wakeMs = Infinity;

  constructor(deliveries: readonly Delivery[], idOf: DeliveryIdFactory, nowMs: number, resumedMs: number) {
    this.#resumedMs = resumedMs;
    this.#idOf = idOf;
    this.#nowMs = nowMs;
    for (const delivery of deliveries) this.#add(delivery);
  }

  get deliveries(): readonly Delivery[] {
    return [...this.#byId.values()];
  }

  get wakeMs(): number {
    return this.#wakeMs;
  }

  wakeAt(atMs: number): void {
    if (atMs > this.#nowMs) this.#wakeMs = Math.min(this.#wakeMs, atMs);
  }

  /** Those of the log's deliveries that are about a group. */
  groupMessagesOn(route: string | null): readonly Delivery[] {
    return [...this.#groupMessages.values()].filter((each) => each.route === route);
  }

  has({ id }: Delivery): boolean {
    return this.#byId.has(id);
  }

  isWanted({ id }: Delivery): boolean {
    return this.#wanted.has(id);
  }

  isCovered({ id }: Delivery): boolean {
    return this.#covered.has(id);
  }

  retain(delivery: Delivery): void {
    this.#byId.set(delivery.id, delivery);
    this.#wanted.add(delivery.id);
  }

  /** Deliveries to a destination so far. */
  historyOf(scope: DeliveryScope, hop: ChannelRecipient): readonly Delivery[] {
    return this.selectSentTo(scope, hop, this.#ofRecipient(scope, hop));
  }

  /** A person counts once across channels, unless the route uses every channel. */
  selectSentTo({ everyChannel }: DeliveryScope, hop: ChannelRecipient, all: readonly Delivery[]): readonly Delivery[] {
    const isPerChannel = hop.recipient === FIXED_RECIPIENT_KEY || everyChannel;
    return all.filter(
      ({ recipient, channel }) => recipient === hop.recipient && (!isPerChannel || channel === hop.channel.id),
    );
  }

  /** Plans a notification on the chain's first channel, and on the next while earlier ones fail or are slow. */
  want(
    scope: DeliveryScope,
    chain: FallbackChain,
    needOf: (hop: ChannelRecipient, position: number) => RequiredNotification | undefined,
  ): void {
    const tried: Delivery[] = [];
    let coveredUpTo = 0;
    for (const [position, hop] of chain.entries()) {
      const need = needOf(hop, position);
      if (need === undefined) {
        const delivered = this.historyOf(scope, hop).filter(({ state }) => state === 'delivered');
        // An escalation targets one person, so it does not fall back to a fixed destination.
        if (hop.recipient === FIXED_RECIPIENT_KEY && tried.some(isPersonalEscalation)) break;
        coveredUpTo = Math.max(0, ...delivered.map(({ sentVersion = 0 }) => sentVersion));
        break;
      }
      const delivery = this.#plan(scope, hop, need, tried, chain.slice(position + 1));
      tried.push(delivery);
      // If every channel is failing, they may all have recovered, and trying them together would send duplicates.
      const isBypassed = hop.channel.isFailing && chain.slice(position + 1).some(({ channel }) => !channel.isFailing);
      if (position === chain.length - 1 || !this.#needsFallback(delivery, isBypassed, scope)) break;
    }
    for (const { id, version } of tried) (version <= coveredUpTo ? this.#covered : this.#wanted).add(id);
  }

  /** Records a notification as skipped for a group's message. A start can still be planned later, and an end cannot. */
  cover(
    scope: DeliveryScope,
    hop: ChannelRecipient,
    need: RequiredNotification,
    by: { cause: string; note: string },
  ): void {
    const isRecorded = ({ version, note }: Delivery): boolean => version === need.version && note === by.note;
    const recorded = this.historyOf(scope, hop).find(isRecorded);
    const planned = recorded ?? this.#plan(scope, hop, need, [], []);
    if (planned.state !== 'waiting') return this.retain(planned);
    const isCovered = isAlertEndNotification(need) || undefined;
    this.retain({ ...planned, state: 'skipped', note: by.note, coveredBy: by.cause, isCovered, doneMs: this.#nowMs });
  }

  #needsFallback(delivery: Delivery, isBypassed: boolean, { isUrgent = false }: DeliveryScope): boolean {
    const { dueMs, attempts, state, inFlightSinceMs = Infinity } = delivery;
    if (dueMs > this.#nowMs) return false;
    // For an urgent alert, time spent in the channel's queue counts too, but not a notifier outage.
    const queuedMs = Math.min(inFlightSinceMs, Math.max(dueMs, this.#resumedMs));
    const overdueMs = (isUrgent ? queuedMs : inFlightSinceMs) + CHANNEL_FALLBACK_DELAY_MS;
    this.wakeAt(overdueMs);
    return isBypassed || attempts > 0 || state === 'failed' || overdueMs <= this.#nowMs;
  }

  #plan(
    scope: DeliveryScope,
    hop: ChannelRecipient,
    need: RequiredNotification,
    tried: readonly Delivery[],
    later: FallbackChain,
  ): Delivery {
    const { purpose, version, kind, severity, status, reason, intensity, placeIntensities, step = 0, dueMs = 0 } = need;
    const existing = this.#ofRecipient(scope, hop).find(
      (each) =>
        each.channel === hop.channel.id &&
        each.version === version &&
        each.step === step &&
        (isStateUpdate(each) ? isStateUpdate(need) : each.purpose === purpose),
    );
    const isClosed = existing !== undefined && (existing.state === 'failed' || isDeliverySettled(existing));
    if (existing !== undefined && (isClosed || existing.inFlightSinceMs !== undefined)) return existing;
    const isWaiting = existing?.state === 'waiting';
    const due = dueMs > this.#nowMs ? dueMs : Math.min(isWaiting ? existing.dueMs : Infinity, this.#nowMs);
    const isUnchanged =
      isWaiting &&
      existing.dueMs === due &&
      existing.purpose === purpose &&
      existing.kind === kind &&
      existing.reason === reason &&
      existing.severity === severity &&
      existing.status === status &&
      existing.intensity === intensity &&
      JSON.stringify(existing.placeIntensities) === JSON.stringify(placeIntensities);
    if (isUnchanged) return existing;
    const [preferred] = tried;
    const causedMs = preferred ? firstDueMsOf(preferred) : isStateUpdate(need) ? scope.changedMs : undefined;
    const delivery: Delivery = {
      ...(existing ?? {
        id: this.#newId(scope, hop, need, tried.at(-1)),
        alert: scope.alert.id,
        route: scope.route,
        channel: hop.channel.id,
        recipient: hop.recipient,
        version,
        step,
        fallbacks: later.map(({ channel }) => channel.id),
        insteadOf: preferred?.id ?? null,
        cause: scope.cause,
        attempts: 0,
      }),
      purpose,
      kind,
      severity,
      status,
      reason,
      intensity,
      placeIntensities,
      state: 'waiting',
      note: need.note ?? (isWaiting && existing.attempts > 0 ? existing.note : null),
      dueMs: due,
      firstDueMs: due > this.#nowMs ? undefined : isWaiting ? existing.firstDueMs : causedMs,
      doneMs: undefined,
    };
    this.#add(delivery);
    return delivery;
  }

  #newId(
    scope: DeliveryScope,
    hop: ChannelRecipient,
    need: RequiredNotification,
    previous: Delivery | undefined,
  ): string {
    const name = [
      ...nameOf(scope, hop, need, previous),
      ...(scope.cause === undefined ? [] : [scope.cause, need.step ?? 0]),
    ];
    const id = this.#idOf(name);
    // The released id scheme omits channel and step, so a route edit can make two ids collide.
    return this.#byId.has(id) ? this.#idOf([...name, hop.channel.id, need.version, need.step ?? 0]) : id;
  }

  #ofRecipient({ alert, route, cause }: DeliveryScope, { recipient }: ChannelRecipient): readonly Delivery[] {
    const ids = this.#byRecipient.get(deliveryTrackKey({ alert: alert.id, route, recipient, cause })) ?? [];
    return ids.flatMap((id) => this.#byId.get(id) ?? []);
  }

  #add(delivery: Delivery): void {
    const { id } = delivery;
    if (!this.#byId.has(id)) {
      const key = deliveryTrackKey(delivery);
      this.#byRecipient.set(key, [...(this.#byRecipient.get(key) ?? []), id]);
    }
    this.#byId.set(id, delivery);
    if (delivery.cause !== undefined) this.#groupMessages.set(id, delivery);
    if (isResend(delivery)) this.#wanted.add(id);
  }
}

const isPersonalEscalation = ({ purpose, recipient }: Delivery): boolean =>
  purpose === 'escalation' && recipient !== FIXED_RECIPIENT_KEY;

/** The name from which a delivery id is derived. Must stay stable across releases: receivers deduplicate by id. */
function nameOf(
  { alert, route, everyChannel }: DeliveryScope,
  { channel, recipient }: ChannelRecipient,
  { purpose, version, kind, reason, step = 0, stepIndex = step }: RequiredNotification,
  previous: Delivery | undefined,
): Parameters<DeliveryIdFactory>[0] {
  const cause = purpose === 'summary' ? 'alert' : purpose;
  if (previous === undefined) {
    if (route === null && kind === 'updated') return ['subscriber', alert.id, recipient, kind, version];
    if (route === null && reason === 'resolved') return ['subscriber', alert.id, recipient, reason];
    if (route === null) return ['subscriber', alert.id, recipient, kind === 'cancelled' ? 'cancelled' : 'told'];
    return ['delivery', alert.id, version, route, cause, stepIndex, recipient, everyChannel ? channel.id : ''];
  }
  if (recipient === FIXED_RECIPIENT_KEY) return ['instead', alert.id, version, route, purpose, channel.id];
  return ['instead', previous.id, channel.id, ...(previous.recipient === recipient ? [] : [recipient])];
}
