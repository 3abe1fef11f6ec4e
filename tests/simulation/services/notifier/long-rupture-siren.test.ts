import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Evidence } from '../../../../core/alerts/alert.ts';
import { accumulateEvidence, mergeWarnedZones, zonesReachedBy } from '../../../../core/alerts/warned-area.ts';
import type { Position } from '../../../../core/geo/position.ts';
import { ZoneOutline } from '../../../../core/geo/zone-outline.ts';
import { alertHistories, type AlertVersion } from '../../../../measure/bench/detection/match-alerts.ts';
import { readRecordedDataset } from '../../../../measure/bench/detection/network-folder.ts';
import { loadRecording, replayRecording } from '../../../../measure/bench/detection/replay-recording.ts';
import { RelayOutput } from '../../../../services/notifier/sirens/relay-output.ts';
import { sirenRoute } from '../../../support/channels/siren-routes.ts';
import { NotificationWorld } from '../../../support/notification-world.ts';
import { renewedShaking } from '../../../support/renewed-shaking.ts';
import { alertsOf, atKm, earthquakeRules, START_US } from '../../../support/simulated-stations.ts';
import { skipLongReplay } from '../../../support/outside-data.ts';

const RECORDINGS = '../shared/data/few-stations';
const skip = skipLongReplay(RECORDINGS);
const FOLLOWED_S = 240;

function outlineAt({ lat, lon }: Position): ZoneOutline {
  return new ZoneOutline({
    type: 'MultiPolygon',
    coordinates: [
      [
        [
          [lon, lat],
          [lon + 0.01, lat],
          [lon, lat + 0.01],
          [lon, lat],
        ],
      ],
    ],
  });
}

/** A notifier with a siren at `place`, and a function that publishes a version as the worker does. */
function openTown(place: Position, startUs: number) {
  const world = new NotificationWorld(new Date(startUs / 1000).toISOString());
  const outline = outlineAt(place);
  world.zoneShapes.set('town', { name: 'Town', outline });
  world.setRoute('town', { zones: ['town'], min_intensity: 4, channels: ['relay'] });
  const published = new Map<string, Evidence>();
  const publish = ({ kind, subject, severity, position, evidence: found }: AlertVersion): void => {
    const shaking = found.shaking ?? assert.fail();
    const zones = mergeWarnedZones(shaking.warned.map((footprint) => zonesReachedBy(footprint, [['town', outline]])));
    const zoned = { ...found, shaking: { ...shaking, warned_zones: zones } };
    const evidence = accumulateEvidence({ evidence: zoned, position }, published.get(subject), world.nowMs * 1000);
    published.set(subject, evidence);
    world.report(severity, subject, { kind, rule: 'earthquake', rule_kind: 'quorum', position, evidence });
  };
  return { world, publish };
}

async function assertOneRunForTwoAlerts(versions: readonly AlertVersion[], place: Position, startUs: number) {
  const { world, publish } = openTown(place, startUs);
  const relay = {
    starts: 0,
    offMs: 0,
    check: () => Promise.resolve({ ok: true } as const),
    switch(timerS: number | null) {
      if (timerS !== null && world.nowMs >= this.offMs) this.starts += 1;
      this.offMs = world.nowMs + (timerS ?? 0) * 1000;
      return this.check();
    },
  };
  const output = new RelayOutput(relay, () => world.nowMs);
  let mostAlerts = 0;
  for (let second = 0; second < FOLLOWED_S; second += 1) {
    for (const version of versions) if (Math.ceil((version.publishedUs - startUs) / 1e6) === second) publish(version);
    world.advance(1);
    const state = await world.sirenState();
    mostAlerts = Math.max(mostAlerts, state?.count ?? 0);
    await output.apply([sirenRoute('town', state && [{ endsMs: state.untilMs }])], false);
  }
  assert.deepEqual({ mostAlerts, starts: relay.starts }, { mostAlerts: 2, starts: 1 });
  assert.ok(relay.offMs < world.nowMs);
}

test('an alert for shaking that returns prolongs the siren that is sounding', async () => {
  const versions = alertsOf(renewedShaking())
    .flat()
    .map((version) => ({ ...version, publishedUs: START_US + version.publishedS * 1e6 }));
  await assertOneRunForTwoAlerts(versions, atKm(0, 0), START_US);
});

test("the second alert in Kaikōura's rupture prolongs the sirens at the stations", { skip }, async () => {
  const { devices, quakes } = readRecordedDataset(RECORDINGS);
  const quake = quakes.find(({ recording }) => recording === 'kaikoura_2016') ?? assert.fail();
  const alerts = alertHistories(replayRecording(await loadRecording(quake), devices, earthquakeRules()));
  const warnedAgain = alerts[1]?.at(-1)?.evidence.shaking?.warned ?? assert.fail();
  for (const place of warnedAgain) await assertOneRunForTwoAlerts(alerts.flat(), place, quake.originUs);
});
