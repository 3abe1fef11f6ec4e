/** One rule's view of one series or result, by the rules of docs/timing.md and without the engine's code. */
import type { EndReason } from '../../../core/alerts/alert.ts';
import { LOWER_LIMIT, type Registry, type RuleVersion } from './histories.ts';

export type Side = 'above' | 'below';

export interface Peak {
  readonly value: number;
  readonly atS: number;
}

/** A period beyond the limit. */
export interface Run {
  readonly sinceS: number;
  readonly peak: Peak;
}

/** A transition. Of its details, only those that are present are compared. */
export interface Expected {
  /** `<rule> <kind>@<second>` */
  readonly name: string;
  /** Set on a recovery in maintenance once another alert follows it. The worker loses it if it finds both in one pass. */
  mayBeLost?: true;
  readonly details: {
    readonly sinceS?: number;
    readonly side?: Side;
    readonly peak?: number;
    /** The name of the predecessor's raise, or null. */
    readonly follows?: string | null;
    readonly reason?: EndReason;
  };
}

/** What all watches of a history share. */
export interface World {
  registry: Registry;
  readonly told: Expected[];
  /** Set while late readings are judged. Their alert is sent with the peak of as much of the upload as has arrived. */
  isUploading: boolean;
}

export function sideOf({ when }: RuleVersion, value: number): Side {
  return when === 'below' || (when === 'range' && value < LOWER_LIMIT) ? 'below' : 'above';
}

export function limitOf(rule: RuleVersion, side: Side): number {
  return rule.when === 'range' && side === 'below' ? LOWER_LIMIT : rule.limit;
}

export const exceeds = (side: Side, limit: number, value: number): boolean =>
  side === 'above' ? value > limit : value < limit;

export function isBeyond(rule: RuleVersion, value: number): boolean {
  const side = sideOf(rule, value);
  return exceeds(side, limitOf(rule, side), value);
}

export const isCalm = (rule: RuleVersion, value: number): boolean =>
  !isBeyond(rule, value) && !exceeds(rule.when === 'below' ? 'below' : 'above', rule.clearLimit, value);

/** The period from the earlier start, with the worse peak. */
export function join(rule: RuleVersion, earlier: Run | undefined, later: Run): Run {
  if (earlier === undefined) return later;
  const isWorse = exceeds(sideOf(rule, earlier.peak.value), earlier.peak.value, later.peak.value);
  return { sinceS: Math.min(earlier.sinceS, later.sinceS), peak: isWorse ? later.peak : earlier.peak };
}

export class Watch {
  readonly id: string;
  rule: RuleVersion;
  /** When the value was compared: at its own time, or after a later change. */
  fromS = -Infinity;
  run: Run | undefined;
  /** Set while the condition holds, also if a mute or maintenance delays its alert. */
  incident: Run | undefined;
  /** Set while the alert is active. */
  beganS: number | undefined;
  /** A worker died before it had saved a change that concerns this incident, so the log's part of it is all that is left. */
  hasLostHistory = false;
  readonly #world: World;
  #calmS: number | undefined;
  #isCalmByEdit = false;
  /** From when a delayed alert may be sent; undefined while there is no value to send it with. */
  #readyS: number | undefined;
  /** The alert that maintenance cancelled. */
  #paused: { readonly name: string; readonly atS: number } | undefined;

  #recovery: readonly Expected[] = [];

  constructor(id: string, rule: RuleVersion, world: World) {
    this.id = id;
    this.rule = rule;
    this.#world = world;
  }

  get isIdle(): boolean {
    return this.run === undefined && this.incident === undefined;
  }

  get alertName(): string {
    return `${this.id} raised@${this.beganS}`;
  }

