import assert from 'node:assert/strict';
import { SENML_CBOR, type PackMediaType } from '../../../contracts/protocol/unverified-envelope.ts';
import { parseSenmlCbor } from '../../../contracts/protocol/senml-cbor.ts';
import { scanSenmlCbor } from '../../../core/telemetry/senml/cbor-scanner.ts';
import { scanSenmlJson } from '../../../core/telemetry/senml/json-scanner.ts';
import { resolveSenmlPack } from '../../../core/telemetry/senml/resolve-pack.ts';
import { SenmlResolver, type SenmlResolveContext } from '../../../core/telemetry/senml/resolver.ts';
import { parseStrictJson } from '../../../services/ingest/parse-json.ts';

/** Asserts that a scanned pack resolves exactly as after a full decode. Returns whether the scanner read it. */
export function assertScannerMatchesDecoder(
  content: Uint8Array,
  mediaType: PackMediaType,
  context: SenmlResolveContext,
): boolean {
  const isCbor = mediaType === SENML_CBOR;
  const resolver = new SenmlResolver(context);
  if (!(isCbor ? scanSenmlCbor : scanSenmlJson)(content, Buffer.from(content).toString('latin1'), resolver))
    return false;
  const scanned = resolver.finish();
  // A scanner stops at an oversized sample array, so it never sees errors in the rest.
  if (!scanned.ok && scanned.error.some(({ detail }) => detail.includes('counting each sample'))) return true;
  const decoded = isCbor ? parseSenmlCbor(content) : parseStrictJson(content);
  assert.ok(decoded, 'the scanner accepted invalid syntax');
  assert.deepEqual(scanned, resolveSenmlPack(decoded.json, context));
  return true;
}
