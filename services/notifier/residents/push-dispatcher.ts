import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { WebPushSubscription } from '../../../contracts/operations/channels.ts';
import type { ResidentPushPayload } from '../../../contracts/residents/push-payload.ts';
import type { PushPreferences } from '../../../contracts/residents/push-subscriber.ts';
import type { ResidentSettings } from '../../../contracts/residents/settings.ts';
import {
  isAfterDrill,
  isEndWithheld,
  sharesClosing,
  yieldToAdvice,
  type LocalEarthquake,
} from '../../../core/place-warning/briefing.ts';
import { isOngoing, NOT_TOLD, TOLD_LEVEL, type PlaceWarning, type Told } from '../../../core/place-warning/decide.ts';
import { earthquakeOfTransition } from '../../../core/place-warning/earthquake.ts';
import { isForResidents, PAGE_EXERCISE_RULE } from '../../../core/residents/audience.ts';
import { toLocalWarning, wordWarning, type LocalWarning } from '../../../core/residents/wording.ts';
import type { OfficialListings } from '../../../platform/redis/official-listings.ts';
import type { TallyWriter } from '../../../platform/redis/tallies.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import type { WebPush } from '../../../platform/sending/web/web-push.ts';
import { escapeAndTruncate } from '../channels/message-text.ts';
import { PushLane } from './push-lane.ts';
import { PushLedger, toLedgerEntry, type LedgerHash } from './push-ledger.ts';
import { EarthquakePushes, sendOrderOf } from './push-plan.ts';

export interface PushSubscriber extends PushPreferences {
  readonly id: string;
  readonly subscription: WebPushSubscription;
  /** Identifies the push service. */
  readonly service: string;
}

export interface PushDispatcherOptions {
  /** Must not reject. */
  readonly send: (subscriber: PushSubscriber, push: WebPush) => Promise<Sent>;
  /** Called when a subscriber's number in an earthquake's ledger has risen. */
  readonly onLevel: (hash: LedgerHash, alertId: string, subscriberId: string, level: number) => void;
  readonly now: () => number;
  readonly tallies?: Pick<TallyWriter, 'add' | 'setOnce'>;
}

interface Hold {
  readonly untilMs: number;
  readonly failures: number;
  /** What the push service refused for good. Only other news is tried. */
  readonly refused?: Told;
}

interface PushedEarthquake {
  transition: Transition;
  pushes: EarthquakePushes;
  readonly ledger: PushLedger;
  /** Subscribers with a request in flight or a failed one. */
  readonly holds: Map<string, Hold>;
}

interface Job {
  readonly due: PlaceWarning;
  /** The second alerts that a closing also ends. */
  readonly closes: readonly PlaceWarning[];
  readonly order: number;
  readonly earthquake: PushedEarthquake;
  readonly subscriber: PushSubscriber;
}

export type PushSettings = Pick<ResidentSettings, 'mode' | 'instructions'>;

/** From an alert's last transition until its farthest closing has expired, even for an M9.5. */
export const EARTHQUAKE_RETENTION_MS = 30 * 60_000;
/** Push services accept 4,096 bytes, and those that pass a push on in base64 about a third less. */
const MAX_INSTRUCTIONS_BYTES = 1800;
const FIRST_RETRY_MS = 500;
const MAX_RETRY_MS = 15_000;
const TEST_LASTS_MS = 60_000;
const NONE: readonly PlaceWarning[] = [];

/** Compares what each subscriber should know with what they were sent, and sends the difference. */
export class PushDispatcher {
  listings: OfficialListings = new Map();
  readonly #options: PushDispatcherOptions;
  readonly #earthquakes = new Map<string, PushedEarthquake>();
  readonly #lanes = new Map<string, PushLane<Job>>();
  #instructions = '';
  #drills: readonly PushedEarthquake[] = [];

  constructor(options: PushDispatcherOptions) {
    this.#options = options;
  }

