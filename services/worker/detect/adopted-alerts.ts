import type { TransitionKind } from '../../../core/alerts/alert.ts';
import type { ReadingLogPosition } from '../../../core/alerts/alert-state.ts';
import type { DeviceRuleEngine } from '../../../core/detection/engine/device-rule-engine.ts';
import type { RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import {
  asNotRaised,
  parseRuleStateKey,
  type SavedRuleState,
} from '../../../core/detection/engine/rule-state-store.ts';
import { transitionCauseOf } from '../alerts/transition-cause.ts';

/** What the alert log says at a takeover, which includes all that happened after the checkpoint. Keys are `<rule>|<device>`. */
export interface LoggedAlerts {
  readonly active: ReadonlySet<string>;
  /** Alerts that an operator cancelled. Their condition may still hold. */
  readonly cancelled: ReadonlySet<string>;
  /** The causes of the alerts that have ended. */
  readonly ends?: ReadonlyMap<string, ReadingLogPosition> | undefined;
  /** Trigger rules have no alerts, so only the checkpoint says whether they are raised. */
  readonly emitsTriggers: (rule: string) => boolean;
}

/** Makes the states of a checkpoint agree with the alert log, as far as replaying the entries after it does not. */
export class AdoptedAlerts {
  /** Active alerts for which the replay has produced no transition. */
  readonly #unraised: Set<string>;
  /** Alerts that an entry after the checkpoint has ended, and that the replay has not. */
  readonly #unended = new Set<string>();

  constructor(active: ReadonlySet<string>) {
    this.#unraised = new Set(active);
  }

  /** The state to start from. One whose alert the log does not have must be able to raise it. */
  restore(key: string, state: SavedRuleState, position: string, logged: LoggedAlerts): SavedRuleState {
    const isKnown = logged.active.has(key) || logged.cancelled.has(key);
    if (!state.raised || isKnown || logged.emitsTriggers(parseRuleStateKey(key).rule)) return state;
    const isReplayed = isAfter(logged.ends?.get(key), position);
    if (!isReplayed) return asNotRaised(state);
    // If it started as not raised, the replay would find its remainder again, in late readings as a past alert.
    this.#unended.add(key);
    return state;
  }

  noteTransition(rule: string, device: string, kind: TransitionKind): void {
    if (this.#unraised.size + this.#unended.size === 0) return;
    const key = `${rule}|${device}`;
    this.#unraised.delete(key);
    if (kind !== 'updated') this.#unended.delete(key);
  }

  /** Call once the log has been read to its end. */
  settle(states: DeviceRuleEngine, rules: RuleIndex): void {
    for (const key of this.#unraised) states.assumeRaised(key, rules);
    for (const key of this.#unended) states.assumeEnded(key, rules);
    this.#unraised.clear();
    this.#unended.clear();
  }
}

function isAfter(cause: ReadingLogPosition | undefined, position: string): boolean {
  if (cause === undefined) return false;
  const { entryMs, entrySeq } = transitionCauseOf(position, 0);
  return cause.entryMs > entryMs || (cause.entryMs === entryMs && cause.entrySeq > entrySeq);
}
