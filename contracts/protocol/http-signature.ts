import { parseNonce, type Nonce } from '../../core/identity/nonce.ts';
import { parseQualifiedKeyId, type QualifiedKeyId } from '../../core/identity/ids.ts';
import { successResult, failureResult, type Result } from '../../core/result.ts';
import {
  parseClaimedKeyAndTime,
  type UnverifiedEnvelope,
  type EnvelopeRejection,
  type PackMediaType,
  type ClaimedKeyAndTime,
} from './unverified-envelope.ts';
import {
  parseStructuredDictionary,
  type StructuredFieldBareItem,
  type StructuredDictionaryMember,
} from './structured-fields.ts';

/**
 * The profile of HTTP Message Signatures (RFC 9421) and Digest Fields (RFC 9530) that devices use. The covered
 * components are fixed, so a device fills in a five-line template and needs no parser. Packs and key requests are
 * signed the same way; the covered path distinguishes them.
 */
export const TELEMETRY_HTTP_METHOD = 'POST';
export const TELEMETRY_PATH = '/v1/telemetry';
export const KEY_ROTATION_PATH = '/v1/keys';
export const MAX_PACK_CONTENT_BYTES = 262_144;
export const MAX_HEADER_BYTES = 4096;

const COVERED = ['@method', '@path', 'content-type', 'content-digest'] as const;
const ALGORITHM = 'ecdsa-p256-sha256';
const TAG = 'telemetry';
const PARAMETERS: ReadonlySet<string> = new Set(['created', 'expires', 'keyid', 'nonce', 'alg', 'tag']);
/** 64 bytes: r and s, big-endian (RFC 9421 section 3.3.4). Not DER. */
const SIGNATURE_BASE64 = /^[A-Za-z0-9+/]{86}==$/;
const SHA256_BASE64 = /^[A-Za-z0-9+/]{43}=$/;

export interface ParsedSignatureHeaders {
  readonly keyName: QualifiedKeyId;
  /** Unix seconds. */
  readonly createdS: number;
  readonly expiresS: number | undefined;
  readonly nonce: Nonce;
  /** The Signature-Input value as received, which the last line of the signature base must repeat. */
  readonly signatureParams: string;
  readonly signatureBase64: string;
  /** SHA-256 of the content, base64. */
  readonly digestBase64: string;
  readonly contentDigest: string;
}

export interface SignatureHeaders {
  readonly signatureInput: string;
  readonly signature: string;
  readonly contentDigest: string;
}

/**
 * Fast path for the template in docs/protocol.md, which nearly all devices use: three times as fast as the full parser.
 * tests/unit/contracts/protocol/http-signature.test.ts checks that both agree.
 */
const TEMPLATE =
  /^([a-z][a-z0-9_-]{0,31})=(\("@method" "@path" "content-type" "content-digest"\);created=(0|[1-9][0-9]{0,14});keyid="([A-Za-z0-9:._-]+\/[A-Za-z0-9_-]+)";nonce="([0-9]{1,16})";alg="ecdsa-p256-sha256";tag="telemetry")$/;
const TEMPLATE_SIGNATURE = /^([a-z][a-z0-9_-]{0,31})=:([A-Za-z0-9+/]{86}==):$/;
const TEMPLATE_DIGEST = /^sha-256=:([A-Za-z0-9+/]{43}=):$/;

/** Parses the signature headers. An error is the text for the problem's `detail`. */
export function parseSignatureHeaders(fields: SignatureHeaders): Result<ParsedSignatureHeaders, string> {
  const claim = parseTemplateClaim(fields);
  return claim === undefined ? parseStructuredSignatureHeaders(fields) : successResult(claim);
}

