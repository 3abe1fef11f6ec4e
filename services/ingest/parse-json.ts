import { isUtf8 } from 'node:buffer';
import { explainJsonSyntaxError } from '../../core/telemetry/senml/errors/json-syntax-error.ts';
import { hasDuplicateJsonKey } from '../../core/telemetry/json-duplicate-keys.ts';

/** Returns undefined unless the content is UTF-8 JSON without duplicate fields. */
export function parseStrictJson(content: Uint8Array): { readonly json: unknown } | undefined {
  if (!isUtf8(content)) return undefined;
  const text = textOf(content);
  try {
    const json: unknown = JSON.parse(text);
    return hasDuplicateJsonKey(text) ? undefined : { json };
  } catch {
    return undefined;
  }
}

/** Explains why `parseJson` rejected the content. */
export function explainInvalidJson(content: Uint8Array): string {
  if (!isUtf8(content)) return 'the content is not JSON in UTF-8: it is in another encoding';
  const text = textOf(content);
  try {
    JSON.parse(text);
    return 'the content has a duplicate JSON field';
  } catch {
    return `the content is not JSON: ${explainJsonSyntaxError(text)}`;
  }
}

function textOf(content: Uint8Array): string {
  return Buffer.from(content.buffer, content.byteOffset, content.byteLength).toString('utf8');
}