  get alertIds(): readonly string[] {
    return [...this.#earthquakes.keys()];
  }

  get isIdle(): boolean {
    return [...this.#lanes.values()].every((lane) => lane.isEmpty);
  }

  /** Returns whether the transition is about an earthquake. It takes effect with the next `plan`. */
  receive(transition: Transition): boolean {
    const known = this.#earthquakes.get(transition.alert_id);
    const { origin, shaking, warning_history: history } = transition.evidence;
    if ((shaking ?? history ?? known) === undefined) return false;
    const next = earthquakeOfTransition(transition);
    // If a worker of release 0.4.0 cancels an orphaned alert, nothing in the transition locates the earthquake.
    const before = next.end !== undefined && (origin ?? history) === undefined ? known?.pushes.earthquake : undefined;
    const pushes = new EarthquakePushes(
      before ? { ...before, end: next.end, publishedMs: next.publishedMs } : next,
      known?.pushes,
    );
    this.#earthquakes.set(
      transition.alert_id,
      Object.assign(known ?? { ledger: new PushLedger(), holds: new Map() }, { transition, pushes }),
    );
    return true;
  }

  /** Takes over what another process recorded. */
  restore(hash: LedgerHash, alertId: string, recorded: Readonly<Record<string, string>>): void {
    const ledger = this.#earthquakes.get(alertId)?.ledger;
    for (const [id, level] of Object.entries(recorded)) ledger?.raise(hash, id, Number(level));
  }

  /** Replaces all queues. Call it regularly: it also releases retries and closings, and reorders by arrival. */
  plan({ mode, instructions }: PushSettings, subscribers: readonly PushSubscriber[]): void {
    const nowMs = this.#options.now();
    const jobs: Job[] = [];
    this.#instructions = fitInstructions(instructions);
    this.#drills = [...this.#earthquakes.values()].filter(({ pushes }) => pushes.earthquake.purpose === 'drill');
    const warningsFor = this.#createWarningLookup(mode, nowMs);
    for (const [id, earthquake] of this.#earthquakes) {
      const { transition, pushes, ledger, holds } = earthquake;
      // Warnings that were sent before the page was switched off still get their end.
      const mayWarn = isForResidents(mode, transition) && transition.rule !== PAGE_EXERCISE_RULE;
      if (nowMs - transition.decided_us / 1000 > EARTHQUAKE_RETENTION_MS) this.#earthquakes.delete(id);
      else if (mayWarn || !ledger.isEmpty) {
        for (const subscriber of subscribers) {
          const hold = holds.get(subscriber.id);
          if ((hold?.untilMs ?? 0) > nowMs) continue;
          const alone = pushes.findDue(subscriber, ledger.toldOf(subscriber.id), nowMs);
          if (alone === undefined || isRefused(alone, hold)) continue;
          const due = yieldToAdvice(alone, () => warningsFor(subscriber), nowMs);
          const isAllowed = isOngoing(due) ? mayWarn : !isEndWithheld(due, warningsFor(subscriber), nowMs);
          if (!isAllowed) continue;
          const closes = isOngoing(due) ? NONE : warningsFor(subscriber).filter((each) => sharesClosing(each, due));
          jobs.push({ due, closes, order: sendOrderOf(due, nowMs), earthquake, subscriber });
        }
      }
    }
    const queues = new Map([...this.#lanes.keys()].map((service): [string, Job[]] => [service, []]));
    for (const job of jobs.sort((a, b) => a.order - b.order)) {
      const { service } = job.subscriber;
      if (queues.get(service)?.push(job) === undefined) queues.set(service, [job]);
    }
    for (const [service, queue] of queues) {
      const lane = this.#lanes.get(service) ?? new PushLane((job: Job) => this.#run(job));
      this.#lanes.set(service, lane);
      lane.replace(queue);
    }
  }

  /** Gives all of a subscriber's real warnings. Cached, because several ends can be waiting during a sequence. */
  #createWarningLookup(mode: PushSettings['mode'], nowMs: number) {
    const real = [...this.#earthquakes.values()].filter(
      ({ transition }) => transition.status === 'Actual' && isForResidents(mode, transition),
    );
    const known = new Map<PushSubscriber, readonly LocalEarthquake[]>();
    return (subscriber: PushSubscriber): readonly LocalEarthquake[] => {
      const warnings =
        known.get(subscriber) ??
        real.map(({ pushes, ledger }) => pushes.warningFor(subscriber, ledger.toldOf(subscriber.id), nowMs));
      known.set(subscriber, warnings);
      return warnings;
    };
  }

  async sendTest(subscriber: PushSubscriber): Promise<void> {
    const endsMs = this.#options.now() + TEST_LASTS_MS;
    const warning = { purpose: 'test', isCancelled: false, place: subscriber.place, endsMs } as const;
    await this.#send(subscriber, warning, 'test', endsMs);
  }

  async #run({ earthquake: { holds }, subscriber, due, closes }: Job): Promise<void> {
    const { now } = this.#options;
    if (now() >= due.expiresMs) return;
    const failures = holds.get(subscriber.id)?.failures ?? 0;
    holds.set(subscriber.id, { untilMs: Infinity, failures });
    const sentMs = now();
    const warning = toLocalWarning(due, subscriber.place, this.listings.get(due.id));
    const drills = this.#drills.map(({ pushes }) => pushes.warningFor(subscriber, NOT_TOLD, sentMs));
    const worded = isAfterDrill(drills, sentMs) ? { ...warning, isAfterDrill: true } : warning;
    const sent = await this.#send(subscriber, worded, due.id, due.expiresMs, closes);
    this.#count(due, subscriber, sentMs, sent.ok);
    if (sent.ok) {
      this.#record(due.id, subscriber, due.told);
      for (const { id, told } of closes) this.#record(id, subscriber, { ...told, end: 'closed' });
    } else if (sent.mayHaveArrived === true) this.#record(due.id, subscriber, { level: TOLD_LEVEL.maybe });
    if (sent.ok) holds.delete(subscriber.id);
    else if (sent.isGone === true) return;
    else if (sent.isFinal === true) holds.set(subscriber.id, { untilMs: 0, failures, refused: due.told });
    else {
      const backoffMs = Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * 2 ** failures);
      const untilMs = now() + Math.max(backoffMs, (sent.retryAfterS ?? 0) * 1000);
      holds.set(subscriber.id, { untilMs, failures: failures + 1 });
    }
  }

