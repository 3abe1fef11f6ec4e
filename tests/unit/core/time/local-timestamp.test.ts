import assert from 'node:assert/strict';
import { test } from 'node:test';
import { localTimeToUnixMs } from '../../../../core/time/local-timestamp.ts';

const moment = (local: string, zone: string): string => new Date(localTimeToUnixMs(local, zone)).toISOString();

test('10:19 is 10:19 there, before and after clocks are changed', () => {
  assert.equal(moment('2026-03-07T10:19', 'America/Los_Angeles'), '2026-03-07T18:19:00.000Z');
  assert.equal(moment('2026-03-08T10:19', 'America/Los_Angeles'), '2026-03-08T17:19:00.000Z');
  assert.equal(moment('2026-11-01T10:19', 'America/Los_Angeles'), '2026-11-01T18:19:00.000Z');
  assert.equal(moment('2026-07-01T10:19', 'Asia/Kolkata'), '2026-07-01T04:49:00.000Z');
});

test('a time that comes twice is the first one, and one that is left out is an hour later', () => {
  assert.equal(moment('2026-10-25T02:30', 'Europe/Budapest'), '2026-10-25T00:30:00.000Z');
  assert.equal(moment('2026-03-29T02:30', 'Europe/Budapest'), '2026-03-29T01:30:00.000Z');
});
