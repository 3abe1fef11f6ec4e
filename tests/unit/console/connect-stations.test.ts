import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assessFeedGateway,
  findConnectedFeeds,
  findFeedGateway,
  isReceiving,
  nextFeedGatewayId,
} from '../../../console/pages/connect-stations/feed-gateway.ts';
import { feedCommand, readFeeds, withFeeds } from '../../../console/pages/connect-stations/feeds.ts';
import { dataCentreSchema } from '../../../contracts/api/data-centres.ts';
import type { GatewayDetails } from '../../../contracts/api/gateways.ts';

const centreAt = (host: string) => dataCentreSchema.parse({ name: host, url: `https://${host}`, seedlink: host });

test('the command has only plain station codes, and only the addresses of chosen data centres', () => {
  const stations = [
    ...['MX.A1', 'MX.$(id)', '-x.A', 'MX.*', 'MX.B'].map((id) => ({ id, centre: 'https://a.example' })),
    { id: 'XX.C', centre: 'https://b.example' },
    { id: 'XX.D', centre: 'https://unchosen.example' },
  ];
  const feeds = readFeeds(
    withFeeds(new URLSearchParams(), stations),
    ['a.example', 'b.example', 'c.example'].map(centreAt),
  );
  assert.equal(
    feedCommand('feed', feeds, []),
    'telltale gateway --data ~/.telltale-feed --seedlink a.example --fdsn https://a.example ' +
      '--seedlink b.example --fdsn https://b.example --stations MX.A1,MX.B,XX.C',
  );
});

test('the plan uses its newest gateway that is not revoked, and never reuses a name', () => {
  const gateways = [
    { id: 'public-stations', state: 'online' },
    { id: 'public-stations-2', state: 'pending' },
    { id: 'public-stations-10', state: 'revoked' },
    { id: 'town-hall', state: 'online' },
  ] as const;
  assert.equal(findFeedGateway(gateways)?.id, 'public-stations-2');
  assert.equal(nextFeedGatewayId(gateways), 'public-stations-11');
  assert.equal(findFeedGateway(gateways.slice(2)), undefined);
});

test('suspended, disabled and retired stations do not count, and whatever else trust would cover is named', () => {
  const heard = (sensor: string, more: object) => {
    return {
      sensor,
      source: 'seedlink',
      name: null,
      product: null,
      last_seen: null,
      values: [],
      resumes: null,
      ...more,
    };
  };
  const station = (sensor: string, suspended: string | null = null) =>
    heard(sensor, { station: { lat: 0, lon: 0, delay_s: null, timing_quality: null, stalled: [], suspended } });
  const adoption = (sensor: string, disabled = false) => {
    return { sensor, disabled, device: sensor, name: null, model: null, fields: null, key_id: null };
  };
  const inputs = ['a.example', 'other.example'].map((address) => ({ kind: 'seedlink', address }));
  const gateway = {
    status: { inputs } as GatewayDetails['status'],
    sensors: [
      ...['X.NEW', 'X.OLD', 'X.OFF', 'X.OFFERED', 'X.RETIRED'].map((id) => station(id)),
      station('X.BAD', 'Its descriptions disagree.'),
      heard('fridge', { source: 'tasmota' }),
      heard('of-a-revoked-gateway', { source: '' }),
    ],
    adopted: [adoption('X.OLD'), adoption('X.OFF', true), adoption('X.UNTICKED')],
  };
  const feeds = [
    { centre: centreAt('a.example'), stations: ['X.NEW', 'X.OLD', 'X.OFF', 'X.BAD', 'X.GONE', 'X.RETIRED'] },
  ];
  const retired = new Map([
    ['X.RETIRED', 'X.RETIRED'],
    ['X.OLD', 'an-earlier-device'],
  ]);
  const { stations, ...progress } = assessFeedGateway(gateway, feeds, retired);
  assert.deepEqual(
    stations.map(({ state }) => state),
    ['found', 'adopted', 'disabled', 'suspended', 'missing', 'retired'],
  );
  assert.deepEqual(progress, {
    toAdopt: ['X.NEW'],
    usable: 2,
    unticked: [adoption('X.UNTICKED')],
    others: ['SEEDLINK other.example', 'fridge'],
  });
  assert.deepEqual(findConnectedFeeds(gateway, ['a.example', 'b.example'].map(centreAt)), [
    { centre: centreAt('a.example'), stations: ['X.OLD', 'X.OFF', 'X.UNTICKED'] },
  ]);
});

test('a gateway receives only while it is online and all its feeds are connected', () => {
  const statusOf = (...feeds: boolean[]) =>
    ({ inputs: feeds.map((connected) => ({ connected })) }) as GatewayDetails['status'];
  assert.equal(isReceiving({ state: 'online', status: statusOf(true, true) }), true);
  assert.equal(isReceiving({ state: 'online', status: statusOf(true, false) }), false);
  assert.equal(isReceiving({ state: 'offline', status: statusOf(true) }), false);
});
