import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { decodeProtectedHeader } from 'jose';
import {
  coseSigStructure,
  formatCoseEnvelope,
  encodeCoseProtectedHeader,
  parseCoseEnvelope,
} from '../../../contracts/protocol/cose-envelope.ts';
import {
  SIGNATURE_BYTES,
  type UnverifiedEnvelope,
  type EnvelopeRejection,
} from '../../../contracts/protocol/unverified-envelope.ts';
import {
  formatJwsEnvelope,
  formatJwsSigningInput,
  parseJwsEnvelope,
} from '../../../contracts/protocol/jws-envelope.ts';
import type { Result } from '../../../core/result.ts';
import { coseVector, envelopeVector } from '../../../testbed/protocol/vectors.ts';
import { encodeCborHead, cborItems, deeplyNestedCbor } from '../arbitraries/cbor-bytes.ts';
import { jsonObjects } from '../arbitraries/json-text.ts';
import { mutatedBytes, mutatedText } from '../arbitraries/mutated.ts';
import { withRareCases } from '../arbitraries/rarely.ts';
import { createFuzzTarget } from '../fuzz-target.ts';
import { referenceDecodeCbor } from '../oracles/reference-cbor.ts';

function assertValidResult(parsed: Result<UnverifiedEnvelope, EnvelopeRejection>): void {
  if (parsed.ok) {
    assert.equal(parsed.value.signature.length, SIGNATURE_BYTES);
    assert.ok(Number.isSafeInteger(parsed.value.createdS) && parsed.value.createdS >= 0);
    return;
  }
  assert.ok(['malformed-body', 'signature-invalid'].includes(parsed.error.code), parsed.error.code);
  const { createdS } = parsed.error.origin ?? {};
  assert.ok(createdS === undefined || Number.isSafeInteger(createdS));
}

function headerOf({ createdS, keyName, nonce, mediaType }: UnverifiedEnvelope) {
  return { createdS, keyId: `${keyName.deviceId}/${keyName.keyId}`, nonce, mediaType };
}

function partsOf(claim: UnverifiedEnvelope) {
  const { content, signature } = claim;
  return { ...headerOf(claim), content: Buffer.from(content), signature: Buffer.from(signature) };
}

const signatures = fc.oneof(
  { weight: 4, arbitrary: fc.uint8Array({ minLength: 64, maxLength: 64 }) },
  fc.uint8Array({ maxLength: 72 }),
);
const contents = fc.uint8Array({ maxLength: 24 });

const { compact } = envelopeVector.jws;
const jwsHeader = Buffer.from(compact.split('.')[0] ?? '', 'base64url').toString();
const MEMBERS = [
  ...[
    '"ES256"',
    '"none"',
    '"dev-1/k1"',
    '"dev-1"',
    '1734567891',
    '1.0',
    '1e9',
    '-1',
    '"7"',
    '"07"',
    '"9007199254740992"',
  ],
  ...['"application/senml+json"', '"application/senml+cbor"', '"telemetry"', '"\\u0074elemetry"', '["b64"]', 'null'],
];
const jwsHeaders = fc.oneof(
  {
    weight: 2,
    arbitrary: mutatedText(
      [jwsHeader],
      ['"', ',', ':', '}', '"crit":["b64"],', '"b64":false,', '1.0', '\\u0061', '\u00ff', '[['],
    ),
  },
  {
    weight: 2,
    arbitrary: fc
      .shuffledSubarray(jwsHeader.slice(1, -1).split(','), { minLength: 5 })
      .map((list) => `{${list.join(' , ')}}`),
  },
  jsonObjects(['alg', 'kid', 'created', 'nonce', 'cty', 'typ', 'crit'], MEMBERS),
);
const composedJws = fc
  .tuple(jwsHeaders, contents, signatures)
  .map((parts) =>
    Buffer.from(parts.map((part) => Buffer.from(part as string, 'latin1').toString('base64url')).join('.')),
  );
const jwsMessages = withRareCases<Uint8Array>(
  fc.oneof(
    {
      weight: 2,
      arbitrary: mutatedBytes(
        [Buffer.from(compact)],
        ['.', '..', '=', '-', '+', '\n', 'A', '\u00ff'].map((text) => Buffer.from(text)),
      ),
    },
    { weight: 3, arbitrary: composedJws },
    fc.uint8Array({ maxLength: 40 }),
  ),
  fc.integer({ min: 1, max: 262_144 }).map((length) => Buffer.from(`${'A'.repeat(length)}.AA.AA`)),
);

