import type { SkipRecorder } from '../sensor-health/skipped-readings.ts';
import { Downtime } from '../telemetry/downtime.ts';
import { TimerWheel } from '../time/timer-wheel.ts';
import {
  beginRuleAnew,
  dueUs,
  evaluateRule,
  evaluateTime,
  initialState,
  isSame,
  type RuleState,
  type Surroundings,
} from './evaluate.ts';
import { KeptStates, namesOf, type Applying, type Kept } from './kept-states.ts';
import { allowAfter } from './order.ts';
import type { ArrivedReading } from './arrived-reading.ts';
import { counts } from './reading-age.ts';
import { passQuietSamples } from './quiet-samples.ts';
import { passQuietValues } from './quiet-values.ts';
import { POSITION, type RuleTransition } from './reading-evaluation.ts';
import type { DeviceRule } from './rule.ts';
import { isInScope, type RuleIndex, type RuleTarget } from './rule-index.ts';
import { skipReasonOf } from './skip-reason.ts';

export interface CausedTransition {
  readonly rule: DeviceRule;
  readonly transition: RuleTransition;
  /** Of the reading that caused it. */
  readonly index: number;
  /** Among those of one reading, rule and device. */
  readonly place: number;
}

/** What time alone has caused, or another rule, place or tag of the device. */
export interface TimedTransition {
  readonly rule: DeviceRule;
  readonly device: string;
  readonly transition: RuleTransition;
  readonly place: number;
  /** When it was due, Unix microseconds by the clock of the platform: the same whoever finds it and when. */
  readonly dueUs: number;
}

/** A state that time may change. */
export interface DueState {
  readonly rule: DeviceRule;
  readonly device: string;
}

export function inTimeOrder<T extends { readonly timeUs: number }>(readings: readonly T[]): readonly T[] {
  let newestUs = -Infinity;
  for (const { timeUs } of readings) {
    if (timeUs < newestUs) return [...readings].sort((a, b) => a.timeUs - b.timeUs);
    newestUs = timeUs;
  }
  return readings;
}

/** What rules know of the devices that somebody looks after. */
export class RuleStates {
  /** Absence rules do not count it. */
  downtime = Downtime.NONE;
  readonly #kept: KeptStates;
  /** What is raised, by device. */
  readonly #raised = new Map<string, Set<Kept>>();
  readonly #timers = new TimerWheel();
  /** By which the timers are set. */
  #rules: RuleIndex | undefined;