  #record(alertId: string, { id }: PushSubscriber, told: Told): void {
    const [hash, level] = toLedgerEntry(told);
    const hasRisen = this.#earthquakes.get(alertId)?.ledger.raise(hash, id, level);
    if (hasRisen === true) this.#options.onLevel(hash, alertId, id, level);
  }

  #count({ id, announce }: PlaceWarning, { position }: PushSubscriber, sentMs: number, isAccepted: boolean): void {
    const { tallies } = this.#options;
    if (!isAccepted) return tallies?.add(id, 'push-failures');
    if (announce !== 'first' && announce !== 'renewed') return tallies?.add(id, 'push-updates');
    tallies?.add(id, `pushes|${position.lat}|${position.lon}|${Math.floor(sentMs / 1000)}`);
    tallies?.setOnce(id, 'first-push', sentMs);
  }

  #send(subscriber: PushSubscriber, given: LocalWarning, tag: string, expiresMs: number, closed = NONE): Promise<Sent> {
    const { language } = subscriber;
    const sentMs = this.#options.now();
    // Service workers word a closing by its `endsMs`, which may come from a server whose clock is ahead.
    const warning = given.announce === 'closing' ? { ...given, endsMs: Math.min(given.endsMs, sentMs - 1) } : given;
    const url = warning.purpose === 'test' ? '/public' : pathOf(tag);
    const closes = closed.length === 0 ? undefined : closed.map(({ id }) => pathOf(id));
    const text = wordWarning(warning, language, sentMs);
    const instructions =
      (warning.announce === 'closing' && warning.purpose === 'actual' && this.#instructions) || undefined;
    const payload: ResidentPushPayload = { tag, ...text, url, language, sentMs, warning, instructions, closes };
    const ttlS = Math.floor((expiresMs - sentMs) / 1000);
    return this.#options.send(subscriber, { payload, ttlS, topic: tag.replaceAll('-', '') });
  }
}

const pathOf = (alertId: string): string => `/public/earthquakes/${alertId}`;

const isRefused = ({ told }: PlaceWarning, hold: Hold | undefined): boolean =>
  hold?.refused?.level === told.level && hold.refused.end === told.end;

/** Truncates by the size in JSON. */
function fitInstructions(text: string): string {
  const escape = (part: string): string => JSON.stringify(part).slice(1, -1);
  return JSON.parse(`"${escapeAndTruncate(text, MAX_INSTRUCTIONS_BYTES, { unit: 'bytes', escape })}"`) as string;
}
