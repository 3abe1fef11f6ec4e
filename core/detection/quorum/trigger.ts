import type { CapStatus } from '../../alerts/alert.ts';
import type { Position } from '../../geo/position.ts';
import type { MotionReport } from '../../seismology/motion.ts';

/** What a rule has found at one device: a vote, not an alert. */
export interface Trigger {
  /** Names it for as long as it is known. */
  readonly id: string;
  readonly rule: string;
  readonly device: string;
  readonly site: string | null;
  readonly owner: string | null;
  readonly position: Position;
  readonly zones: readonly string[];
  /** Of the device: what an exercise shakes is no reason to act. */
  readonly status: CapStatus;
  readonly metric: string;
  /** When it began, Unix microseconds by the device's clock. */
  readonly onsetUs: number;
  /** Largest amplitude so far, in the unit of the metric. */
  readonly peak: number;
  /** Of the metric, where it has one. */
  readonly unit?: string | undefined;
  /** The peak is a difference or a change: another unit scales it, and does not shift it. */
  readonly isChange?: true | undefined;
  /** Set once it has joined an earthquake but stays open, because it may be the next one: the subject of the newest event at that time. */
  readonly codaOf?: string | undefined;
  /** The station had been moving since an earlier sharp onset. */
  readonly isInCoda?: true | undefined;
  /** It is no timed onset: the motion emerged from the noise at about that time. */
  readonly isEmergent?: true | undefined;
}

/** `updated`: it has become stronger. `moving`: only the ground motion is news. */
export interface TriggerNews {
  readonly kind: 'raised' | 'updated' | 'cleared' | 'moving';
  readonly trigger: Trigger;
  readonly motion?: StationMotion | undefined;
}

export interface StationMotion extends MotionReport {
  /** Of the device's class. What is carried around shakes for other reasons. */
  readonly isFixed: boolean;
}

/** The newest report of a station whose ground is moving. */
export interface MovingStation extends StationMotion {
  /** Identifies the station; its onset and peak are the report's. */
  readonly trigger: Trigger;
}

/** A device that could trigger: it is healthy and online. */
export interface Listener {
  readonly device: string;
  readonly site: string | null;
  readonly owner: string | null;
  readonly position: Position;
  /** Of its newest reading, Unix microseconds by its clock. */
  readonly heardUntilUs: number;
}

/** The devices around, as far as they are known to be there. */
export interface Network {
  listeners(around: Position, radiusM: number): Iterable<Listener>;
  /** By device. Empty where the triggers are not over acceleration. */
  readonly moving?: ReadonlyMap<string, MovingStation> | undefined;
  /** Whether a device is in quarantine. Such devices are no listeners, but may be in `moving`. */
  readonly isExcluded?: ((device: string) => boolean) | undefined;
}

type Voter = Pick<Trigger, 'device' | 'site' | 'owner'>;

/** Who has voted; whoever is of the same site or owner as somebody who has votes no more. */
export class Votes {
  readonly #given = new Set<string>();

  /** @returns whether it counts */
  take({ device, site, owner }: Voter): boolean {
    const names = [`device ${device}`];
    if (site !== null) names.push(`site ${site}`);
    if (owner !== null) names.push(`owner ${owner}`);
    if (names.some((name) => this.#given.has(name))) return false;
    for (const name of names) this.#given.add(name);
    return true;
  }
}

/** Those that count, the earliest of a site or owner. */
export function votersAmong<T extends Voter>(inOrder: readonly T[]): readonly T[] {
  const votes = new Votes();
  return inOrder.filter((voter) => votes.take(voter));
}

/** By onset. */
export function inOrder(triggers: readonly Trigger[]): readonly Trigger[] {
  return [...triggers].sort((a, b) => a.onsetUs - b.onsetUs);
}