function parseTemplateClaim({
  signatureInput,
  signature,
  contentDigest,
}: SignatureHeaders): ParsedSignatureHeaders | undefined {
  const [, label, signatureParams = '', created, keyId = '', nonceText = ''] = TEMPLATE.exec(signatureInput) ?? [];
  const [, signatureLabel, signatureBase64 = ''] = TEMPLATE_SIGNATURE.exec(signature) ?? [];
  const digestBase64 = TEMPLATE_DIGEST.exec(contentDigest)?.[1];
  if (label === undefined || label !== signatureLabel || digestBase64 === undefined) return undefined;
  const keyName = parseQualifiedKeyId(keyId);
  const nonce = parseNonce(nonceText);
  if (keyName === undefined || nonce === undefined) return undefined;
  const createdS = Number(created);
  return {
    keyName,
    createdS,
    expiresS: undefined,
    nonce,
    signatureParams,
    signatureBase64,
    digestBase64,
    contentDigest,
  };
}

/** Parses the signature headers with the full structured-fields grammar. */
export function parseStructuredSignatureHeaders(fields: SignatureHeaders): Result<ParsedSignatureHeaders, string> {
  const inputs = parseStructuredDictionary(fields.signatureInput);
  if (inputs === undefined) return failureResult('Signature-Input is not a structured dictionary');
  if (hasDuplicates(inputs)) return failureResult('Signature-Input has a label twice');
  const tagged = inputs.filter(hasTag);
  const [input] = tagged;
  if (input === undefined || tagged.length > 1) return failureResult(`exactly one signature must have tag="${TAG}"`);
  if (!coversProfile(input))
    return failureResult(`the signature must cover exactly (${COVERED.map((c) => `"${c}"`).join(' ')})`);

  const parameters = new Map(input.parameters);
  if (parameters.size !== input.parameters.length) return failureResult('Signature-Input has a parameter twice');
  for (const name of parameters.keys()) {
    if (!PARAMETERS.has(name)) return failureResult(`the signature parameter ${name} is not part of the profile`);
  }
  const created = parameters.get('created');
  if (created?.type !== 'integer' || created.value < 0)
    return failureResult('created must be an integer, Unix seconds');
  const expires = parameters.get('expires');
  if (expires !== undefined && expires.type !== 'integer')
    return failureResult('expires must be an integer, Unix seconds');
  if (stringOf(parameters.get('alg')) !== ALGORITHM) return failureResult(`alg must be "${ALGORITHM}"`);
  const keyName = parseQualifiedKeyId(stringOf(parameters.get('keyid')) ?? '');
  if (keyName === undefined) return failureResult('keyid must be "<device id>/<key id>"');
  const nonce = parseNonce(stringOf(parameters.get('nonce')) ?? '');
  if (nonce === undefined) return failureResult('nonce must be a decimal string below 2^53, without leading zeros');

  const signatureBase64 = bytesOf(fields.signature, input.key);
  if (signatureBase64 === undefined || !SIGNATURE_BASE64.test(signatureBase64)) {
    return failureResult(`Signature must carry 64 bytes, r and s, under the label ${input.key}`);
  }
  const digestBase64 = soleBytesOf(fields.contentDigest, 'sha-256');
  if (digestBase64 === undefined || !SHA256_BASE64.test(digestBase64)) {
    return failureResult('Content-Digest must have one member, sha-256');
  }
  return successResult({
    keyName,
    createdS: created.value,
    expiresS: expires?.value,
    nonce,
    signatureParams: input.text,
    signatureBase64,
    digestBase64,
    contentDigest: fields.contentDigest,
  });
}

/** Extracts the key name and times, where unambiguous, from a claim that violates the profile. */
function parseStatedOrigin(signatureInput: string): ClaimedKeyAndTime {
  const [input, ...others] = (parseStructuredDictionary(signatureInput) ?? []).filter(hasTag);
  const soleOf = (name: string): StructuredFieldBareItem | undefined => {
    const [first, ...more] = input?.parameters.filter(([given]) => given === name) ?? [];
    return others.length + more.length === 0 ? first?.[1] : undefined;
  };
  const origin = parseClaimedKeyAndTime(stringOf(soleOf('keyid')), integerOf(soleOf('created')));
  return { ...origin, expiresS: integerOf(soleOf('expires')) };
}

