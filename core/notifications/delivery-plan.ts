import { isNews, isRepeat, isSettled, type Delivery } from './delivery.ts';
import { isAtLeast } from './route-match.ts';
import { OWN_RECIPIENT, type FallbackChain, type Hop } from './routing.ts';
import type { TrackedAlert } from './tracked-alert.ts';

/** A message that one destination should get. */
export type Need = Pick<Delivery, 'purpose' | 'version' | 'kind' | 'severity' | 'status' | 'reason' | 'intensity'> & {
  readonly step?: number;
  /** The index of an escalation step in its route, which is part of the id. */
  readonly stepIndex?: number;
  /** Not before this time, Unix milliseconds. */
  readonly dueMs?: number;
};

/** The alert and route that deliveries belong to. */
export interface Scope {
  readonly alert: TrackedAlert;
  readonly route: string | null;
  readonly everyChannel: boolean;
}

/** Makes a UUID from a name. The same message must get the same id in every process and release. */
export type IdOf = (name: readonly (string | number | null)[]) => string;

/** The next channel starts when the preferred one has not replied for this long. */
export const FALLBACK_AFTER_MS = 5000;

/** The deliveries of one reconciliation: those in the log, and which of them are still wanted. */
export class DeliveryPlan {
  readonly #idOf: IdOf;
  readonly #nowMs: number;
  readonly #byId = new Map<string, Delivery>();
  /** Ids by alert, route and recipient. */
  readonly #byRecipient = new Map<string, string[]>();
  readonly #wanted = new Set<string>();
  readonly #covered = new Set<string>();
  #wakeMs = Infinity;

  constructor(deliveries: readonly Delivery[], idOf: IdOf, nowMs: number) {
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

  isWanted({ id }: Delivery): boolean {
    return this.#wanted.has(id);
  }

  isCovered({ id }: Delivery): boolean {
    return this.#covered.has(id);
  }

  keep(delivery: Delivery): void {
    this.#byId.set(delivery.id, delivery);
    this.#wanted.add(delivery.id);
  }

  /** What a destination has been sent. A person counts as one across channels, unless the route uses every channel. */
  historyOf({ alert, route, everyChannel }: Scope, { channel, recipient }: Hop): readonly Delivery[] {
    const all = this.#ofRecipient(alert.id, route, recipient);
    return recipient === OWN_RECIPIENT || everyChannel ? all.filter((each) => each.channel === channel.id) : all;
  }

  /** Plans a message on the first channel of the chain, and on each next one while those before it are in trouble. */
  want(scope: Scope, chain: FallbackChain, needOf: (hop: Hop, position: number) => Need | undefined): void {
    const tried: Delivery[] = [];
    let coveredUpTo = 0;
    for (const [position, hop] of chain.entries()) {
      const need = needOf(hop, position);
      if (need === undefined) {
        const delivered = this.historyOf(scope, hop).filter(({ state }) => state === 'delivered');
        // An escalation is for one person, whom a fixed destination does not replace.
        if (hop.recipient === OWN_RECIPIENT && tried.some(isPersonalEscalation)) break;
        coveredUpTo = Math.max(0, ...delivered.map(({ sentVersion = 0 }) => sentVersion));
        break;
      }
      const delivery = this.#plan(scope, hop, need, tried, chain.slice(position + 1));
      tried.push(delivery);
      if (position === chain.length - 1 || !this.#isInTrouble(delivery, hop, scope)) break;
    }
    for (const { id, version } of tried) (version <= coveredUpTo ? this.#covered : this.#wanted).add(id);
  }

  #isInTrouble(delivery: Delivery, { channel }: Hop, { alert, route }: Scope): boolean {
    const { dueMs, attempts, state, inFlightSinceMs = Infinity } = delivery;
    if (dueMs > this.#nowMs) return false;
    // For a pressing alert, the time in the channel's queue counts too.
    const isPressing =
      alert.end === null && (alert.ruleKind === 'quorum' || isAtLeast(alert.latest.severity, 'Severe'));
    const overdueMs = (isPressing && route !== null ? dueMs : inFlightSinceMs) + FALLBACK_AFTER_MS;
    this.wakeAt(overdueMs);
    return channel.isFailing || attempts > 0 || state === 'failed' || overdueMs <= this.#nowMs;
  }

  #plan(scope: Scope, hop: Hop, need: Need, tried: readonly Delivery[], later: FallbackChain): Delivery {
    const { purpose, version, kind, severity, status, reason, intensity, step = 0, dueMs = 0 } = need;
    const existing = this.#ofRecipient(scope.alert.id, scope.route, hop.recipient).find(
      (each) =>
        each.channel === hop.channel.id &&
        each.version === version &&
        each.step === step &&
        (isNews(each) ? isNews(need) : each.purpose === purpose),
    );
    const isClosed = existing !== undefined && (existing.state === 'failed' || isSettled(existing));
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
      existing.intensity === intensity;
    if (isUnchanged) return existing;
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
        insteadOf: tried[0]?.id ?? null,
        attempts: 0,
      }),
      ...{ purpose, kind, severity, status, reason, intensity },
      state: 'waiting',
      note: isWaiting ? existing.note : null,
      dueMs: due,
      doneMs: undefined,
    };
    this.#add(delivery);
    return delivery;
  }

  #newId(scope: Scope, hop: Hop, need: Need, previous: Delivery | undefined): string {
    const name = nameOf(scope, hop, need, previous);
    const id = this.#idOf(name);
    // Released names leave out the channel and the step, so a route edit can make two messages collide.
    return this.#byId.has(id) ? this.#idOf([...name, hop.channel.id, need.version, need.step ?? 0]) : id;
  }

  #ofRecipient(alert: string, route: string | null, recipient: string): readonly Delivery[] {
    return (this.#byRecipient.get(`${alert}|${route}|${recipient}`) ?? []).flatMap((id) => this.#byId.get(id) ?? []);
  }

  #add(delivery: Delivery): void {
    const { id, alert, route, recipient } = delivery;
    if (!this.#byId.has(id)) {
      const key = `${alert}|${route}|${recipient}`;
      this.#byRecipient.set(key, [...(this.#byRecipient.get(key) ?? []), id]);
    }
    this.#byId.set(id, delivery);
    if (isRepeat(delivery)) this.#wanted.add(id);
  }
}

const isPersonalEscalation = ({ purpose, recipient }: Delivery): boolean =>
  purpose === 'escalation' && recipient !== OWN_RECIPIENT;

/** These names are part of the wire format: receivers deduplicate by the id. */
function nameOf(
  { alert, route, everyChannel }: Scope,
  { channel, recipient }: Hop,
  { purpose, version, kind, step = 0, stepIndex = step }: Need,
  previous: Delivery | undefined,
): Parameters<IdOf>[0] {
  const cause = purpose === 'summary' ? 'alert' : purpose;
  if (previous === undefined) {
    if (route === null && kind === 'updated') return ['subscriber', alert.id, recipient, kind, version];
    if (route === null) return ['subscriber', alert.id, recipient, kind === 'cancelled' ? 'cancelled' : 'told'];
    return ['delivery', alert.id, version, route, cause, stepIndex, recipient, everyChannel ? channel.id : ''];
  }
  if (recipient === OWN_RECIPIENT) return ['instead', alert.id, version, route, purpose, channel.id];
  return ['instead', previous.id, channel.id, ...(previous.recipient === recipient ? [] : [recipient])];
}
