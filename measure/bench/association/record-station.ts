import { Detector } from '../../../core/detection/engine/detector.ts';
import { DeviceRuleEngine } from '../../../core/detection/engine/device-rule-engine.ts';
import { ReadingColumns } from '../../../core/detection/state/reading-columns.ts';
import { RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import {
  toMotionTriggerMessage,
  triggerMessageOf,
  type VotingDevice,
} from '../../../core/detection/quorum/trigger-messages.ts';
import type { TriggerMessage } from '../../../core/detection/quorum/trigger.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { ACCELERATION_METRICS, type Vector3 } from '../../../firmware-sim/pack.ts';
import { hash32 } from '../../../firmware-sim/random.ts';
import { SAMPLE_INTERVAL_US } from '../detection/run-field-scenario.ts';
import { restingAccelerationAt, SIMULATION_START_US } from '../false-alerts/run-disturbed.ts';

export const PACK_US = 500_000;

export interface RecordedMessage {
  readonly sentUs: number;
  /** The message as `station` would send it, shifted in time by its clock correction. */
  readonly from: (id: string, station: VotingDevice) => TriggerMessage;
}

/** Runs one sensor through the real station processing. The seed sets its noise and the phase of its packs. */
export function recordStation(rules: readonly Rule[], seed: number, lengthS: number, at: (timeUs: number) => Vector3) {
  const [detector, index, columns] = [new Detector(new DeviceRuleEngine()), new RuleIndex(rules), new ReadingColumns()];
  const target = { device: 'recorded', zones: [], tags: [] };
  const messages: RecordedMessage[] = [];
  const endUs = SIMULATION_START_US + lengthS * 1e6;
  for (let sentUs = SIMULATION_START_US + PACK_US + (hash32(seed) % PACK_US); sentUs < endUs; sentUs += PACK_US) {
    const readings = [];
    for (let timeUs = sentUs - PACK_US + SAMPLE_INTERVAL_US; timeUs <= sentUs; timeUs += SAMPLE_INTERVAL_US) {
      const [rest, motion] = [restingAccelerationAt(seed, timeUs), at(timeUs)];
      for (const [axis, metric] of ACCELERATION_METRICS.entries())
        readings.push({ device: target.device, metric, timeUs, value: (rest[axis] ?? 0) + (motion[axis] ?? 0) });
    }
    const pack = { arrivedUs: sentUs, receivedUs: sentUs, createdUs: sentUs, readings: columns.load(readings) };
    const { caused, reports } = detector.receive(target, index, pack);
    for (const { rule, transition } of caused.filter((each) => each.rule.emits === 'trigger'))
      messages.push({ sentUs, from: (id, station) => triggerMessageOf(id, rule.id, station, transition) });
    for (const { rule, motion } of reports)
      messages.push({ sentUs, from: (id, station) => toMotionTriggerMessage(id, rule, station, motion) });
  }
  return messages;
}
