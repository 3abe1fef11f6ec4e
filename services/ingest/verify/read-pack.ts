import { SENML_CBOR, type PackMediaType } from '../../../contracts/protocol/envelope-claim.ts';
import { parseSenmlCbor } from '../../../contracts/protocol/senml-cbor.ts';
import type { Result } from '../../../core/mqtt-closed-loop-load.ts';
import { scanSenmlCbor } from '../../../core/telemetry/senml/cbor-scanner.ts';
import { scanSenmlJson } from '../../../core/telemetry/senml/json-scanner.ts';
import { resolvePack } from '../../../core/telemetry/senml/resolve-pack.ts';
import {
  PackResolver,
  type PackContext,
  type PackError,
  type ResolvedPack,
} from '../../../core/telemetry/senml/resolver.ts';
import { explainInvalidJson, parseJson } from '../parse-json.ts';

export type ReadPackResult = Result<ResolvedPack, readonly PackError[]> | { readonly syntaxError: string };

/** Parses and resolves a message's content. Numeric packs are scanned directly; others are decoded in full first. */
export function readPack(content: Uint8Array, mediaType: PackMediaType, context: PackContext): ReadPackResult {
  const isCbor = mediaType === SENML_CBOR;
  const latin1 = Buffer.from(content.buffer, content.byteOffset, content.byteLength).toString('latin1');
  const resolver = new PackResolver(context);
  if ((isCbor ? scanSenmlCbor : scanSenmlJson)(content, latin1, resolver)) return resolver.finish();
  const decoded = isCbor ? parseSenmlCbor(content) : parseJson(content);
  if (decoded !== undefined) return resolvePack(decoded.json, context);
  return {
    syntaxError: isCbor ? 'the content is not valid CBOR, or has a duplicate key' : explainInvalidJson(content),
  };
}
