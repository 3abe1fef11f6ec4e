import { TimerWheel } from '../../time/timer-wheel.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { timerDueUs } from './evaluators.ts';
import type { DevicePastAlert } from './rule-evaluator.ts';
import { RuleStateStore, parseRuleStateKey, type RuleStateRecord, type SavedRuleState } from './rule-state-store.ts';
import { initialRuleState, isSameRuleState, type RuleState } from '../kinds/rule-state.ts';

/** Saves rule states, and keeps their timers and the index of raised alerts consistent with them. */
export class RuleStateTracker {
  readonly store: RuleStateStore;
  /** Past alerts that evaluation has found and the engine's owner has not yet taken. */
  readonly past: DevicePastAlert[] = [];
  readonly #raised = new Map<string, Set<RuleStateRecord>>();
  #timers = new TimerWheel();

  constructor(states: Iterable<readonly [string, SavedRuleState]>) {
    this.store = new RuleStateStore(states);
    for (const record of this.store.all()) if (record.state?.raised === true) this.#setRaised(record, true);
  }

  /** Records with a raised alert, by device. */
  get raised(): ReadonlyMap<string, ReadonlySet<RuleStateRecord>> {
    return this.#raised;
  }

  get hasTimers(): boolean {
    return this.#timers.size > 0;
  }

  save(record: RuleStateRecord, rule: DeviceRule, state: RuleState): void {
    if (record.state === undefined) record.isRaisedWithoutState = false;
    if (record.state?.raised !== state.raised) this.#setRaised(record, state.raised);
    record.state = state;
    record.limits = rule;
    this.store.markChanged(record);
    const due = timerDueUs(rule, record);
    // A timer is only ever moved earlier. One that fires early is harmless, and cheaper than rescheduling on every
    // reading.
    if (due !== undefined && record.timerUs > due) this.setTimer(record, due);
  }

  /** Discards all that the record knows. */
  reset(record: RuleStateRecord, rule: Pick<DeviceRule, 'kind'>): void {
    const { state, axes, late, isRaisedWithoutState } = record;
    this.setTimer(record, undefined);
    if (state === undefined && !isRaisedWithoutState) return;
    const initial = initialRuleState(rule, false);
    if (state !== undefined && (axes ?? late) === undefined && isSameRuleState(state, initial)) return;
    Object.assign(record, { state: initial, axes: undefined, late: undefined, isRaisedWithoutState: false });
    this.#setRaised(record, false);
    this.store.markChanged(record);
  }

  /** Deletes the device's records with their timers. Returns their keys. */
  forget(device: string): readonly string[] {
    const records = this.store.recordsOf(device);
    for (const record of records) this.setTimer(record, undefined);
    this.#raised.delete(device);
    this.store.delete(device);
    return records.map(({ key }) => key);
  }

  /** Sets the record's timer anew, as it may be due at another time under a changed rule. */
  resetTimer(record: RuleStateRecord, rule: DeviceRule | undefined): void {
    const due = rule?.enabled === true ? timerDueUs(rule, record) : undefined;
    if ((due ?? Infinity) !== record.timerUs) this.setTimer(record, due);
  }

  markRaisedWithoutState(record: RuleStateRecord): void {
    record.isRaisedWithoutState = true;
    this.#setRaised(record, true);
  }

  setTimer(record: RuleStateRecord, due: number | undefined): void {
    if (due !== undefined) this.#timers.set(record.key, due);
    else if (record.timerUs !== Infinity) this.#timers.delete(record.key);
    record.timerUs = due ?? Infinity;
  }

  clearTimers(): void {
    this.#timers = new TimerWheel();
    for (const record of this.store.all()) record.timerUs = Infinity;
  }

  /** Clears the expired timers and returns their records in order. */
  takeExpired(nowUs: number): readonly RuleStateRecord[] {
    return this.#timers.advance(nowUs).map((key) => {
      const { rule, device } = parseRuleStateKey(key);
      const record = this.store.getOrCreate(rule, device);
      record.timerUs = Infinity;
      return record;
    });
  }

  #setRaised(record: RuleStateRecord, isRaised: boolean): void {
    const known = this.#raised.get(record.device);
    if (isRaised) {
      if (known === undefined) this.#raised.set(record.device, new Set([record]));
      else known.add(record);
    } else if (known?.delete(record) === true && known.size === 0) this.#raised.delete(record.device);
  }
}
