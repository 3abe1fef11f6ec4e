import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildAlertCapXml, type CapAlertTransition } from '../../../../control/alerting/alerts/alert-cap.ts';
import { quorumRuleSchema } from '../../../../core/detection/rules/rule.ts';
import { pointAtBearing } from '../../../../core/geo/position.ts';
import { areaContainsPoint } from '../../../../core/geo/zone-area.ts';
import { intensityClassRadiusM, type ShakingEstimate } from '../../../../core/seismology/shaking.ts';
import { QUORUM_RULES } from '../../../../testbed/alerts/quorums.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';
import { shakingOfSites } from '../../../support/shaking-of-sites.ts';

const EPICENTRE = { lat: 60, lon: -150 };

function capOf(shaking: ShakingEstimate, changes: Partial<CapAlertTransition> = {}, cap?: object): string {
  const origin = shaking.source && { ...shaking.source, depth_m: 20_000, time_us: 1e15, error_m: 5000 };
  const transition: CapAlertTransition = {
    alert_id: 'a',
    version: 1,
    kind: 'raised',
    rule: 'earthquake',
    rule_kind: 'quorum',
    subject: '1-0',
    severity: 'Severe',
    status: 'Actual',
    headline: 'Warning',
    at_us: 1e15,
    decided_us: 1e15,
    position: EPICENTRE,
    zones: [],
    evidence: { rule_version: 1, origin, shaking, readings: [] },
    ...changes,
  };
  const rule = quorumRuleSchema.parse({ ...QUORUM_RULES[0], cap });
  return buildAlertCapXml({ transition, earlier: [] }, rule, { sender: 'example.org' });
}

const textsOf = (xml: string, name: string): string[] =>
  [...xml.matchAll(new RegExp(`<${name}>(.*?)</${name}>`, 'g'))].map(([, text]) => text!);

test('the area is the warned area, also after the estimate has fallen', () => {
  const largest = shakingOfMagnitude(EPICENTRE, 7, shakingOfMagnitude(EPICENTRE, 5));
  const xml = capOf(shakingOfMagnitude(EPICENTRE, 6.5, largest));
  const [polygon, ...others] = textsOf(xml, 'polygon');
  assert.deepEqual(others, []);
  const ring = polygon!.split(' ').map((corner) => corner.split(',').map(Number).reverse() as [number, number]);
  const radiusM = intensityClassRadiusM(largest.source!, 3)!;
  for (let bearing = 0; bearing < 360; bearing += 7) {
    const isCovered = (share: number) =>
      areaContainsPoint(
        { type: 'MultiPolygon', coordinates: [[ring]] },
        pointAtBearing(EPICENTRE, bearing, radiusM * share),
      );
    assert.deepEqual([isCovered(0.995), isCovered(1.02)], [true, false]);
  }
  assert.match(xml, /<valueName>magnitude<\/valueName><value>6\.5</);
  assert.match(xml, /<valueName>maxIntensityMMI<\/valueName><value>\d\.\d</);
  assert.match(
    xml,
    /magnitude 6\.5 \(estimated\)\. Shaking of up to intensity VI+ \(MMI\) is expected near the epicentre/,
  );
});

test('an area across the antimeridian is a circle, not a polygon around the world', () => {
  const xml = capOf(shakingOfMagnitude({ lat: -38, lon: 179 }, 7));
  assert.deepEqual([textsOf(xml, 'polygon'), textsOf(xml, 'circle')], [[], ['-38.00000,179.00000 521']]);
});

test('without an origin, the area lies around the shaking sites and no epicentre is stated', () => {
  const xml = capOf(shakingOfSites([EPICENTRE, { lat: 60.5, lon: -150 }], 5.2));
  assert.equal(textsOf(xml, 'polygon').length, 2);
  assert.match(xml, /magnitude is not known\. Shaking of up to intensity V \(MMI\) is expected around the sensors/);
  assert.doesNotMatch(xml, /epicentre|originTime|<valueName>magnitude/);
});

test("an earthquake has its category, event and advice by default, and the rule's own texts win", () => {
  const shaking = shakingOfMagnitude(EPICENTRE, 6);
  const fieldsOf = (xml: string) =>
    ['category', 'event', 'responseType', 'instruction'].flatMap((name) => textsOf(xml, name));
  assert.deepEqual(fieldsOf(capOf(shaking)), ['Geo', 'Earthquake', 'Shelter', 'Drop, cover and hold on.']);
  const own = capOf(
    shaking,
    {},
    { event: 'Sismo', response_type: 'Evacuate', instruction: 'Salga.', description: 'Red Sur.' },
  );
  assert.deepEqual(fieldsOf(own), ['Geo', 'Sismo', 'Evacuate', 'Salga.']);
  assert.match(own, /<description>Earthquake of magnitude 6\.0 .* Red Sur\.</);
});

test('an ended warning expects no shaking and gives no advice', () => {
  for (const kind of ['cleared', 'cancelled'] as const) {
    assert.doesNotMatch(capOf(shakingOfMagnitude(EPICENTRE, 6), { kind }), /expected|Drop/);
  }
});