export const jwsTarget = createFuzzTarget('jws', jwsMessages, (message) => {
  const parsed = parseJwsEnvelope(message);
  assertValidResult(parsed);
  if (!parsed.ok) return;
  const claim = parsed.value;
  const { keyId, createdS, nonce, mediaType } = headerOf(claim);
  const text = Buffer.from(message).toString('latin1');
  assert.equal(
    formatJwsEnvelope(Buffer.from(claim.signed).toString('latin1'), claim.signature),
    text,
    'not what was signed',
  );
  assert.deepEqual(
    { ...decodeProtectedHeader(text) },
    { alg: 'ES256', kid: keyId, created: createdS, nonce: String(nonce), cty: mediaType, typ: 'telemetry' },
  );
  const again = parseJwsEnvelope(
    Buffer.from(formatJwsEnvelope(formatJwsSigningInput(headerOf(claim), claim.content), claim.signature)),
  );
  assert.ok(again.ok, 'what was read is not read again');
  assert.deepEqual(partsOf(again.value), partsOf(claim));
});

const bytesOf = (hex: string): Buffer => Buffer.from(hex, 'hex');
const byteString = (content: Uint8Array): Buffer => Buffer.concat([encodeCborHead(2, content.length), content]);
const COSE_PIECES = [
  'a0',
  'a7',
  'a10106',
  '02',
  '0126',
  '0138',
  'f93c00',
  '1b0020000000000000',
  'ff',
  '40',
  'd2',
  'd862',
  'f6',
  '6474797065',
].map(bytesOf);
const protectedBytes = fc.oneof(
  { weight: 3, arbitrary: fc.constant(bytesOf(coseVector.protectedHex)) },
  { weight: 3, arbitrary: mutatedBytes([bytesOf(coseVector.protectedHex)], COSE_PIECES) },
  cborItems,
);
const composedCose = fc
  .tuple(
    fc.constantFrom('d284', 'd284', 'd284', '84', 'd86284', 'd283', 'd81284', 'd29f').map(bytesOf),
    protectedBytes.map(byteString),
    fc.oneof({ weight: 5, arbitrary: fc.constant(Buffer.of(0xa0)) }, cborItems),
    fc.oneof({ weight: 5, arbitrary: contents.map(byteString) }, cborItems),
    signatures.map(byteString),
  )
  .map((parts) => Buffer.concat(parts));
const coseMessages = withRareCases<Uint8Array>(
  fc.oneof(
    { weight: 2, arbitrary: mutatedBytes([bytesOf(coseVector.envelopeHex)], COSE_PIECES) },
    { weight: 3, arbitrary: composedCose },
    fc.uint8Array({ maxLength: 40 }),
  ),
  deeplyNestedCbor,
);

export const coseTarget = createFuzzTarget('cose', coseMessages, (message) => {
  const parsed = parseCoseEnvelope(message);
  assertValidResult(parsed);
  if (!parsed.ok) return;
  const claim = parsed.value;
  const read = referenceDecodeCbor(message, { floats: false, loose: false, tags: [18] });
  assert.ok(read !== undefined, 'the reference cannot read it');
  const { tag, value } = read.value as {
    tag: number;
    value: [Uint8Array, Map<unknown, unknown>, Uint8Array, Uint8Array];
  };
  const [header, unprotected, content, signature] = value;
  assert.deepEqual([tag, unprotected.size, value.length], [18, 0, 4]);
  assert.deepEqual(Buffer.from(claim.signed), Buffer.from(coseSigStructure(header, content)), 'not what was signed');
  assert.deepEqual(Buffer.from(claim.signature), Buffer.from(signature));
  const { keyId, createdS, nonce, mediaType } = headerOf(claim);
  assert.deepEqual(
    referenceDecodeCbor(header, { floats: false, loose: false, tags: [] })?.value,
    new Map<unknown, unknown>([
      [1, -7],
      [3, mediaType === 'application/senml+cbor' ? 112 : 110],
      [4, new Uint8Array(Buffer.from(keyId))],
      [15, new Map([[6, createdS]])],
      [16, 'telemetry'],
      ['nonce', nonce],
    ]),
  );
  const again = parseCoseEnvelope(formatCoseEnvelope(encodeCoseProtectedHeader(headerOf(claim)), content, signature));
  assert.ok(again.ok, 'what was read is not read again');
  assert.deepEqual(partsOf(again.value), partsOf(claim));
});
