import { SENML_CBOR, type PackMediaType } from '../../../contracts/protocol/unverified-envelope.ts';
import { parseSenmlCbor } from '../../../contracts/protocol/senml-cbor.ts';
import type { Result } from '../../../core/result.ts';
import { scanSenmlCbor } from '../../../core/telemetry/senml/cbor-scanner.ts';
import { scanSenmlJson } from '../../../core/telemetry/senml/json-scanner.ts';
import { resolveSenmlPack } from '../../../core/telemetry/senml/resolve-pack.ts';
import {
  SenmlResolver,
  type SenmlResolveContext,
  type PackValidationError,
  type ResolvedSenmlPack,
} from '../../../core/telemetry/senml/resolver.ts';
import { explainInvalidJson, parseStrictJson } from '../parse-json.ts';

export type ParsePackResult =
  | Result<ResolvedSenmlPack, readonly PackValidationError[]>
  | { readonly syntaxError: string };

/** Parses and resolves a message's content. Numeric packs are scanned directly; others are decoded in full first. */
export function parsePackContent(
  content: Uint8Array,
  mediaType: PackMediaType,
  context: SenmlResolveContext,
): ParsePackResult {
  const isCbor = mediaType === SENML_CBOR;
  const latin1 = Buffer.from(content.buffer, content.byteOffset, content.byteLength).toString('latin1');
  const resolver = new SenmlResolver(context);
  if ((isCbor ? scanSenmlCbor : scanSenmlJson)(content, latin1, resolver)) return resolver.finish();
  const decoded = isCbor ? parseSenmlCbor(content) : parseStrictJson(content);
  if (decoded !== undefined) return resolveSenmlPack(decoded.json, context);
  return {
    syntaxError: isCbor ? 'the content is not valid CBOR, or has a duplicate key' : explainInvalidJson(content),
  };
}
