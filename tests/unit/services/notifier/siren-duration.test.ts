import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Evidence } from '../../../../core/alerts/alert.ts';
import { accumulateEvidence } from '../../../../core/alerts/warned-area.ts';
import { ZoneOutline } from '../../../../core/geo/zone-outline.ts';
import type { AlertChange } from '../../../../core/notifications/tracked-alert.ts';
import { writeAttributes } from '../../../../services/notifier/sirens/mqtt-messages.ts';
import { PUEBLA_ZONE } from '../../../support/earthquakes.ts';
import { NotificationWorld, ORIGIN } from '../../../support/notification-world.ts';
import { shakingOfSites } from '../../../support/shaking-of-sites.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';

/** The S wave of an M7.5 reaches the siren's zone after 60 s, and the shaking there ends after about 150 s. */
function open() {
  const world = new NotificationWorld();
  world.zoneShapes.set('puebla', { name: 'Puebla', outline: new ZoneOutline(PUEBLA_ZONE) });
  world.setRoute('town', { zones: ['puebla'], status: ['Actual', 'Exercise'], min_intensity: 4, channels: ['relay'] });
  const timeUs = world.nowMs * 1000;
  let evidence: Evidence | undefined;
  const estimate = ({ magnitude = 7.5, lat = ORIGIN.lat, intensity = 4.5 } = {}, more: Partial<AlertChange> = {}) => {
    const position = { ...ORIGIN, lat };
    const origin = { ...position, depth_m: 10_000, time_us: timeUs, error_m: 1000 };
    const shaking = { ...shakingOfMagnitude(position, magnitude), warned_zones: [{ zone: 'puebla', intensity }] };
    const next = { rule_version: 1, origin, shaking, readings: [] };
    evidence = accumulateEvidence({ evidence: next, position }, evidence, world.nowMs * 1000);
    return world.report('Severe', 'quake', { rule: 'earthquake', rule_kind: 'quorum', evidence, ...more });
  };
  const after = async (seconds: number) => {
    world.advance(seconds);
    return await world.sirenState();
  };
  return { world, estimate, after };
}

test('a siren sounds until the shaking ends, across a restart, although its alert has ended', async () => {
  for (const end of ['cleared', 'unwatched', 'lost', 'followed'] as const) {
    const { world, estimate, after } = open();
    const id = estimate();
    const untilMs = (await after(1))?.untilMs ?? NaN;
    if (end === 'lost') world.loseAlert(id);
    else estimate({}, end === 'unwatched' ? { kind: 'cancelled', actor: 'operator:telltale' } : { kind: 'cleared' });
    if (end === 'followed') estimate({ intensity: 3 });
    // The log evicts other ended alerts after a minute.
    for (let step = 0; step < 8; step += 1) assert.equal((await after(11))?.lead.id, id, end);
    world.restart({ downS: 5 });
    assert.equal((await after((untilMs - world.nowMs) / 1000 - 1))?.untilMs, untilMs, end);
    assert.equal(await after(2), undefined, end);
  }
});

test('a false alarm and the end of a rehearsal stop a siren at once', async () => {
  for (const end of ['cancel', 'cause', 'exercise'] as const) {
    const { world, estimate, after } = open();
    const id = estimate({}, { status: end === 'exercise' ? 'Exercise' : 'Actual' });
    assert.ok(await after(1));
    world.act(end === 'cancel' ? 'cancel' : 'clear', 'quake');
    if (end === 'cause') world.causes.set(id, { text: 'False alarm: a quarry blast' });
    assert.equal(await after(0), undefined, end);
  }
});

test("a siren starts neither below its route's threshold nor after the shaking", async () => {
  const { world, estimate, after } = open();
  estimate({ intensity: 3.9 });
  assert.equal(await after(1), undefined);
  world.advance(200);
  estimate({ magnitude: 7.7 });
  assert.equal(await after(0), undefined);
  world.act('clear', 'quake');
  assert.equal(await after(0), undefined);
});

test("a lower or more distant estimate changes neither a siren's intensity nor its arrival time", async () => {
  const { estimate, after } = open();
  estimate();
  const first = JSON.parse(writeAttributes(await after(1))) as object;
  estimate({ magnitude: 6.5, lat: 16.8 });
  assert.deepEqual(JSON.parse(writeAttributes(await after(1))), { ...first, magnitude: 6.5 });
});

test('a siren does not stop while a second alert may still reach it, and later shaking starts it again', async () => {
  const { world, estimate, after } = open();
  const position = { lat: 19.04, lon: -98.2 };
  let evidence: Evidence | undefined;
  const measure = (intensity: number): string => {
    const shaking = { ...shakingOfSites([position], intensity), warned_zones: [{ zone: 'puebla', intensity }] };
    const next = { rule_version: 1, shaking, readings: [] };
    evidence = accumulateEvidence({ evidence: next, position }, evidence, world.nowMs * 1000);
    return world.report('Severe', 'second', { rule: 'earthquake', rule_kind: 'quorum', position, evidence });
  };
  const first = estimate();
  const endsMs = (await after(1))?.untilMs ?? NaN;
  await after((endsMs - world.nowMs) / 1000 - 10);
  estimate({}, { kind: 'cleared' });
  measure(3.5);
  assert.equal((await after(29))?.lead.id, first);
  assert.equal(await after(2), undefined);
  const second = measure(5.3);
  assert.equal((await after(1))?.lead.id, second);
});
