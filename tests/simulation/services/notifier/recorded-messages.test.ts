import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { PROVIDERS } from '../../../support/channels/providers.ts';
import type { Installation } from '../../../support/messages/installation.ts';
import { recordMessages } from '../../../support/messages/record-messages.ts';
import type { RecordedMessage } from '../../../support/messages/recording-senders.ts';
import {
  FRIDGE_RULE,
  growingEarthquake,
  publicDrill,
  squareZone,
  START_MS,
  warmFridge,
} from '../../../support/messages/scenes.ts';
import { earthquakeRules } from '../../../support/simulated-stations.ts';

const EPICENTRE = { lat: 16.4, lon: -98.4 };
const TOWN = { lat: 17.1, lon: -98.4 };
const HOME = { position: TOWN, place: 'Home', min_intensity: 3, drills: true };
const zones = new Map([
  ['coast', squareZone('Coast', EPICENTRE, 0.3)],
  ['town', squareZone('Town', TOWN, 0.05)],
]);

const INSTALLATION: Installation = {
  rules: [...earthquakeRules(), FRIDGE_RULE],
  zones,
  places: [{ id: 'school', name: 'School', position: TOWN, zones: ['town'] }],
  devices: {
    pier: { name: 'Pier', position: EPICENTRE, zones: ['coast'] },
    fridge: { name: 'Vaccine fridge', position: TOWN, zones: ['town'] },
  },
  channels: {
    mail: { kind: 'email', host: 'mail.example.org', from: 'alerts@example.org' },
    push: PROVIDERS.push.channel(),
    sms: PROVIDERS.twilio.channel('https://sms.example.org'),
    siren: { kind: 'mqtt', url: 'mqtt://broker.example.org' },
  },
  routes: {
    staff: {
      to: { people: ['ana'] },
      channels: ['mail'],
      drills: true,
      remind_every_s: 600,
      escalation: [{ after_s: 300, to: { people: ['beto'] }, channels: ['push'] }],
    },
    town: { zones: ['town'], language: 'es', channels: ['sms', 'siren'], every_channel: true, drills: true },
  },
  staff: { ana: { language: 'en', zones: null }, beto: { language: 'es', zones: ['town'] } },
  subscribers: { eva: { ...HOME, language: 'es' } },
  residents: { john: { ...HOME, language: 'en' } },
};

const SCENES = {
  earthquake: growingEarthquake(zones, EPICENTRE),
  drill: publicDrill(zones, TOWN),
  fridge: warmFridge(),
};

/** What a person reads of a message, or a siren's state. */
function wordsOf({ subject, text, payload, body, state, attributes, failure }: RecordedMessage['content']): unknown[] {
  if (payload) return ['title', 'body'].map((field): unknown => Reflect.get(payload, field));
  if (typeof body === 'string') return [new URLSearchParams(body).get('Body')];
  return [subject, text, state, attributes, failure];
}

const format = ({ atMs, to, content }: RecordedMessage): string =>
  [`=== ${((atMs - START_MS) / 1000).toFixed(1)} s, to ${to}`, ...wordsOf(content)].filter(Boolean).join('\n');

for (const [name, transitions] of Object.entries(SCENES)) {
  test(`${name}: everybody gets the recorded words at the recorded time`, async () => {
    const path = `tests/simulation/services/notifier/recorded-messages/${name}.txt`;
    const messages = await recordMessages(INSTALLATION, { transitions });
    const actual = `${messages.map((message) => format(message).trimEnd()).join('\n\n')}\n`;
    if (process.env['TELLTALE_TEST_RENEW_MESSAGES'] === 'true') writeFileSync(path, actual);
    assert.deepEqual(actual.split('\n'), readFileSync(path, 'utf8').split('\n'));
  });
}
