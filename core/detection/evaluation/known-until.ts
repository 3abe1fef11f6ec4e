/**
 * A held value is known to hold until now, except around an outage of ingest: newer readings may be waiting in the
 * device. Until they have had time to arrive, it is known only until the outage began.
 */
import type { IngestDowntime } from '../../telemetry/downtime.ts';
import { mapMetrics } from '../state/hysteresis.ts';
import type { ConditionRuleState } from '../kinds/rule-state.ts';
import type { RuleTimer } from './timers.ts';
import { measuredUsOf, type DeviceSeries, type HeldValue } from '../series/series-store.ts';

/** A reading that is sent this soon shows that its series has no backlog. */
const PROMPT_US = 2e6;

/** Whether the series is known to have had its held value at the time of a timer. `nowUs` is by the log's clock. */
export function isKnownAt(
  downtime: IngestDowntime,
  held: HeldValue | undefined,
  timer: RuleTimer,
  nowUs: number,
): boolean {
  if (held !== undefined && timer.atUs <= held.timeUs) return true;
  const promptUs = held !== undefined && held.ageUs <= PROMPT_US ? held.arrivedUs : -Infinity;
  return timer.dueUs < (downtime.backlogSinceUs(nowUs, promptUs) ?? Infinity);
}

const wasDelayedByOutage = (held: HeldValue, outageFromUs: number): boolean =>
  held.ageUs > 0 && measuredUsOf(held) >= outageFromUs;

/**
 * Timers count from a reading's arrival, because its successors may be just as late. After an outage they wait for those
 * anyway, so the readings that it delayed count from their measurement. Returns `state` itself if there are none.
 */
export function withoutOutageDelay(
  state: ConditionRuleState,
  { values }: DeviceSeries,
  outageFromUs: number,
): ConditionRuleState {
  const delayed = values.filter((held) => wasDelayedByOutage(held, outageFromUs));
  if (delayed.length === 0) return state;
  const metrics = mapMetrics(state, (metric, name) => {
    const { lasting } = metric;
    if (lasting === undefined) return metric;
    const sources = lasting.inputs?.map((input) => input.metric) ?? [name];
    // A formula keeps its last known result while newer inputs give none.
    const isLastKnown = lasting.unknownFromUs === lasting.timeUs;
    const dates = ({ timeUs }: HeldValue): boolean =>
      isLastKnown ? timeUs >= lasting.timeUs : timeUs === lasting.timeUs;
    const held = delayed.find((each) => sources.includes(each.metric) && dates(each));
    if (held === undefined) return metric;
    return { ...metric, lasting: { ...lasting, countsUs: measuredUsOf(held) - (held.timeUs - lasting.timeUs) } };
  });
  return { ...state, metrics };
}
