import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatTimeOfDay, formatDateTime, formatTimeZone, roundDuration } from '../../../console/format/times.ts';
import { startOfRange, localMidnightMs } from '../../../console/format/days.ts';
import { formatCsv } from '../../../console/format/csv.ts';
import { HOUR_MS } from '../../../core/time/units.ts';

const AT = Date.parse('2018-02-16T23:39:47.940Z');

test('days are those of a place', () => {
  assert.equal(
    new Date(localMidnightMs(Date.parse('2018-02-16'), 'America/Mexico_City')).toISOString(),
    '2018-02-16T06:00:00.000Z',
  );
});

test('what people have written is text in a spreadsheet too', () => {
  assert.equal(
    formatCsv([
      ['a', 1],
      ['=1+1', 'so "it", was'],
    ]),
    'a,1\r\n\'=1+1,"so ""it"", was"\r\n',
  );
});

test('a time is local, with its zone named as people there name it', () => {
  const reader = { locale: 'en-GB', timeZone: 'America/Mexico_City' };
  assert.equal(formatTimeOfDay(AT, reader), '17:39:47');
  assert.equal(formatTimeOfDay(AT, reader, 'tenth'), '17:39:47.9');
  assert.equal(formatTimeZone(AT, reader), 'CST');
  assert.equal(formatTimeZone(AT, { locale: 'es', timeZone: 'Europe/Budapest' }), 'CET');
  // In July.
  assert.equal(
    formatTimeZone(Date.parse('2018-07-01T12:00:00Z'), { locale: 'es', timeZone: 'Europe/Budapest' }),
    'CEST',
  );
  assert.match(formatTimeZone(AT, { locale: 'es', timeZone: 'America/Lima' }), /^GMT-5$/);
  assert.equal(formatDateTime(AT, reader, AT + HOUR_MS), '17:39');
  assert.equal(formatDateTime(AT, reader, AT + 24 * HOUR_MS), '16 Feb, 17:39');
});

test('a span is told in the unit in which one would say it', () => {
  const told = [0.4, 42, 60, 80, 90, 3 * 3600, 35 * 3600, 48 * 3600].map((s) => {
    const { count, unit } = roundDuration(s);
    return `${count} ${unit}`;
  });
  assert.deepEqual(told, ['0 s', '42 s', '1 min', '80 s', '2 min', '3 h', '35 h', '2 days']);
});

test('thirty days begin at the midnight of their zone, whatever its clocks did meanwhile', () => {
  const begins = (now: string, timeZone: string): string =>
    new Date(startOfRange('month', Date.parse(now), timeZone)).toISOString();
  // Clocks went forward on 29 March: midnight of the 10th is an hour later than it would be now.
  assert.equal(begins('2026-04-08T10:00:00Z', 'Europe/Budapest'), '2026-03-09T23:00:00.000Z');
  assert.equal(begins('2026-03-20T10:00:00Z', 'Europe/Budapest'), '2026-02-18T23:00:00.000Z');
  assert.equal(begins('2026-11-10T02:00:00Z', 'America/Los_Angeles'), '2026-10-11T07:00:00.000Z');
  assert.equal(begins('2026-04-08T20:00:00Z', 'Asia/Kolkata'), '2026-03-10T18:30:00.000Z');
});
