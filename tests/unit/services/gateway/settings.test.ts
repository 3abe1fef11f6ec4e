import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GatewayOptions } from '../../../../services/gateway/config.ts';
import { explainRemovedLogin, mergeSettings } from '../../../../services/gateway/settings.ts';

const url = 'https://telltale.example.org';

test('saved settings stay until an option changes or removes them; a login stays with its broker', () => {
  const saved = mergeSettings({}, { url, mqtt: 'mqtts://ana:p%40ss@one.example', shakePort: '8888' }, {});
  assert.deepEqual([saved.broker, saved.brokerUser, saved.brokerPassword], ['mqtts://one.example', 'ana', 'p@ss']);
  assert.equal(JSON.stringify(mergeSettings(saved, {}, {})), JSON.stringify(saved));
  assert.equal(mergeSettings(saved, { shakePort: 'none' }, {}).shakePort, undefined);
  assert.equal(mergeSettings(saved, {}, { TELLTALE_GATEWAY_MQTT_PASSWORD: 'new' }).brokerPassword, 'new');
  assert.equal(mergeSettings(saved, { mqtt: 'mqtts://one.example' }, {}).brokerPassword, 'p@ss');
  assert.equal(mergeSettings(saved, { mqtt: 'mqtt://two.example' }, {}).brokerPassword, undefined);
});

test('further addresses are saved beside the first, and replaced with it', () => {
  const saved = mergeSettings({}, { url: `${url}/a,b, http://two/`, ingestUrl: 'http://one:1,http://two:1' }, {});
  assert.deepEqual([saved.url, saved.otherUrls], [`${url}/a,b`, ['http://two']]);
  assert.deepEqual([saved.ingestUrl, saved.otherIngestUrls], ['http://one:1', ['http://two:1']]);
  const { otherUrls, otherIngestUrls } = mergeSettings(saved, { url, ingestUrl: 'none' }, {});
  assert.deepEqual([otherUrls, otherIngestUrls], [[], undefined]);
});

test('a station service that has moved is replaced, whether it was saved or is given again', () => {
  const fdsn = ['https://ws.resif.fr', 'https://ws.resif.fr.example', 'https://seisdata.epos-france.fr'];
  const current = ['https://seisdata.epos-france.fr', 'https://ws.resif.fr.example'];
  assert.deepEqual(mergeSettings({ url, fdsn }, {}, {}).fdsn, current);
  assert.deepEqual(mergeSettings({}, { url, fdsn: fdsn.join() }, {}).fdsn, current);
});

test('a change of broker says which settings it has removed', () => {
  const saved = mergeSettings({}, { url, mqtt: 'mqtts://ana:secret@127.0.0.1' }, {});
  const warningAfter = (mqtt: string) => explainRemovedLogin(saved, mergeSettings(saved, { mqtt }, {}));
  assert.match(warningAfter('mqtts://localhost') ?? '', /removed: --mqtt-user, --mqtt-password-file\. Give them again/);
  assert.equal(warningAfter('mqtts://127.0.0.1'), undefined);
  assert.equal(warningAfter('mqtts://ana:secret@localhost'), undefined);
});

test('a wrong option is named with its fix, and without a password', () => {
  const cases: [GatewayOptions, RegExp][] = [
    [{}, /--url is missing/],
    [{ url: 'telltale.example.org' }, /--url must start with https:\/\/ or http:\/\//],
    [{ url, mqtt: 'ana:hunter2@broker' }, /^(?!.*hunter2).*--mqtt must start with mqtt:\/\/ or mqtts:\/\//],
    [{ url: `${url},two.example.org` }, /each address must start with/],
    [{ url: `${url},https://two.example.org` }, /need --ingest-url/],
    [{ url, mqttPassword: 'x' }, /needs --mqtt-user/],
    [{ url, shakePort: '88888' }, /--shake-port must be a whole number from 1 to 65535/],
    [{ url, webhookPort: '8090' }, /--webhook-port needs a secret/],
    [{ url, seedlink: 'feed.example' }, /--seedlink needs --fdsn/],
    [{ url, seedlink: 'http://feed.example' }, /--seedlink must be host, host:port/],
    [{ url, stations: 'NC.*,ANMO' }, /"ANMO" is not NETWORK.STATION/],
    [{ url, near: '37.9,' }, /--near must be latitude,longitude/],
    [{ url, topics: 'a/#/b' }, /not an MQTT topic filter/],
    [{ url, mqttCa: 'package.json' }, /not a PEM certificate/],
    [{ url, mappings: 'package.json' }, /not a list of mappings/],
  ];
  for (const [options, message] of cases) assert.throws(() => mergeSettings({}, options, {}), message);
});
