import type { CapStatus } from '../../alerts/alert.ts';
import type { Position } from '../../geo/position.ts';
import type { MotionReport } from '../../seismology/motion.ts';

/** A detection at one device. It is a vote in a quorum, not an alert. */
export interface Trigger {
  /** Id of the trigger's entry in the trigger stream. */
  readonly id: string;
  readonly rule: string;
  readonly device: string;
  readonly site: string | null;
  readonly owner: string | null;
  readonly position: Position;
  readonly zones: readonly string[];
  /** The device's status, so that exercise devices cannot cause an Actual alert. */
  readonly status: CapStatus;
  readonly metric: string;
  /** Onset time, Unix microseconds by the device's clock. */
  readonly onsetUs: number;
  /** Largest amplitude so far, in the metric's unit. */
  readonly peak: number;
  /** Unit of the metric, if it has one. */
  readonly unit?: string | undefined;
  /** The peak is a difference or a rate, so a unit conversion scales it but applies no offset. */
  readonly isChange?: true | undefined;
  /**
   * Set if the trigger has joined an earthquake but stays open because it may be the next one. Holds the subject of the
   * newest event at that time.
   */
  readonly codaOf?: string | undefined;
  /** The station had been moving since an earlier sharp onset. */
  readonly isInCoda?: true | undefined;
  /** The onset is not a precise pick: the motion emerged gradually from the noise at about that time. */
  readonly isEmergent?: true | undefined;
}

/**
 * An entry of the trigger stream. `updated`: the peak has grown. `moving`: a motion report without a change of the
 * trigger.
 */
export interface TriggerMessage {
  readonly kind: 'raised' | 'updated' | 'cleared' | 'moving';
  readonly trigger: Trigger;
  readonly motion?: StationMotion | undefined;
}

export interface StationMotion extends MotionReport {
  /** Whether the device's class is `fixed`. Mobile devices shake for other reasons. */
  readonly isFixed: boolean;
}

/** The newest report of a station whose ground is moving. */
export interface ShakingStation extends StationMotion {
  /** Identifies the station. Its onset and peak are those of the report. */
  readonly trigger: Trigger;
}

/** A healthy, online station that could trigger. */
export interface OnlineStation {
  readonly device: string;
  readonly site: string | null;
  readonly owner: string | null;
  readonly position: Position;
  /** Time of the station's newest reading, Unix microseconds by its own clock. */
  readonly heardUntilUs: number;
}

/** The current view of the station network. */
export interface StationNetwork {
  onlineStations(around: Position, radiusM: number): Iterable<OnlineStation>;
  /** Moving stations, by device. Empty unless the trigger rules read acceleration. */
  readonly moving?: ReadonlyMap<string, ShakingStation> | undefined;
  /** Each station's most intense report of the last minute, by device. */
  readonly strongest?: ReadonlyMap<string, ShakingStation> | undefined;
  /** Whether a device is quarantined. Such devices are not returned by `onlineStations`, but may be in `moving`. */
  readonly isExcluded?: ((device: string) => boolean) | undefined;
  /** Whether the worker is behind the stations' readings, so that estimates are refined less often. */
  readonly isLagging?: boolean | undefined;
}

/** Onsets of one station within this time are one arrival, picked by both the trigger rule and the motion monitor. */
export const SAME_ARRIVAL_US = 1.5e6;

type Voter = Pick<Trigger, 'device' | 'site' | 'owner'>;

/** Counts at most one vote per device, site and owner. */
export class IndependentVoteCounter {
  readonly #used = new Set<string>();

  /** @returns whether the vote counts */
  add({ device, site, owner }: Voter): boolean {
    const names = [`device ${device}`];
    if (site !== null) names.push(`site ${site}`);
    if (owner !== null) names.push(`owner ${owner}`);
    if (names.some((name) => this.#used.has(name))) return false;
    for (const name of names) this.#used.add(name);
    return true;
  }
}

/** The independent voters in a list: the first of each site and owner. */
export function independentVoters<T extends Voter>(voters: readonly T[]): readonly T[] {
  const votes = new IndependentVoteCounter();
  return voters.filter((voter) => votes.add(voter));
}

export function sortedByOnset(triggers: readonly Trigger[]): readonly Trigger[] {
  return [...triggers].sort((a, b) => a.onsetUs - b.onsetUs);
}
