import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { GeoIpLookup } from '../../../../platform/geoip/geoip-lookup.ts';
import { createLogger } from '../../../../platform/log/logger.ts';
import { writeMmdbRecords } from '../../../support/mmdb-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'telltale-geoip-'));
const path = join(folder, 'places.mmdb');
after(() => rmSync(folder, { recursive: true }));

const UNKNOWN = { country: null, city: null };
const MEXICO = { country: { iso_code: 'MX' } };

async function load(networks: Parameters<typeof writeMmdbRecords>[1]) {
  writeMmdbRecords(path, networks);
  const log: string[] = [];
  const places = new GeoIpLookup(path, createLogger('api', 'warn', { write: (line: string) => void log.push(line) }));
  await places.refresh();
  return { places, log };
}

for (const [layout, record, city] of [
  ['nested city', { ...MEXICO, city: { names: { en: 'Oaxaca' } } }, 'Oaxaca'],
  ['nested, city without names', { registered_country: { iso_code: 'MX' }, city: { geoname_id: 1 } }, null],
  ['flat city', { country_code: 'MX', city: 'Oaxaca' }, 'Oaxaca'],
  ['flat, empty city', { country_code: 'MX', city: '' }, null],
  ['flat country', { country_code: 'MX' }, null],
  ['flat, with the country name', { country: 'Mexico', country_code: 'MX' }, null],
  ['flat, code in "country"', { country: 'mx' }, null],
] as const) {
  test(`reads GeoIP records: ${layout}`, async () => {
    const { places } = await load({ '192.0.2.0/24': { continent: 'EU' }, '203.0.113.0/24': record });
    assert.deepEqual(places.find('203.0.113.7'), { country: 'MX', city });
    assert.deepEqual(places.find('192.0.2.7'), UNKNOWN);
  });
}

test('an IPv4 file gives IPv6 clients no country, and the log says so', async () => {
  // The same leading 32 bits as 2001:db8::.
  const { places, log } = await load({ '32.1.13.0/24': MEXICO });
  assert.deepEqual(places.find('2001:db8::/64'), UNKNOWN);
  assert.match(log.join(''), /no IPv6/);
});

test('an IPv6-only file is read, with a warning about IPv4', async () => {
  const { places, log } = await load({ '2001:db8::/32': MEXICO });
  assert.equal(places.find('2001:db8::/64').country, 'MX');
  assert.match(log.join(''), /no IPv4/);
});

test('a file without countries is refused, naming the fields it has', async () => {
  const { places, log } = await load({ '203.0.113.0/24': { autonomous_system_number: 64_500 } });
  assert.equal(places.isLoaded, false);
  assert.match(log.join(''), /no country codes.*autonomous_system_number/);
});

test('an unusable replacement leaves the previous file in use', async () => {
  const { places, log } = await load({ '203.0.113.0/24': MEXICO });
  writeFileSync(path, '203.0.113.0,203.0.113.255,GT\n');
  await places.refresh();
  assert.equal(places.find('203.0.113.7').country, 'MX');
  assert.match(log.join(''), /not in MaxMind DB format/);
});
