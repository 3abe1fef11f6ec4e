import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { ReadingColumns } from '../../../../core/detection/state/reading-columns.ts';
import { SensorHealthMonitors } from '../../../../core/sensor-health/sensor-monitors.ts';
import { readRecordedDataset } from '../../../../measure/bench/detection/network-folder.ts';
import { recordedPacks, RECORDINGS } from '../../../support/recorded-packs.ts';
import { skipWithout } from '../../../support/outside-data.ts';
import { sweep } from '../../../support/sweeps.ts';

/** That of the shipped rules for sparse networks. */
const ROLE = { isMobile: false, clockToleranceS: 1.25 };
/** This device does lose messages. */
const LOSES_MESSAGES = '2020_1_29 024 gaps';
const NETWORKS = sweep({ sample: ['openeew'], whole: ['openeew', 'california', 'new-zealand', 'taiwan', 'quiet'] });
/** The sample is the recording with that device, which shows that a fault is found. */
const RECORDING_NAMES = sweep({ sample: /^2020_1_29$/, whole: /^/ });

for (const network of NETWORKS) {
  const folder = join(RECORDINGS, network);
  test(
    `no healthy sensor of ${network} is flagged before, during or after shaking`,
    { skip: skipWithout(folder) },
    async () => {
      const columns = new ReadingColumns();
      const flagged = new Set<string>();
      for (const { path, recording } of readRecordedDataset(folder).quakes) {
        if (!RECORDING_NAMES.test(recording)) continue;
        const monitors = new SensorHealthMonitors();
        for await (const { device, arrivedUs, readings } of recordedPacks(path)) {
          const monitor = monitors.of(device);
          const sentUs = readings.at(-1)?.timeUs ?? 0;
          if (
            !monitor.observe({
              createdUs: Math.floor(sentUs / 1e6) * 1e6,
              receivedUs: arrivedUs,
              readings: columns.load(readings),
            })
          )
            continue;
          monitor.assess(ROLE);
          for (const { kind } of monitor.state.problems) {
            // Some of these devices do have wrong clocks.
            const isTrue = kind === 'clock' && Math.abs(arrivedUs - sentUs) > ROLE.clockToleranceS * 1e6;
            if (!isTrue) flagged.add(`${recording} ${device} ${kind}`);
          }
        }
      }
      assert.deepEqual([...flagged], network === 'openeew' ? [LOSES_MESSAGES] : []);
    },
  );
}
