import { QuorumEngine } from '../../../core/detection/quorum/quorum-engine.ts';
import type { VotingDevice } from '../../../core/detection/quorum/trigger-messages.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { SensorSite } from '../../../firmware-sim/ground-motion/shaking.ts';
import { hash32 } from '../../../firmware-sim/random.ts';
import { SIMULATION_START_US } from '../false-alerts/run-disturbed.ts';
import { PACK_US, type RecordedMessage } from './record-station.ts';

const LIVE_PRESENCE_INTERVAL_US = 250_000;

export const cpuSeconds = ({ user, system } = process.cpuUsage()): number => (user + system) / 1e6;
export const deviceOf = (index: number): string => `dev-${index}`;

function stationOf({ index, position }: SensorSite) {
  const [latencyUs, clockErrorUs] = [30_000 + (hash32(index, 3) % 90_000), (hash32(index) % 200_000) - 100_000];
  return { device: deviceOf(index), site: `site-${index}`, owner: `owner-${index}`, position, latencyUs, clockErrorUs };
}

/** Independent stations, all online, that send recorded messages to one real `QuorumEngine`. */
export function createSimulatedNetwork(rules: readonly Rule[], sites: readonly SensorSite[]) {
  const [engine, quorums] = [new QuorumEngine(), rules.filter((rule) => rule.kind === 'quorum')];
  const records = sites.map((site) => ({ untilUs: 0, atUs: 0, periodUs: PACK_US, ...stationOf(site) }));
  const byDevice = new Map(records.map((record) => [record.device, record]));
  const presence = new Map(quorums.flatMap(({ triggers }) => triggers.map((id) => [id, byDevice] as const)));
  /** Next arrival last. The sort is stable, so the messages of one pack keep their order. */
  const queue: { arrivedUs: number; station: VotingDevice; from: RecordedMessage['from'] }[] = [];
  let [tickUs, refreshedUs, entries] = [SIMULATION_START_US, -Infinity, 0];

  /** Presence is a whole pack old, so that it never vouches for a silence whose trigger is still on its way. */
  function refreshPresence(nowUs: number): void {
    if (nowUs - refreshedUs < LIVE_PRESENCE_INTERVAL_US) return;
    for (const record of records) {
      record.atUs = nowUs - PACK_US;
      record.untilUs = record.atUs - record.latencyUs + record.clockErrorUs;
    }
    engine.setPresence(presence, refreshedUs === -Infinity);
    refreshedUs = nowUs;
  }

  return {
    engine,
    schedule(site: SensorSite, recording: readonly RecordedMessage[], shiftUs: number): void {
      const { latencyUs, clockErrorUs, ...located } = stationOf(site);
      const station = { ...located, zones: [], status: 'Actual' as const, clockCorrectionUs: shiftUs + clockErrorUs };
      for (const { sentUs, from } of recording.toReversed())
        queue.push({ arrivedUs: sentUs + shiftUs + latencyUs, station, from });
    },
    /** Yields the messages in arrival order, and a tick each second. The caller runs each step, so that it can time it. */
    *stepsUntil(endUs: number) {
      queue.sort((a, b) => b.arrivedUs - a.arrivedUs);
      while (tickUs <= endUs) {
        const next = (queue.at(-1)?.arrivedUs ?? Infinity) < tickUs ? queue.pop() : undefined;
        const nowUs = next?.arrivedUs ?? tickUs;
        if (next === undefined) tickUs += 1e6;
        const message = next?.from(`${(entries += 1)}-0`, next.station);
        const run = () => {
          refreshPresence(nowUs);
          return message === undefined ? engine.advance(quorums, nowUs) : engine.apply(quorums, message, nowUs);
        };
        yield { nowUs, message, run };
      }
    },
  };
}
