import type { CapStatus } from '../../alerts/alert.ts';
import { withActivePeriodClosed } from '../late/late-reading-evaluator.ts';
import type { LateReadingState } from '../late/late-state.ts';
import { hasTrait } from '../rules/rule-kinds.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { WatchedLimits } from '../series/handed-over-run.ts';
import type { PendingAxisReadings } from '../signal/align-axes.ts';
import { withoutRetainedReadings } from '../state/end-runs.ts';
import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import { isCondition, type RuleState } from '../kinds/rule-state.ts';

/** A rule's state as it is checkpointed. */
export type SavedRuleState = RuleState & {
  readonly axes?: PendingAxisReadings | undefined;
  readonly late?: LateReadingState | undefined;
  readonly raisedAs?: CapStatus | undefined;
  readonly limits?: WatchedLimits | undefined;
};

/** The mutable record of one rule and one device. */
export interface RuleStateRecord {
  readonly rule: string;
  readonly device: string;
  /** `<rule>|<device>` */
  readonly key: string;
  /** Undefined before the first reading. */
  state: RuleState | undefined;
  axes: PendingAxisReadings | undefined;
  late: LateReadingState | undefined;
  /** Status of the last raised alert, unless it was `Actual`. */
  raisedAs: CapStatus | undefined;
  /** Of the rule version that `state` was last computed with. */
  limits: WatchedLimits | undefined;
  /** An alert is active, but no state was restored for it. */
  isRaisedWithoutState: boolean;
  /** The alert was raised after `state` was saved, and the record has not been reconciled since. */
  isAdopted: boolean;
  /** Changed since the last `takeChanged`. */
  isChanged: boolean;
  /** When the record's timer fires; Infinity if none is set. */
  timerUs: number;
}

/** A rule that applies to a device, with its record for that device. */
export interface ApplicableRule {
  readonly rule: DeviceRule;
  readonly record: RuleStateRecord;
}

/** Cached rules for the metrics of a device's last message. Valid while its zones, tags and the rules are unchanged. */
interface CachedRules extends Pick<RuleTargetDevice, 'zones' | 'tags'> {
  readonly rules: RuleIndex;
  readonly metrics: readonly string[];
  readonly applicable: readonly ApplicableRule[];
}

interface DeviceRecords {
  readonly byRule: Map<string, RuleStateRecord>;
  cached: CachedRules | undefined;
}

/** Splits `<rule>|<device>`. Rule ids cannot contain `|`. */
export function parseRuleStateKey(key: string): { readonly rule: string; readonly device: string } {
  const at = key.indexOf('|');
  return { rule: key.slice(0, at), device: key.slice(at + 1) };
}

/** Lets the held value or the next reading raise the state's alert again. Suppressed and withheld alerts stay as they are. */
export function asNotRaised(state: SavedRuleState, late = state.late): SavedRuleState {
  if (!state.raised || state.held === true || late?.catchUp?.excursion !== undefined) return state;
  if (!isCondition(state)) return { ...state, raised: false };
  return { ...withoutRetainedReadings(state), raised: false, breach: undefined };
}

/** Rule states by device and rule. Records are mutated in place, because every message changes them. */
export class RuleStateStore {
  readonly #byDevice = new Map<string, DeviceRecords>();
  #changed: RuleStateRecord[] = [];

  constructor(states: Iterable<readonly [key: string, state: SavedRuleState]>) {
    for (const [key, { axes, late, raisedAs, limits, ...state }] of states) {
      const { rule, device } = parseRuleStateKey(key);
      const record = this.getOrCreate(rule, device);
      record.state = state;
      record.axes = axes;
      record.raisedAs = raisedAs;
      record.limits = limits;
      record.late = late === undefined || state.raised ? late : withActivePeriodClosed(late, state);
    }
  }

  find(rule: string, device: string): RuleStateRecord | undefined {
    return this.#byDevice.get(device)?.byRule.get(rule);
  }