  /** @param value undefined if it is unknown */
  compare(value: number | undefined, atS: number, isEdit = false): void {
    this.fromS = atS;
    if (value === undefined) return this.endRuns();
    this.#readyS = atS;
    const { rule } = this;
    this.run = isBeyond(rule, value) ? join(rule, this.run, { sinceS: atS, peak: { value, atS } }) : undefined;
    if (this.run && this.incident) this.incident = join(rule, this.incident, this.run);
    if (this.#calmS === undefined) this.#isCalmByEdit = isEdit;
    this.#calmS = isCalm(rule, value) ? Math.min(this.#calmS ?? atS, atS) : undefined;
  }

  endRuns(): void {
    this.run = undefined;
    this.#calmS = undefined;
  }

  forgetValue(): void {
    this.endRuns();
    this.#readyS = undefined;
  }

  /**
   * Raises and clears all that is due by `untilS`.
   *
   * @param isCalibrated whether a calibration since this peak has ended the alert
   */
  decide(untilS: number, isKnownAt: (atS: number) => boolean, isCalibrated = (_peak: Peak) => false): void {
    for (;;) {
      const { rule, incident } = this;
      const dueS = incident ? (this.#calmS ?? Infinity) + rule.clearAfterS : this.#runEndS();
      const changeS = isKnownAt(Math.max(this.fromS, dueS)) ? Math.max(this.fromS, dueS) : Infinity;
      const isDelayed = incident !== undefined && this.beganS === undefined;
      const sendS = isDelayed ? this.#unsuppressedFrom(this.#readyS ?? Infinity) : Infinity;
      if (Math.min(changeS, sendS) > untilS) return;
      if (sendS < changeS) this.#raise(sendS, this.#paused?.name);
      else if (incident === undefined) this.begin(changeS);
      else if (this.#isCalmByEdit) this.#clear(changeS, 'limits_changed');
      else this.#clear(changeS, isCalibrated(incident.peak) ? 'calibrated' : 'recovered');
    }
  }

  /** The condition holds from now on. @param replaced the watch whose alert it takes over */
  begin(atS: number, replaced?: Watch): void {
    this.incident = join(this.rule, replaced?.incident, this.run!);
    this.hasLostHistory ||= replaced?.hasLostHistory === true;
    this.#readyS = atS;
    if (this.#unsuppressedFrom(atS) === atS) this.#raise(atS, replaced?.alertName);
  }

  cancel(atS: number, reason: EndReason, kind = 'cancelled'): void {
    if (this.beganS !== undefined) this.#tell(kind, atS, { reason });
    this.beganS = undefined;
  }

  pause(atS: number): void {
    if (this.beganS === undefined) return;
    this.#paused = { name: this.alertName, atS };
    if (this.#readyS !== undefined) this.#readyS = atS;
    this.cancel(atS, 'maintenance');
  }

  #runEndS(): number {
    return (this.run?.sinceS ?? Infinity) + this.rule.durationS;
  }

  #unsuppressedFrom(fromS: number): number {
    const atS = Math.max(fromS, this.rule.mutedUntilS ?? -Infinity);
    const { maintenance } = this.#world.registry;
    return maintenance !== undefined && atS >= maintenance.fromS ? Math.max(atS, maintenance.untilS) : atS;
  }

  #raise(atS: number, follows: string | undefined): void {
    const { sinceS, peak } = this.incident!;
    this.beganS = atS;
    for (const each of this.#recovery) each.mayBeLost = true;
    this.#paused = undefined;
    const start = this.hasLostHistory ? {} : { sinceS, side: sideOf(this.rule, peak.value) };
    this.#tell('raised', atS, { ...start, follows: follows ?? null });
  }

  /** A recovery during maintenance is a past alert, which begins as the cancelled one ended. */
  #clear(atS: number, reason: EndReason): void {
    const paused = this.#paused;
    if (paused !== undefined)
      this.#world.told.push({ name: `${this.id} raised@${paused.atS}`, details: { follows: paused.name } });
    const beganS = paused?.atS ?? this.beganS;
    if (beganS !== undefined) this.#tell('cleared', Math.max(beganS, atS), this.hasLostHistory ? {} : { reason });
    if (paused !== undefined) this.#recovery = this.#world.told.slice(-2);
    this.incident = undefined;
    this.beganS = undefined;
    this.#paused = undefined;
    this.hasLostHistory = false;
  }

  #tell(kind: string, atS: number, details: Expected['details']): void {
    const isPeakKnown = !this.hasLostHistory && !(kind === 'raised' && this.#world.isUploading);
    const peak = isPeakKnown ? { peak: this.incident!.peak.value } : {};
    this.#world.told.push({ name: `${this.id} ${kind}@${atS}`, details: { ...details, ...peak } });
  }
}
