import assert from 'node:assert/strict';
import { Tagged } from 'cborg';
import * as fc from 'fast-check';
import { parseCbor } from '../../../contracts/protocol/cbor.ts';
import { coseVector } from '../../../testbed/protocol/vectors.ts';
import { cborItems, deeplyNestedCbor } from '../arbitraries/cbor-bytes.ts';
import { mutatedBytes } from '../arbitraries/mutated.ts';
import { withRareCases } from '../arbitraries/rarely.ts';
import { createFuzzTarget } from '../fuzz-target.ts';
import { referenceDecodeCbor } from '../oracles/reference-cbor.ts';

const CORPUS = [coseVector.envelopeHex, coseVector.protectedHex, coseVector.contentHex, '9fbf00616e0201ffff'].map(
  (hex) => Buffer.from(hex, 'hex'),
);
const messages = withRareCases<Uint8Array>(
  fc.oneof(
    { weight: 3, arbitrary: cborItems },
    { weight: 2, arbitrary: mutatedBytes(CORPUS) },
    fc.uint8Array({ maxLength: 24 }),
  ),
  deeplyNestedCbor,
);
/** The strictness profiles used for envelopes and for packs. */
const PROFILES = [
  { floats: false, loose: false },
  { floats: true, loose: true },
] as const;
/** Larger inputs can nest deeply enough to overflow the stack, at different depths in the two decoders. */
const MAX_COMPARED_BYTES = 500;

export const cborTarget = createFuzzTarget('cbor', messages, (bytes) => {
  for (const profile of PROFILES) {
    const parsed = parseCbor(bytes, { ...profile, tags: Tagged.preserve(18) });
    if (bytes.length > MAX_COMPARED_BYTES) continue;
    const expected = referenceDecodeCbor(bytes, { ...profile, tags: [18] });
    assert.deepEqual(parsed === undefined ? undefined : { value: plain(parsed.value) }, expected);
  }
});

function plain(value: unknown): unknown {
  if (value instanceof Tagged) return { tag: value.tag, value: plain(value.value) };
  if (Array.isArray(value)) return value.map(plain);
  if (value instanceof Map) return new Map([...value].map(([key, each]) => [key, plain(each)]));
  return value instanceof Uint8Array ? new Uint8Array(value) : value;
}
