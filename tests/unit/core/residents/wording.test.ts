import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wordWarning, type LocalWarning } from '../../../../core/residents/wording.ts';

const WARNING: LocalWarning = {
  purpose: 'actual',
  isCancelled: false,
  place: 'Mexico City',
  intensity: 6,
  magnitude: 7.2,
  arrivalMs: 12_900,
  endsMs: 60_000,
};

test('a warning counts down, says "now", and stops ordering people to take cover when it ends', () => {
  assert.deepEqual(
    [0, 12_000, 60_001].map((nowMs) => wordWarning(WARNING, 'es', nowMs)).map(({ title, body }) => [title, body]),
    [
      ['¡Sismo! Agáchate, cúbrete y sujétate', 'Sacudida fuerte en Ciudad de México en 12 s.'],
      ['¡Sismo! Agáchate, cúbrete y sujétate', 'Sacudida fuerte en Ciudad de México ahora.'],
      [
        'Ocurrió un sismo (magnitud estimada 7.2)',
        'Se estima una sacudida fuerte en Ciudad de México. Puede haber réplicas.',
      ],
    ],
  );
});

test('a low estimate does not reassure, and a cancelled or finished drill reports no earthquake', () => {
  const word = (change: Partial<LocalWarning>, nowMs = 0) =>
    Object.values(wordWarning({ ...WARNING, ...change }, 'en', nowMs)).join(' / ');
  assert.equal(word({ intensity: 2 }), 'Earthquake! Be ready to take cover / Shaking possible in Mexico City in 12 s.');
  assert.match(word({ purpose: 'drill', isCancelled: true }), /^DRILL: Over\. No earthquake/);
  assert.match(word({ purpose: 'drill' }, 60_001), /^DRILL: Over\. No earthquake/);
});