  devices(): Iterable<string> {
    return this.#byDevice.keys();
  }

  recordsOf(device: string): readonly RuleStateRecord[] {
    return [...(this.#byDevice.get(device)?.byRule.values() ?? [])];
  }

  /** Returns the record, creating it if necessary. */
  getOrCreate(rule: string, device: string): RuleStateRecord {
    return recordOf(this.#deviceOf(device), rule, device);
  }

  /**
   * The distinct rules that read any of these metrics. Cached per device, because consecutive messages usually have the
   * same metrics.
   */
  applicableRules(target: RuleTargetDevice, rules: RuleIndex, metrics: readonly string[]): readonly ApplicableRule[] {
    const { device, zones, tags } = target;
    const known = this.#deviceOf(device);
    const { cached } = known;
    if (
      cached?.rules === rules &&
      cached.zones === zones &&
      cached.tags === tags &&
      isSameList(cached.metrics, metrics)
    ) {
      return cached.applicable;
    }
    const all = new Set(metrics.flatMap((metric) => rules.rulesFor(metric, target)));
    const applicable = [...all].map((rule) => ({ rule, record: recordOf(known, rule.id, device) }));
    known.cached = { rules, zones, tags, metrics, applicable };
    return applicable;
  }

  /** Deletes the device's records, and any change to them that has not been taken. */
  delete(device: string): void {
    this.#byDevice.delete(device);
    this.#changed = this.#changed.filter((record) => record.device !== device);
  }

  *all(): Generator<RuleStateRecord> {
    for (const { byRule } of this.#byDevice.values()) yield* byRule.values();
  }

  markChanged(record: RuleStateRecord): void {
    if (record.isChanged) return;
    record.isChanged = true;
    this.#changed.push(record);
  }

  takeChanged(): ReadonlyMap<string, SavedRuleState> {
    const changed = new Map<string, SavedRuleState>();
    for (const record of this.#changed) {
      record.isChanged = false;
      const { key, state, axes, late, raisedAs } = record;
      if (state === undefined) continue;
      const limits = limitsToSave(state, record.limits);
      const isPlain = (axes ?? late ?? raisedAs ?? limits) === undefined;
      changed.set(
        key,
        isPlain ? state : { ...state, axes, late, ...(raisedAs && { raisedAs }), ...(limits && { limits }) },
      );
    }
    this.#changed = [];
    return changed;
  }

  #deviceOf(device: string): DeviceRecords {
    let known = this.#byDevice.get(device);
    if (known === undefined) this.#byDevice.set(device, (known = { byRule: new Map(), cached: undefined }));
    return known;
  }
}

/** Only a state with a run or an alert of a held value needs them, to tell whether its rule has changed. */
function limitsToSave(state: RuleState, limits: WatchedLimits | undefined): WatchedLimits | undefined {
  if (limits === undefined || !hasTrait(state, 'holdsMeasure')) return undefined;
  const hasValue = Object.values(state.metrics).some(({ lasting }) => lasting !== undefined);
  if (!hasValue && !(state.raised && Object.keys(state.metrics).length > 0)) return undefined;
  const { version, severity, when, limit, or_below: lower, zone } = limits;
  return { version, severity, when, limit, or_below: lower, zone };
}

function recordOf({ byRule }: DeviceRecords, rule: string, device: string): RuleStateRecord {
  let record = byRule.get(rule);
  if (record === undefined) {
    const key = `${rule}|${device}`;
    record = {
      rule,
      device,
      key,
      state: undefined,
      axes: undefined,
      late: undefined,
      raisedAs: undefined,
      limits: undefined,
      isRaisedWithoutState: false,
      isAdopted: false,
      isChanged: false,
      timerUs: Infinity,
    };
    byRule.set(rule, record);
  }
  return record;
}

function isSameList(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index += 1) if (a[index] !== b[index]) return false;
  return true;
}
