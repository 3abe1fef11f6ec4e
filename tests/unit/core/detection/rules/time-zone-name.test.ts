import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainAmbiguousTimeZone } from '../../../../../core/detection/rules/time-zone-name.ts';

test('a region with a city says what it means, and so does UTC', () => {
  const good = ['UTC', 'Europe/Budapest', 'America/Argentina/Buenos_Aires', 'America/Port-au-Prince', 'US/Eastern'];
  assert.deepEqual(
    good.map(explainAmbiguousTimeZone),
    good.map(() => undefined),
  );
  for (const timeZone of Intl.supportedValuesOf('timeZone'))
    assert.equal(explainAmbiguousTimeZone(timeZone), undefined, timeZone);
});

test('an abbreviation is answered with the place that is meant', () => {
  const meant = {
    EST: 'America/New_York',
    BST: 'Europe/London',
    CET: 'Europe/Berlin',
    IST: 'Asia/Kolkata',
    est: 'America/New_York',
  };
  for (const [name, place] of Object.entries(meant))
    assert.match(explainAmbiguousTimeZone(name) ?? '', new RegExp(place), name);
  assert.equal(explainAmbiguousTimeZone('GMT'), 'write UTC');
  assert.equal(explainAmbiguousTimeZone('Etc/UTC'), 'write UTC');
  assert.equal(explainAmbiguousTimeZone('Zulu'), 'write UTC');
});

test('an offset is answered as it reads, and not the other way round', () => {
  assert.match(explainAmbiguousTimeZone('Etc/GMT-5') ?? '', /5 hours ahead of UTC, .* such as America\/Bogota/);
  assert.match(explainAmbiguousTimeZone('Etc/GMT+1') ?? '', /1 hours? behind UTC, .* such as Africa\/Lagos/);
  assert.match(explainAmbiguousTimeZone('+05:00') ?? '', /such as Asia\/Karachi/);
  assert.match(explainAmbiguousTimeZone('UTC-3') ?? '', /such as America\/Sao_Paulo/);
});

const JANUARY = Date.UTC(2026, 0, 15, 12);
const JULY = Date.UTC(2026, 6, 15, 12);

function nameAt(timeMs: number, timeZone: string, timeZoneName: 'short' | 'longOffset'): string | undefined {
  const parts = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName }).formatToParts(timeMs);
  return parts.find(({ type }) => type === 'timeZoneName')?.value;
}

test('the place that is named for an offset has it all year round', () => {
  let named = 0;
  for (let hours = -12; hours <= 14; hours += 1) {
    const offset = `${hours < 0 ? '-' : '+'}${String(Math.abs(hours)).padStart(2, '0')}:00`;
    const [, place] = /such as (\S+)$/.exec(explainAmbiguousTimeZone(offset) ?? '') ?? [];
    if (place === undefined) continue;
    named += 1;
    for (const timeMs of [JANUARY, JULY]) {
      assert.equal(nameAt(timeMs, place, 'longOffset'), `GMT${offset}`, place);
    }
  }
  assert.equal(named, 17);
});

test('the place that is named for an abbreviation has it in winter or in summer', () => {
  for (const name of ['EST', 'EDT', 'CST', 'CDT', 'MST', 'MDT', 'PST', 'PDT', 'HST']) {
    const [, place = ''] = /such as (\S+), or UTC$/.exec(explainAmbiguousTimeZone(name) ?? '') ?? [];
    assert.ok(
      [JANUARY, JULY].some((timeMs) => nameAt(timeMs, place, 'short') === name),
      `${name}: ${place}`,
    );
  }
  assert.equal(explainAmbiguousTimeZone('XYZ'), 'write a region and a city, such as Europe/Budapest, or UTC');
});

test('names of other systems are none, though they have a region', () => {
  for (const name of ['Etc/Unknown', 'posix/Europe/Budapest', 'right/UTC', 'SystemV/EST5']) {
    assert.match(explainAmbiguousTimeZone(name) ?? '', /^write a region and a city/, name);
  }
  assert.equal(explainAmbiguousTimeZone('Etc/GMT+0'), 'write UTC');
  assert.match(explainAmbiguousTimeZone('Etc/GMT+12') ?? '', /is 12 hours behind UTC, .*: write a region and a city$/);
  assert.match(explainAmbiguousTimeZone('UTC+5:00') ?? '', /^an offset has no summer time: .* such as Asia\/Karachi$/);
});