  /** @param states by `<rule>|<device>` */
  constructor(states: Iterable<readonly [string, RuleState]> = []) {
    this.#kept = new KeptStates(states);
    for (const kept of this.#kept.all()) if (kept.state?.raised === true) this.#noteRaised(kept, true);
  }

  /** An alert is active, by `<rule>|<device>`, whatever the state says: more than that need not be known of it. */
  assumeRaised(key: string, rules: RuleIndex): void {
    const names = namesOf(key);
    const kept = this.#kept.of(names.rule, names.device);
    const { state } = kept;
    const rule = rules.find(names.rule);
    if (state?.raised === true && state.held !== true) return;
    // Its rule may have been switched off meanwhile.
    this.#rules = undefined;
    if (state !== undefined && rule !== undefined) this.#keep(kept, rule, { ...state, raised: true, held: undefined });
    else {
      kept.isBare = true;
      this.#noteRaised(kept, true);
    }
  }

  /**
   * What the readings of one pack change.
   *
   * @param readings in the order of their times: the metrics of one time then come together, however the pack lists them
   * @param arrivedUs when the pack came, Unix microseconds by the clock of the platform
   * @param reachedUs up to which it makes readings of later packs old, Unix microseconds by the device's clock
   */
  evaluate(
    target: RuleTarget,
    rules: RuleIndex,
    readings: readonly ArrivedReading[],
    arrivedUs: number,
    reachedUs = Infinity,
    skips?: SkipRecorder,
  ): readonly CausedTransition[] {
    const surroundings = { arrivedUs, reachedUs, areaOf: (zone: string) => rules.areaOf(zone) };
    let caused: readonly CausedTransition[] = NOTHING;
    for (const applying of this.#kept.applyingTo(target, rules, metricsOf(readings))) {
      const own = this.#evaluateRule(applying, readings, surroundings, skips);
      if (own.length > 0) caused = caused.length === 0 ? own : [...caused, ...own];
    }
    if (caused.length < 2) return caused;
    // In the order in which the rules of a metric are told.
    const placeOf = ({ rule, index }: CausedTransition): number =>
      rules.rulesFor(readings[index]?.metric ?? '', target).indexOf(rule);
    return [...caused].sort((a, b) => a.index - b.index || placeOf(a) - placeOf(b));
  }

  /**
   * The clock of a device was set back.
   *
   * @param atUs      by that clock, Unix microseconds
   * @param arrivedUs by the clock of the platform
   */
  beginAnew(device: string, rules: RuleIndex, atUs: number, arrivedUs: number): readonly TimedTransition[] {
    const surroundings = { arrivedUs, areaOf: (zone: string) => rules.areaOf(zone) };
    return rules.ofDevices.flatMap((rule) => {
      const kept = this.#kept.find(rule.id, device);
      if (kept?.state === undefined) return [];
      const { state, transitions } = beginRuleAnew(rule, device, kept.state, atUs, surroundings);
      if (state !== kept.state) this.#keep(kept, rule, state);
      return transitions.map((placed) => ({ rule, device, ...placed, dueUs: arrivedUs }));
    });
  }

  /** Whether time or these rules can change anything. */
  mayChange(rules: RuleIndex): boolean {
    return rules !== this.#rules || this.#timers.size > 0;
  }

  /**
   * The states that time may change, in its order: for each of them `passTime` is to be called.
   *
   * @param nowUs up to which all that has come is evaluated
   */
  due(rules: RuleIndex, nowUs: number): readonly DueState[] {
    return this.#timers.advance(nowUs).flatMap((key) => {
      const { rule: id, device } = namesOf(key);
      const rule = rules.find(id);
      this.#kept.of(id, device).timerUs = Infinity;
      return rule?.enabled === true ? [{ rule, device }] : [];
    });
  }

  /** @param target undefined when nobody knows the device any more, or watches it */
  passTime({ rule, device }: DueState, target: RuleTarget | undefined, rules: RuleIndex, nowUs: number) {
    const told: TimedTransition[] = [];
    for (;;) {
      const kept = this.#kept.find(rule.id, device);
      const before = kept?.state;
      const due = before === undefined ? undefined : this.#dueUs(rule, device, before, nowUs);
      if (kept === undefined || before === undefined || due === undefined) return told;
      if (target === undefined || !isInScope(rule, target)) return [...told, ...this.#withdraw(rule, device, nowUs)];
      if (due >= nowUs) {
        this.#setTimer(kept, due);
        return told;
      }
      const evaluation = evaluateTime(rule, before, device, due, nowUs, (zone) => rules.areaOf(zone));
      const { state, transitions } = evaluation;
      this.#keep(kept, rule, state);
      if (transitions.length === 0 && isSame(state, before)) {
        this.#setTimer(kept, undefined);
        return told;
      }
      // None is due before the one that it follows, and of two that are due at one time the second one has its own place.
      const placedUs = Math.max(evaluation.dueUs, told.at(-1)?.dueUs ?? -Infinity);
      const first = told.filter((each) => each.dueUs === placedUs).length;
      for (const { transition, place } of transitions) {
        told.push({ rule, device, transition, place: first + place, dueUs: placedUs });
      }
    }
  }

  /** Other rules: timers are set anew, and what a rule has raised that is switched off is taken back. */
  follow(rules: RuleIndex, nowUs: number): readonly TimedTransition[] {
    if (rules === this.#rules) return [];
    this.#rules = rules;
    const withdrawn: TimedTransition[] = [];
    for (const kept of this.#kept.all()) {
      const { device, state } = kept;
      const rule = rules.find(kept.rule);
      if (rule?.enabled === true) {
        if (state !== undefined) this.#setTimer(kept, dueUs(rule, device, state));
      } else if (rule === undefined) this.#setTimer(kept, undefined);
      else withdrawn.push(...this.#withdraw(rule, device, nowUs));
    }
    return withdrawn;
  }

  /** What is raised about a device by rules that are not for it any more, because it has moved or has another tag, is taken back. */
  leave(target: RuleTarget, rules: RuleIndex, nowUs: number): readonly TimedTransition[] {
    const raised = this.#raised.get(target.device);
    if (raised === undefined) return [];
    return [...raised].flatMap((kept) => {
      const rule = rules.find(kept.rule);
      return rule === undefined || isInScope(rule, target) ? [] : this.#withdraw(rule, target.device, nowUs);
    });
  }

  /** Devices about which something is raised. */
  get raisedDevices(): readonly string[] {
    return [...this.#raised.keys()];
  }

  /** Nobody watches the device any more: what is raised about it is taken back, and what was known of it is forgotten. */
  dismiss(device: string, rules: RuleIndex, nowUs: number): readonly TimedTransition[] {
    return rules.ofDevices.flatMap((rule) => this.#withdraw(rule, device, nowUs));
  }

  /** Those that have changed since the last call. */
  takeChanged(): ReadonlyMap<string, RuleState> {
    return this.#kept.takeChanged();
  }

  /** All readings of a pack that one rule looks at: what it knows of the device is kept once. */
  #evaluateRule(
    { rule, kept }: Applying,
    readings: readonly ArrivedReading[],
    surroundings: Surroundings & { readonly reachedUs: number },
    skips: SkipRecorder | undefined,
  ): readonly CausedTransition[] {
    const { reachedUs } = surroundings;
    const known = kept.state ?? initialState(rule, kept.isBare);
    let caused: CausedTransition[] | undefined;
    let state = known;
    let beforeAhead: RuleState | undefined;
    const samples = passQuietSamples(rule, state, readings, reachedUs);
    let index = 0;
    if (samples !== undefined) [state, index] = [samples.state, samples.readings];
    while (index < readings.length) {
      const quiet = passQuietValues(rule, state, readings, index, reachedUs);
      if (quiet !== undefined) {
        [state, index] = [quiet.state, quiet.next];
        continue;
      }
      const reading = readings[index];
      if (reading === undefined || !looksAt(rule, reading)) {
        index += 1;
        continue;
      }
      if (reading.age !== undefined && !counts(rule, reading.age)) skips?.skip(rule.id, 'late', reading.metric);
      else {
        const evaluation = evaluateRule(rule, state, reading, surroundings);
        const reason = evaluation.state === state ? skipReasonOf(rule, state, reading) : undefined;
        if (reason !== undefined) skips?.skip(rule.id, reason, reading.metric);
        for (const { transition, place } of evaluation.transitions) {
          (caused ??= []).push({ rule, transition, index, place });
        }
        if (reading.timeUs > reachedUs) beforeAhead ??= state;
        state = evaluation.state;
      }
      index += 1;
    }
    if (beforeAhead !== undefined && beforeAhead.kind !== 'absence' && state.kind !== 'absence') {
      state = allowAfter(state, reachedUs, beforeAhead);
    }
    if (state !== known) this.#keep(kept, rule, state);
    return caused ?? NOTHING;
  }

  #dueUs(rule: DeviceRule, device: string, state: RuleState, nowUs: number): number | undefined {
    const due = dueUs(rule, device, state);
    if (due === undefined || state.kind !== 'absence' || state.raised || state.heardUs === undefined) return due;
    return this.downtime.extend(state.heardUs, due, nowUs);
  }

  #keep(kept: Kept, rule: DeviceRule, state: RuleState): void {
    if (kept.state === undefined) kept.isBare = false;
    if (kept.state?.raised !== state.raised) this.#noteRaised(kept, state.raised);
    kept.state = state;
    this.#kept.note(kept);
    const due = dueUs(rule, kept.device, state);
    // A timer that is too early, or for nothing, finds out by itself: that costs less than to move it with each reading.
    if (due !== undefined && kept.timerUs > due) this.#setTimer(kept, due);
  }

  #setTimer(kept: Kept, due: number | undefined): void {
    if (due !== undefined) this.#timers.set(kept.key, due);
    else if (kept.timerUs !== Infinity) this.#timers.delete(kept.key);
    kept.timerUs = due ?? Infinity;
  }

  /** The rule is not for the device: it knows nothing of it any more. */
  #withdraw(rule: DeviceRule, device: string, nowUs: number): readonly TimedTransition[] {
    const kept = this.#kept.find(rule.id, device);
    if (kept === undefined) return [];
    this.#setTimer(kept, undefined);
    if (kept.state === undefined && !kept.isBare) return [];
    const before = kept.state ?? initialState(rule, true);
    const forgotten = initialState(rule, false);
    if (!isSame(before, forgotten)) this.#keep(kept, rule, forgotten);
    if (!before.raised || before.held === true) return [];
    const evidence = { rule_version: rule.version, readings: [] };
    const transition = { kind: 'cancelled', atUs: nowUs, severity: rule.severity, evidence } as const;
    return [{ rule, device, transition, place: 0, dueUs: nowUs }];
  }

  #noteRaised(kept: Kept, isRaised: boolean): void {
    const known = this.#raised.get(kept.device);
    if (isRaised) {
      if (known === undefined) this.#raised.set(kept.device, new Set([kept]));
      else known.add(kept);
    } else if (known?.delete(kept) === true && known.size === 0) this.#raised.delete(kept.device);
  }
}

const NOTHING: readonly CausedTransition[] = [];

/** Each once, in the order in which they come. */
function metricsOf(readings: readonly ArrivedReading[]): readonly string[] {
  const metrics: string[] = [];
  for (const { metric } of readings) if (!metrics.includes(metric)) metrics.push(metric);
  return metrics;
}

function looksAt(rule: DeviceRule, { metric }: ArrivedReading): boolean {
  return rule.kind === 'geofence' ? metric === POSITION : rule.scope.metrics.includes(metric);
}
