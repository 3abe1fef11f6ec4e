/** What finding outages needs to know about each device. Times are Unix milliseconds. */
import { parseRuleStateKey } from '../detection/engine/rule-state-store.ts';
import { isOfflineSwitch } from '../detection/rules/rule-metrics.ts';
import type { IngestDowntime } from '../telemetry/downtime.ts';
import { HOUR_S } from '../time/units.ts';
import type { DeviceStates } from './device-states.ts';
import type { FleetDevice } from './finding.ts';
import type { RuleCoverageAnalyser } from './rule-coverage-analyser.ts';

const ALLOWED_INTERVALS = 1.5;
/** For transit, and for the worker's checkpoint, which records the message. */
const GRACE_MS = 4000;

export interface WatchedDevice {
  readonly record: Pick<FleetDevice, 'id' | 'name' | 'zones' | 'site' | 'site_id' | 'status'>;
  readonly seenMs: number;
  /** Time of its newest reading, by its own clock. */
  readonly newestMs: number;
  readonly allowedMs: number;
  /** It is silent after this time. */
  readonly dueMs: number;
  /** Until when it last had an absence alert; infinite while one is active. */
  readonly alertedUntilMs: number;
}

interface WatchContext {
  readonly model: RuleCoverageAnalyser;
  readonly states: DeviceStates;
  /** The intervals that operators have set. */
  readonly intervalsUs: ReadonlyMap<string, number>;
  readonly downtime: IngestDowntime;
  readonly nowMs: number;
}

/** The enabled devices that have sent something and are not in maintenance. */
export function findWatchedDevices({ model, states, intervalsUs, downtime, nowMs }: WatchContext) {
  const watched = new Map<string, { -readonly [Key in keyof WatchedDevice]: WatchedDevice[Key] }>();
  for (const record of model.registry.devices) {
    const { id } = record;
    const seenMs = states.lastSeenMs(id);
    if (seenMs === undefined || states.isInMaintenance(id)) continue;
    const learnedS = states.isTooNewToMiss?.(id) === true ? undefined : states.reportIntervalS(id);
    const allowedMs =
      Math.round((ALLOWED_INTERVALS * (intervalsUs.get(id) ?? (learnedS ?? HOUR_S) * 1e6)) / 1000) + GRACE_MS;
    const dueMs = downtime.extend(seenMs * 1000, (seenMs + allowedMs) * 1000, nowMs * 1000) / 1000;
    watched.set(id, {
      record,
      seenMs,
      newestMs: states.newestReadingMs?.(id) ?? seenMs,
      allowedMs,
      dueMs,
      alertedUntilMs: 0,
    });
  }
  const rules = new Map(model.alerting.flatMap((rule) => (rule.kind === 'absence' ? [[rule.id, rule]] : [])));
  for (const [key, { entryMs }] of states.rules?.ends ?? []) {
    const { rule, device: id } = parseRuleStateKey(key);
    const device = rules.has(rule) ? watched.get(id) : undefined;
    if (device !== undefined) device.alertedUntilMs = Math.max(device.alertedUntilMs, entryMs);
  }
  for (const key of states.rules?.active ?? []) {
    const { rule: ruleId, device: id } = parseRuleStateKey(key);
    const rule = rules.get(ruleId);
    const device = watched.get(id);
    // The alert of an offline switch may be about one value of a device that goes on.
    if (!rule || !device || (isOfflineSwitch(rule) && states.connection(id) !== 'offline')) continue;
    // Only an offline switch adapts to the interval. Another rule says how long its device may take.
    if (!isOfflineSwitch(rule)) device.allowedMs = Math.min(device.allowedMs, rule.absent_s * 1000);
    device.dueMs = Math.min(device.dueMs, isOfflineSwitch(rule) ? nowMs - 1 : device.seenMs + rule.absent_s * 1000);
    device.alertedUntilMs = Infinity;
  }
  return watched;
}
