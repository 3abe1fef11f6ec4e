import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { VerificationResult } from '../../../../../services/ingest/verify/envelope.ts';
import {
  decodeVerificationResults,
  encodeVerificationResults,
} from '../../../../../services/ingest/verify/verified-batch.ts';

test('what became of a batch survives its way as columns to another thread', async () => {
  const verified = fc.record({
    kind: fc.constant('verified' as const),
    pack: fc.string(),
    newestUs: fc.nat(),
    readings: fc.nat(),
    metrics: fc.array(fc.record({ name: fc.string(), unit: fc.option(fc.string()) }), { maxLength: 4 }),
    warnings: fc.array(
      fc.record({
        about: fc.constantFrom('text' as const, 'unit' as const),
        metric: fc.string(),
        pointer: fc.string(),
        detail: fc.string(),
      }),
      { maxLength: 2 },
    ),
  });
  const refused = fc.record({
    kind: fc.constant('refused' as const),
    code: fc.constantFrom('signature-invalid' as const, 'malformed-body' as const),
    extras: fc.record({ detail: fc.string() }, { noNullPrototype: true }),
  });
  await fc.assert(
    fc.property(fc.array(fc.oneof(verified, refused)), (verifications: VerificationResult[]) => {
      const copies = verifications.map((each) => structuredClone(each));
      assert.deepEqual(decodeVerificationResults(structuredClone(encodeVerificationResults(verifications))), copies);
    }),
  );
});
