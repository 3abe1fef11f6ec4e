import type { CapStatus } from '../../alerts/alert.ts';
import type { PendingAxes } from '../signal/align-axes.ts';
import type { RuleState } from './evaluate.ts';
import { withoutActive } from '../late/late-evaluation.ts';
import type { LateState } from '../late/late-state.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { RuleIndex, RuleTarget } from './rule-index.ts';

/** A rule's state as it is checkpointed. Older workers drop the additions. */
export type SavedState = RuleState & {
  readonly axes?: PendingAxes | undefined;
  readonly late?: LateState | undefined;
  readonly raisedAs?: CapStatus | undefined;
};

/** What one rule knows of one device. */
export interface Kept {
  readonly rule: string;
  readonly device: string;
  /** `<rule>|<device>` */
  readonly key: string;
  /** Undefined while nothing is known but that an alert is active. */
  state: RuleState | undefined;
  axes: PendingAxes | undefined;
  late: LateState | undefined;
  /** The status of the alert that it raised last, unless that was `Actual`. */
  raisedAs: CapStatus | undefined;
  /** An alert is active, and there is no state. */
  isBare: boolean;
  /** Since they were last taken. */
  isChanged: boolean;
  /** When its timer fires; Infinity while there is none. */
  timerUs: number;
}

/** A rule that looks at readings of a device, and what it knows of it. */
export interface Applying {
  readonly rule: DeviceRule;
  readonly kept: Kept;
}

/** What was found for the metrics that a device sent last, while it has these zones and tags. */
interface Found extends Pick<RuleTarget, 'zones' | 'tags'> {
  readonly rules: RuleIndex;
  readonly metrics: readonly string[];
  readonly applying: readonly Applying[];
}

interface KnownDevice {
  readonly byRule: Map<string, Kept>;
  found: Found | undefined;
}

/** Ids of rules have no such sign. */
export function namesOf(key: string): { readonly rule: string; readonly device: string } {
  const at = key.indexOf('|');
  return { rule: key.slice(0, at), device: key.slice(at + 1) };
}

/** By device and rule. What is known is changed in place: with every reading it changes for each rule that looks at it. */
export class KeptStates {
  readonly #byDevice = new Map<string, KnownDevice>();
  #changed: Kept[] = [];

  constructor(states: Iterable<readonly [key: string, state: SavedState]>) {
    for (const [key, { axes, late, raisedAs, ...state }] of states) {
      const { rule, device } = namesOf(key);
      const kept = this.of(rule, device);
      kept.state = state;
      kept.axes = axes;
      kept.raisedAs = raisedAs;
      kept.late = late === undefined || state.raised ? late : withoutActive(late, state);
    }
  }

  find(rule: string, device: string): Kept | undefined {
    return this.#byDevice.get(device)?.byRule.get(rule);
  }

  /** Makes room for what is not known yet. */
  of(rule: string, device: string): Kept {
    return keptOf(this.#deviceOf(device), rule, device);
  }

  /**
   * The rules that look at any of the metrics, each once.
   *
   * @param metrics of a pack, which is mostly like the one before it: of each device one look-up is enough then
   */
  applyingTo(target: RuleTarget, rules: RuleIndex, metrics: readonly string[]): readonly Applying[] {
    const { device, zones, tags } = target;
    const known = this.#deviceOf(device);
    const { found } = known;
    if (found?.rules === rules && found.zones === zones && found.tags === tags && isSame(found.metrics, metrics)) {
      return found.applying;
    }
    const all = new Set(metrics.flatMap((metric) => rules.rulesFor(metric, target)));
    const applying = [...all].map((rule) => ({ rule, kept: keptOf(known, rule.id, device) }));
    known.found = { rules, zones, tags, metrics, applying };
    return applying;
  }

  *all(): Generator<Kept> {
    for (const { byRule } of this.#byDevice.values()) yield* byRule.values();
  }

  note(kept: Kept): void {
    if (kept.isChanged) return;
    kept.isChanged = true;
    this.#changed.push(kept);
  }

  takeChanged(): ReadonlyMap<string, SavedState> {
    const changed = new Map<string, SavedState>();
    for (const kept of this.#changed) {
      kept.isChanged = false;
      const { key, state, axes, late, raisedAs } = kept;
      if (state !== undefined)
        changed.set(
          key,
          (axes ?? late ?? raisedAs) === undefined ? state : { ...state, axes, late, ...(raisedAs && { raisedAs }) },
        );
    }
    this.#changed = [];
    return changed;
  }

  #deviceOf(device: string): KnownDevice {
    let known = this.#byDevice.get(device);
    if (known === undefined) this.#byDevice.set(device, (known = { byRule: new Map(), found: undefined }));
    return known;
  }
}

function keptOf({ byRule }: KnownDevice, rule: string, device: string): Kept {
  let kept = byRule.get(rule);
  if (kept === undefined) {
    const key = `${rule}|${device}`;
    kept = {
      rule,
      device,
      key,
      state: undefined,
      axes: undefined,
      late: undefined,
      raisedAs: undefined,
      isBare: false,
      isChanged: false,
      timerUs: Infinity,
    };
    byRule.set(rule, kept);
  }
  return kept;
}

function isSame(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index += 1) if (a[index] !== b[index]) return false;
  return true;
}
