import {
  DetectionReplay,
  type ReplayDevice,
  type ReplayPack,
  type ReplayTransition,
} from '../../../core/detection/engine/detection-replay.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { alertHistories, type AlertHistory } from '../detection/match-alerts.ts';
import type { Station } from './build-sequence.ts';
import { AXES, GAL_PER_M_S2, LEAD_S, ORIGIN_S, sampleCountOf } from './shock.ts';

const METRICS = ['acc_x', 'acc_y', 'acc_z'] as const;
const LINK_DELAY_US = 100_000;
/** Spreads the messages of any number of stations evenly over the second. */
const GOLDEN_SECTION = 0.618;

/** Runs the rules over the stations' samples in virtual time. */
export function replaySequence(stations: readonly Station[], rules: readonly Rule[]): readonly AlertHistory[] {
  const replay = new DetectionReplay(rules, stations.map(toReplayDevice));
  const transitions: ReplayTransition[] = [];
  for (const pack of packsOf(stations)) transitions.push(...replay.receive(pack));
  return alertHistories(transitions);
}

function toReplayDevice({ device, position }: Station): ReplayDevice {
  return { device, position, site: null, owner: null, zones: [], tags: [], status: 'Actual' };
}

function* packsOf(stations: readonly Station[]): Generator<ReplayPack> {
  const messages = stations.flatMap(scheduleMessages).sort((a, b) => a.arrivedUs - b.arrivedUs);
  for (const { station, first, last, arrivedUs } of messages) {
    const { device, axes } = station;
    const readings = [];
    for (let sample = first; sample <= last; sample += 1) {
      for (const axis of AXES) {
        const value = (axes[axis]?.[sample] ?? 0) / GAL_PER_M_S2;
        readings.push({ device, metric: METRICS[axis], timeUs: sampleTimeUs(station, sample), value, unit: 'm/s2' });
      }
    }
    yield { device, arrivedUs, readings };
  }
}

/** Each station sends about once a second, at its own phase. */
function scheduleMessages(station: Station, index: number) {
  const size = Math.round(station.rateHz);
  const skipped = Math.floor(((index * GOLDEN_SECTION) % 1) * size);
  return Array.from({ length: Math.floor((sampleCountOf(station) - skipped) / size) }, (_, message) => {
    const first = skipped + message * size;
    const last = first + size - 1;
    return { station, first, last, arrivedUs: sampleTimeUs(station, last) + LINK_DELAY_US };
  });
}

const sampleTimeUs = ({ rateHz }: Station, sample: number): number =>
  (ORIGIN_S - LEAD_S) * 1e6 + Math.round((sample * 1e6) / rateHz);
