import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextLocalTimeOccurrenceMs } from '../../../../core/time/next-time-of-day.ts';

const next = (after: string, time: string, zone: string): string =>
  new Date(nextLocalTimeOccurrenceMs(Date.parse(after), time, zone)).toISOString();

test('a time of day comes today or tomorrow, and never at once', () => {
  assert.equal(next('2026-06-01T06:00:30Z', '08:00', 'UTC'), '2026-06-01T08:00:00.000Z');
  assert.equal(next('2026-06-01T08:00:00Z', '08:00', 'UTC'), '2026-06-02T08:00:00.000Z');
  assert.equal(next('2026-06-01T06:00:00Z', '08:00', 'Asia/Kolkata'), '2026-06-02T02:30:00.000Z');
});

test('it is the same on the wall before and after clocks are changed', () => {
  // Los Angeles: forward on 8 March 2026 at 2:00, back on 1 November at 2:00.
  assert.equal(next('2026-03-07T20:00:00Z', '10:19', 'America/Los_Angeles'), '2026-03-08T17:19:00.000Z');
  assert.equal(next('2026-03-07T10:00:00Z', '10:19', 'America/Los_Angeles'), '2026-03-07T18:19:00.000Z');
  assert.equal(next('2026-10-31T20:00:00Z', '10:19', 'America/Los_Angeles'), '2026-11-01T18:19:00.000Z');
  // Budapest: days of 23 and of 25 hours.
  assert.equal(next('2026-03-28T07:00:00Z', '08:00', 'Europe/Budapest'), '2026-03-29T06:00:00.000Z');
  assert.equal(next('2026-10-24T06:00:00Z', '08:00', 'Europe/Budapest'), '2026-10-25T07:00:00.000Z');
});

test('clocks that are set back show no time of day by that', () => {
  assert.equal(next('2026-10-24T20:00:00Z', '04:00', 'Europe/Budapest'), '2026-10-25T03:00:00.000Z');
});

test('a time that clocks leave out is the first one after it', () => {
  assert.equal(next('2026-03-28T12:00:00Z', '02:30', 'Europe/Budapest'), '2026-03-29T01:00:00.000Z');
});

test('a time that has just passed is next due tomorrow, also when clocks are about to be set back', () => {
  assert.equal(next('2026-10-24T20:00:00Z', '02:30', 'Europe/Budapest'), '2026-10-25T00:30:00.000Z');
  assert.equal(next('2026-10-25T00:45:00Z', '02:30', 'Europe/Budapest'), '2026-10-26T01:30:00.000Z');
});
