import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { matchAlerts } from '../../../../core/track-record/match-alerts.ts';
import { readRecordedDataset } from '../../../../measure/bench/detection/network-folder.ts';
import { loadRecording, replayRecording } from '../../../../measure/bench/detection/replay-recording.ts';
import { SHAKE_RECORDINGS } from '../../../../measure/bench/gateway/shake-stations.ts';
import { earthquakeRules } from '../../../support/simulated-stations.ts';
import { skipWithout } from '../../../support/outside-data.ts';
import { sweep } from '../../../support/sweeps.ts';

const skip = skipWithout(SHAKE_RECORDINGS);
const STATIONS = ['CLC', 'JRC2', 'WCS2', 'WNM', 'WRV2', 'WVP2'].map((name) => `CI.${name}`);
/** These aftershocks have clear P waves. */
const REPLAY = sweep({
  sample: { untilS: 140, aftershocks: ['22:03'] },
  whole: { untilS: 215, aftershocks: ['22:03', '22:48', '23:19'] },
});

interface Listed {
  readonly origin: string;
  readonly latitude: number;
  readonly longitude: number;
  readonly depth_km: number;
  readonly magnitude: number;
}
const readListed = (name: string) => JSON.parse(readFileSync(join(SHAKE_RECORDINGS, name), 'utf8')) as Listed[];

test("Ridgecrest's alerts are matched with the earthquakes that raised them", { skip }, async () => {
  const { devices, quakes } = readRecordedDataset(SHAKE_RECORDINGS);
  const quake = quakes.find(({ recording }) => recording === 'ridgecrest_2019') ?? assert.fail();
  const originS = quake.originUs / 1e6;
  const recording = (await loadRecording(quake)).filter(
    ({ device_id: id, device_t: timeS }) => STATIONS.includes(id) && timeS < originS + REPLAY.untilS,
  );
  const alerts = replayRecording(recording, devices, earthquakeRules()).flatMap(({ of, nowUs, transition }) => {
    if (of !== 'quorum' || transition.kind !== 'raised') return [];
    const votes = transition.evidence.readings.map(({ device, time_us: timeUs }) => ({
      position: devices.find((each) => each.device === device)?.position ?? assert.fail(),
      ms: timeUs / 1000,
    }));
    const [beganMs, raisedMs] = [transition.atUs / 1000, nowUs / 1000];
    return {
      earthquake: { id: '', purpose: 'actual' as const, position: null, beganMs, raisedMs, publishedMs: raisedMs },
      votes,
    };
  });
  const listed = [...readListed('events.json'), ...readListed('ridgecrest_2019.aftershocks.json')];
  const matchedAt = (shiftS: number) => {
    const events = listed.map(({ origin, latitude: lat, longitude: lon, depth_km: km, magnitude }) => {
      const timeUs = (Date.parse(origin) + shiftS * 1000) * 1000;
      return {
        id: origin.slice(14, 19),
        origin: { lat, lon, depth_m: km * 1000, time_us: timeUs },
        magnitude,
        region: '',
      };
    });
    const { eventOf } = matchAlerts(alerts, events);
    return alerts.map((alert) => eventOf.get(alert)?.id);
  };
  const matched = matchedAt(0);
  assert.equal(matched[0], '19:53');
  for (const id of REPLAY.aftershocks) assert.ok(matched.includes(id), `${id} is not in ${matched.join()}`);
  assert.deepEqual(matched, matched.filter(Boolean).sort());
  assert.deepEqual(matchedAt(600).filter(Boolean), []);
});
