import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeAnomaly } from '../../../console/pages/security/describe-anomaly.ts';
import { en } from '../../../console/i18n/en.ts';
import { es } from '../../../console/i18n/es.ts';
import type { SecurityAnomaly } from '../../../contracts/api/security.ts';

const STRANGER: SecurityAnomaly = {
  kind: 'weak-spots',
  at: '2026-12-23T09:14:00Z',
  address: '198.51.100.23',
  who: null,
  name: null,
  count: 212,
  country: null,
  before: [],
  tried: ['/.env', '/wp-login.php'],
  stopped: true,
};

test('an anomaly says who, what it means, and the one thing that helps', () => {
  assert.deepEqual(describeAnomaly(STRANGER, en, 'en-GB'), {
    icon: 'search',
    title: 'Vulnerability scan',
    means: '212 requests for paths such as /.env and /wp-login.php, from 198.51.100.23.',
    link: { to: '/security?log=requests&address=198.51.100.23', text: 'View requests' },
    signOut: undefined,
  });
  const guessed = describeAnomaly({ ...STRANGER, kind: 'wrong-passwords', count: 14, tried: ['luis'] }, en, 'en-GB');
  assert.equal(guessed.title, '14 failed sign-ins for luis');
  const loop = { ...STRANGER, kind: 'refused-often', who: 'token:x1', name: 'scada-export', count: 1904 } as const;
  const { title, means, link } = describeAnomaly(loop, en, 'en-GB');
  assert.equal(title, 'scada-export: many rate-limited or forbidden requests');
  assert.match(means, /^1,904 requests rejected in an hour/);
  assert.equal(link?.to, '/settings/people');
});

test('a sign-in from a new country offers to sign out everywhere, in each language', () => {
  const travel: SecurityAnomaly = {
    ...STRANGER,
    kind: 'new-country',
    address: null,
    who: 'operator:ximena',
    count: null,
    country: 'GT',
    before: ['MX'],
  };
  const english = describeAnomaly(travel, en, 'en-GB');
  assert.deepEqual(
    [english.title, english.means],
    ['ximena signed in from a new country', 'Guatemala. Previously only Mexico.'],
  );
  assert.equal(english.signOut, 'ximena');
  assert.equal(describeAnomaly({ ...travel, country: 'DE' }, es, 'es').means, 'Alemania. Antes solo México.');
});
