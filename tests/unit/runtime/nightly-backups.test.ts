import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeFinding } from '../../../core/health/describe-finding.ts';
import { checkNightlyBackups } from '../../../core/health/nightly-backups.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { lastNightMs } from '../../../runtime/backup/nightly-backups.ts';

test('one backup falls due each night at three, local time, also when the clocks change', (t) => {
  const zone = process.env['TZ'];
  t.after(() => (zone === undefined ? delete process.env['TZ'] : (process.env['TZ'] = zone)));
  // Here, 03:00 is missing in March and comes twice in October.
  process.env['TZ'] = 'Europe/Helsinki';
  const nightsFrom = (day: string): string[] => {
    const hours = Array.from({ length: 72 }, (_, hour) => Date.parse(`${day}T12:00Z`) + hour * HOUR_MS);
    for (const nowMs of hours) assert.ok(lastNightMs(nowMs) <= nowMs);
    return [...new Set(hours.map(lastNightMs))].map((ms) => new Date(ms).toISOString().slice(5, 13));
  };
  assert.deepEqual(nightsFrom('2027-03-26'), ['03-26T01', '03-27T01', '03-28T01', '03-29T00']);
  assert.deepEqual(nightsFrom('2027-10-29'), ['10-29T00', '10-30T00', '10-31T00', '11-01T01']);
});

test('health gives the age of the last nightly backup, and warns once a night is missed', () => {
  const state = { folder: '/mnt/usb', lastMs: 0, isOnSameDisk: false, holdsDatabase: false };
  const after = (hours: number, changes = {}): string =>
    checkNightlyBackups({ ...state, ...changes }, hours * HOUR_MS)
      .map((finding) => `${finding.level}: ${describeFinding(finding).title}: ${describeFinding(finding).cause}`)
      .join();
  assert.equal(after(25), 'info: the last backup is 25 hours old: it is in /mnt/usb');
  assert.equal(after(36), 'warning: the nightly backup is overdue: the last good one is from 1970-01-01 00:00 UTC');
  assert.equal(after(1, { lastMs: undefined }), '');
  assert.equal(after(1, { lastMs: undefined, failure: 'no room' }), 'warning: the nightly backup is failing: no room');
});
