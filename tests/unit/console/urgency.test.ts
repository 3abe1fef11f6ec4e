import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byUrgency } from '../../../console/pages/overview/urgency.ts';

const WAVE = {
  origin: { type: 'Point' as const, coordinates: [-99, 16.5] as [number, number] },
  at: '2026-11-22T10:00:00Z',
  depth_m: 20_000,
  error_m: 5000,
  fast_m_s: 6500,
  slow_m_s: 3700,
};

test('the overview lists a Moderate earthquake before Severe alerts of other kinds, and those by what they are about', () => {
  const alerts = [
    { id: 'door', severity: 'Minor', raised_at: '2026-11-22T10:03:00Z', wave: null },
    { id: 'older fridge', severity: 'Severe', raised_at: '2026-11-22T10:01:00Z', wave: null },
    { id: 'newer fridge', severity: 'Severe', raised_at: '2026-11-22T10:02:00Z', wave: null },
    { id: 'silent', severity: 'Severe', concern: 'silence', raised_at: '2026-11-22T09:00:00Z', wave: null },
    { id: 'leak', severity: 'Severe', concern: 'hazard', raised_at: '2026-11-22T10:04:00Z', wave: null },
    { id: 'blast', severity: 'Minor', raised_at: '2026-11-22T10:00:00Z', wave: { ...WAVE, fast_m_s: 340 } },
    { id: 'earthquake', severity: 'Moderate', raised_at: '2026-11-22T10:00:05Z', wave: WAVE },
  ] as const;
  assert.deepEqual(
    alerts.toSorted(byUrgency).map(({ id }) => id),
    ['earthquake', 'leak', 'older fridge', 'newer fridge', 'silent', 'blast', 'door'],
  );
});
