import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRecordedDataset } from '../../../../../measure/bench/detection/network-folder.ts';
import { loadRecording, replayRecording } from '../../../../../measure/bench/detection/replay-recording.ts';
import { SHAKE_RECORDINGS } from '../../../../../measure/bench/gateway/shake-stations.ts';
import { earthquakeRules } from '../../../../support/simulated-stations.ts';
import { skipWithout } from '../../../../support/outside-data.ts';
import { sweep } from '../../../../support/sweeps.ts';

const STATIONS = ['CLC', 'JRC2', 'SLA', 'WBM', 'WCS2', 'WNM', 'WVP2'].map((name) => `CI.${name}`);
const skip = skipWithout(SHAKE_RECORDINGS);

test(
  'readings that are lost in a restart during Ridgecrest do not turn its coda into an earthquake',
  { skip },
  async () => {
    const { devices, quakes } = readRecordedDataset(SHAKE_RECORDINGS);
    const quake = quakes.find(({ recording }) => recording === 'ridgecrest_2019') ?? assert.fail();
    const originS = quake.originUs / 1e6;
    const recording = (await loadRecording(quake)).filter(
      ({ device_id: id, device_t: timeS }) => STATIONS.includes(id) && timeS > originS - 28 && timeS < originS + 70,
    );
    for (const resumedS of sweep({ sample: [38], whole: [38, 52] })) {
      const received = recording.filter(({ device_t: timeS }) => timeS < originS + 22 || timeS >= originS + resumedS);
      const [main, ...later] = replayRecording(received, devices, earthquakeRules()).flatMap(({ of, transition }) =>
        of === 'quorum' && transition.kind === 'raised' ? [transition] : [],
      );
      assert.ok(Math.abs((main?.atUs ?? 0) - quake.originUs) < 5e6);
      // The catalogue has an M4.8 after 48 s, which is also found without the restart.
      for (const { atUs, evidence } of later) {
        assert.ok(Math.abs(atUs / 1e6 - originS - 48) < 3, `resumed after ${resumedS} s`);
        assert.ok((evidence.shaking?.magnitude ?? 0) < 6, `resumed after ${resumedS} s`);
      }
    }
  },
);