export function parseHttpEnvelope(
  request: SignedRequest,
  mediaType: PackMediaType,
  content: Uint8Array,
): Result<UnverifiedEnvelope, EnvelopeRejection> {
  const claim = parseSignedRequest(request, TELEMETRY_PATH);
  // Object.assign: a spread would create a new V8 hidden class for every request.
  return claim.ok ? successResult(Object.assign(claim.value, { mediaType, content })) : claim;
}

export interface SignedRequest extends SignatureHeaders {
  /** Value of Content-Type as received: the signature covers it. */
  readonly contentType: string;
}

/** The unverified claim of a signed request, without its content. */
export type UnverifiedRequestSignature = Omit<UnverifiedEnvelope, 'mediaType' | 'content'>;

/** @param path the request path; a signature made for another path will not verify */
export function parseSignedRequest(
  request: SignedRequest,
  path: string,
): Result<UnverifiedRequestSignature, EnvelopeRejection> {
  const claim = parseSignatureHeaders(request);
  if (!claim.ok) {
    const origin = parseStatedOrigin(request.signatureInput);
    return failureResult({ code: 'signature-invalid', detail: claim.error, origin });
  }
  const { keyName, createdS, expiresS, nonce, contentDigest, digestBase64, signatureParams } = claim.value;
  const signed = Buffer.from(signatureBase(request.contentType, contentDigest, signatureParams, path), 'latin1');
  const signature = Buffer.from(claim.value.signatureBase64, 'base64');
  return successResult({ keyName, createdS, expiresS, nonce, signed, signature, digestBase64 });
}

/** The text that the device signed (RFC 9421 section 2.5): five lines, LF between them, none at the end. */
export function signatureBase(
  contentType: string,
  contentDigest: string,
  signatureParams: string,
  path = TELEMETRY_PATH,
): string {
  return (
    `"@method": ${TELEMETRY_HTTP_METHOD}\n"@path": ${path}\n"content-type": ${contentType}\n` +
    `"content-digest": ${contentDigest}\n"@signature-params": ${signatureParams}`
  );
}

export interface SignatureParams {
  readonly createdS: number;
  readonly keyId: string;
  readonly nonce: number;
}

/** Device side: formats the Signature-Input value that follows the label. */
export function formatSignatureParams({ createdS, keyId, nonce }: SignatureParams): string {
  const components = COVERED.map((name) => `"${name}"`).join(' ');
  return `(${components});created=${createdS};keyid="${keyId}";nonce="${nonce}";alg="${ALGORITHM}";tag="${TAG}"`;
}

function hasTag(member: StructuredDictionaryMember): boolean {
  return member.parameters.some(([name, value]) => name === 'tag' && stringOf(value) === TAG);
}

function coversProfile(input: StructuredDictionaryMember): boolean {
  if (input.value.kind !== 'inner-list' || input.value.items.length !== COVERED.length) return false;
  return input.value.items.every(
    (item, index) => stringOf(item.bare) === COVERED[index] && item.parameters.length === 0,
  );
}

function stringOf(item: StructuredFieldBareItem | undefined): string | undefined {
  return item?.type === 'string' ? item.value : undefined;
}

function integerOf(item: StructuredFieldBareItem | undefined): number | undefined {
  return item?.type === 'integer' ? item.value : undefined;
}

function hasDuplicates(members: readonly StructuredDictionaryMember[]): boolean {
  return new Set(members.map((member) => member.key)).size !== members.length;
}

function bytesOf(field: string, key: string): string | undefined {
  const members = parseStructuredDictionary(field);
  if (members === undefined || hasDuplicates(members)) return undefined;
  return base64Of(members.find((member) => member.key === key));
}

function soleBytesOf(field: string, key: string): string | undefined {
  const members = parseStructuredDictionary(field);
  return members?.length === 1 && members[0]?.key === key ? base64Of(members[0]) : undefined;
}

function base64Of(member: StructuredDictionaryMember | undefined): string | undefined {
  if (member?.value.kind !== 'item' || member.parameters.length > 0) return undefined;
  return member.value.bare.type === 'bytes' ? member.value.bare.base64 : undefined;
}
