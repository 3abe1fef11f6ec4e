import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  circleAsPolygon,
  isValidCapSender,
  renderCapXml,
  type CapSenderInfo,
  type CapTransition,
} from '../../../../core/alerts/cap.ts';

const ID = '3f0c6b1e-0000-8000-8000-000000000000';
const AREA = {
  description: 'the harbour',
  polygon: [
    { lat: 1, lon: 2 },
    { lat: 1, lon: 2.5 },
    { lat: 1.123456, lon: 2 },
  ],
};
const SOURCE: CapSenderInfo = {
  sender: 'alerts.example',
  category: 'Met',
  event: 'Flood',
  description: 'Two gauges are over their limit.',
  responseType: 'Evacuate',
  expiresAfterS: 600,
};
const RAISED: CapTransition = {
  alert_id: ID,
  version: 1,
  kind: 'raised',
  rule: 'flood',
  rule_kind: 'threshold',
  severity: 'Severe',
  status: 'Actual',
  headline: 'Flood',
  at_us: Date.UTC(2026, 10, 21, 9, 11, 13) * 1000,
  decided_us: Date.UTC(2026, 10, 21, 9, 11, 14) * 1000,
  evidence: { rule_version: 3, readings: [] },
};

test('a message of a source that says no more than it has to', () => {
  assert.equal(
    renderCapXml({ transition: RAISED, earlier: [] }, SOURCE, [AREA]),
    `<?xml version="1.0" encoding="UTF-8"?>
<alert xmlns="urn:oasis:names:tc:emergency:cap:1.2">
<identifier>${ID}.1</identifier>
<sender>alerts.example</sender>
<sent>2026-11-21T09:11:14-00:00</sent>
<status>Actual</status>
<msgType>Alert</msgType>
<scope>Public</scope>
<incidents>${ID}</incidents>
<info>
<language>en-US</language>
<category>Met</category>
<event>Flood</event>
<responseType>Evacuate</responseType>
<urgency>Immediate</urgency>
<severity>Severe</severity>
<certainty>Observed</certainty>
<effective>2026-11-21T09:11:14-00:00</effective>
<onset>2026-11-21T09:11:13-00:00</onset>
<expires>2026-11-21T09:21:14-00:00</expires>
<headline>Flood</headline>
<description>Two gauges are over their limit.</description>
<parameter><valueName>rule</valueName><value>flood version 3</value></parameter>
<area><areaDesc>the harbour</areaDesc><polygon>1.00000,2.00000 1.00000,2.50000 1.12346,2.00000 1.00000,2.00000</polygon></area>
</info>
</alert>
`,
  );
});

const FULL: CapSenderInfo = {
  ...SOURCE,
  senderName: 'Harbour office',
  language: 'es',
  instruction: 'Go to high ground.',
};
const EVIDENCE = {
  rule_version: 3,
  measure: 4.5,
  origin: { lat: 1, lon: 2, depth_m: 0, time_us: RAISED.at_us - 2e6, error_m: 2345.6 },
  readings: [],
};

/** Between `<info>` and `</info>`, without the elements that the first test has. */
function linesOf(changes: Partial<CapTransition>, names: readonly string[]): readonly string[] {
  const transition = { ...RAISED, evidence: EVIDENCE, ...changes };
  const lines = renderCapXml({ transition, earlier: [] }, FULL, []).split('\n');
  return lines.filter((line) => names.some((name) => line.startsWith(`<${name}>`)));
}

test('what a source says of itself and what to do, and what the evidence has, stands in the message', () => {
  assert.deepEqual(linesOf({}, ['language', 'senderName', 'instruction', 'certainty', 'parameter']), [
    '<language>es</language>',
    '<certainty>Observed</certainty>',
    '<senderName>Harbour office</senderName>',
    '<instruction>Go to high ground.</instruction>',
    '<parameter><valueName>rule</valueName><value>flood version 3</value></parameter>',
    '<parameter><valueName>measure</valueName><value>4.5</value></parameter>',
    '<parameter><valueName>originTime</valueName><value>2026-11-21T09:11:11-00:00</value></parameter>',
    '<parameter><valueName>epicentreErrorMetres</valueName><value>2346</value></parameter>',
  ]);
});

test('when it is over nobody is told what to do; only what was taken back was unlikely', () => {
  const names = ['msgType', 'responseType', 'urgency', 'certainty', 'instruction'];
  assert.deepEqual(linesOf({ kind: 'cleared' }, names), [
    '<msgType>Update</msgType>',
    '<responseType>AllClear</responseType>',
    '<urgency>Past</urgency>',
    '<certainty>Observed</certainty>',
  ]);
  assert.deepEqual(linesOf({ kind: 'cancelled' }, names), [
    '<msgType>Cancel</msgType>',
    '<responseType>AllClear</responseType>',
    '<urgency>Past</urgency>',
    '<certainty>Unlikely</certainty>',
  ]);
});

test('references are separated by a space, each with its version and time', () => {
  const earlier = [RAISED, { version: 2, decided_us: RAISED.decided_us + 60e6 }];
  const xml = renderCapXml({ transition: { ...RAISED, version: 3, kind: 'updated' }, earlier }, SOURCE, [AREA]);
  assert.ok(
    xml.includes(
      `<references>alerts.example,${ID}.1,2026-11-21T09:11:14-00:00 alerts.example,${ID}.2,2026-11-21T09:12:14-00:00</references>`,
    ),
    xml,
  );
});

test('a triangle is an area, and a name with a dot and a colon a sender; a blank at either end is none', () => {
  assert.equal(isValidCapSender('urn:alerts.example'), true);
  assert.equal(isValidCapSender(' alerts.example'), false);
  assert.equal(isValidCapSender('alerts.example '), false);
});

test('a circle has 24 corners and begins in the east', () => {
  const corners = circleAsPolygon({ lat: 0, lon: 0 }, 111_195);
  assert.equal(corners.length, 24);
  const places = [0, 6, 12, 18].map((index) => {
    const { lat = NaN, lon = NaN } = corners[index] ?? {};
    return [Math.round(lat * 1e6) / 1e6 + 0, Math.round(lon * 1e6) / 1e6 + 0];
  });
  assert.deepEqual(places, [
    [0, 1],
    [1, 0],
    [0, -1],
    [-1, 0],
  ]);
});
