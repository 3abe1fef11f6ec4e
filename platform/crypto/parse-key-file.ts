import { createPrivateKey, createPublicKey, X509Certificate, type KeyObject } from 'node:crypto';
import { z } from 'zod';
import { decodeText } from '../../core/text/decode-text.ts';
import { successResult, failureResult, type Result } from '../../core/result.ts';
import { parsePublicKey } from './p256-key.ts';

const publicJwkSchema = z.object({ kty: z.string(), crv: z.string(), x: z.string(), y: z.string() });
const privateJwkSchema = publicJwkSchema.extend({ d: z.string() });

const DER_SEQUENCE = 0x30;
const POINT_LENGTHS: ReadonlySet<number> = new Set([33, 65]);
const NEW_KEY = 'openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out key.pem';
const SSH_KEY = /^(ssh-[a-z0-9-]+|ecdsa-sha2-nistp\d+|sk-[a-z0-9@.-]+) +(\S+)/;
const SSH_P256 = 'ecdsa-sha2-nistp256';

/** Which half of the key pair is wanted; determines the conversion command in error messages. */
type KeyPart = 'public' | 'private';

/**
 * Reads a P-256 public key from PEM, DER, JWK, an OpenSSH line or a SEC 1 point, or extracts it from a private key or
 * certificate. Returns the uncompressed point, or an error with a conversion command.
 * @param file file name to use in that command
 */
export function parsePublicKeyFile(content: Uint8Array, file: string): Result<Uint8Array, string> {
  const bare = POINT_LENGTHS.has(content.length) ? parsePublicKey(content) : undefined;
  if (bare?.ok === true) return successResult(bare.value.bytes);
  const text = content[0] === DER_SEQUENCE ? undefined : decodeText(content);
  if (text?.ok === false) return failureResult(`is ${text.error}`);
  const sshKey = text === undefined ? null : SSH_KEY.exec(text.value.trim());
  if (sshKey !== null) return readSshKey(sshKey);
  const key = openKey(content, text?.value, 'public', file);
  return key.ok ? successResult(pointOf(key.value)) : key;
}

/** Reads a P-256 private key from PEM, DER or JWK. An error includes a conversion command. */
export function parsePrivateKeyFile(content: Uint8Array, file: string): Result<KeyObject, string> {
  const text = content[0] === DER_SEQUENCE ? undefined : decodeText(content);
  if (text?.ok === false) return failureResult(`is ${text.error}`);
  const key = openKey(content, text?.value, 'private', file);
  return !key.ok && parsePublicKeyFile(content, file).ok
    ? failureResult('contains only a public key, but the private key is needed')
    : key;
}

function openKey(
  content: Uint8Array,
  text: string | undefined,
  part: KeyPart,
  file: string,
): Result<KeyObject, string> {
  const key = firstOf(text === undefined ? derParsers(Buffer.from(content), part) : textParsers(text, part));
  if (key === undefined) return failureResult(explainUnsupportedFormat(text ?? '', part, file));
  const { asymmetricKeyType: type = 'secret', asymmetricKeyDetails: details } = key;
  if (details?.namedCurve === 'prime256v1') return successResult(key);
  return failureResult(`has a key of ${details?.namedCurve ?? type}, and not of P-256; a new one: ${NEW_KEY}`);
}

function derParsers(key: Buffer, part: KeyPart): readonly (() => KeyObject)[] {
  const privateParsers = (['pkcs8', 'sec1'] as const).map(
    (type) => () => createPrivateKey({ key, format: 'der' as const, type }),
  );
  if (part === 'private') return privateParsers;
  return [
    () => createPublicKey({ key, format: 'der', type: 'spki' }),
    () => new X509Certificate(key).publicKey,
    ...privateParsers.map((open) => () => createPublicKey(open())),
  ];
}

/** OpenSSL rejects PEM that is indented, as in YAML, or has blank lines, so both are removed. */
function textParsers(given: string, part: KeyPart): readonly (() => KeyObject)[] {
  const text = given.trimStart().replace(/[\r\n]\s*/g, '\n');
  return part === 'public'
    ? [
        () => createPublicKey(text),
        () => createPublicKey({ key: publicJwkSchema.parse(JSON.parse(text)), format: 'jwk' }),
      ]
    : [
        () => createPrivateKey(text),
        () => createPrivateKey({ key: privateJwkSchema.parse(JSON.parse(text)), format: 'jwk' }),
      ];
}

function firstOf(parsers: readonly (() => KeyObject)[]): KeyObject | undefined {
  for (const open of parsers) {
    try {
      return open();
    } catch {
      // Try the next format; the caller explains if none matches.
    }
  }
  return undefined;
}

/** The point is the last 65 bytes of the blob (RFC 5656 section 3.1). */
function readSshKey([, type = '', blob = '']: RegExpExecArray): Result<Uint8Array, string> {
  if (type !== SSH_P256) return failureResult(`has a key of ${type}, and not of P-256; a new one: ${NEW_KEY}`);
  const point = parsePublicKey(Buffer.from(blob, 'base64').subarray(-65));
  return point.ok
    ? successResult(point.value.bytes)
    : failureResult('has a line of OpenSSH that is damaged: copy the whole line');
}

function pointOf(key: KeyObject): Uint8Array {
  const { x = '', y = '' } = key.export({ format: 'jwk' });
  return Buffer.concat([Buffer.of(4), Buffer.from(x, 'base64url'), Buffer.from(y, 'base64url')]);
}

function explainUnsupportedFormat(text: string, part: KeyPart, file: string): string {
  const [, label] = /-----BEGIN ([A-Z0-9 ]+)-----/.exec(text) ?? [];
  if (label === 'OPENSSH PRIVATE KEY') {
    return part === 'public'
      ? `is a private key of OpenSSH; its public key: ssh-keygen -e -m PKCS8 -f ${file} > public.pem`
      : `is a private key of OpenSSH; this rewrites it as PEM: ssh-keygen -p -m PEM -f ${file}`;
  }
  if (label !== undefined && /ENCRYPTED/.test(text)) {
    return part === 'public'
      ? `is an encrypted private key; its public key: openssl pkey -in ${file} -pubout -out public.pem`
      : `is encrypted; without its passphrase: openssl pkey -in ${file} -out key.pem`;
  }
  if (label === 'CERTIFICATE REQUEST') {
    return `is a certificate request; its public key: openssl req -in ${file} -noout -pubkey -out public.pem`;
  }
  return label === undefined
    ? `has no key that can be read; PEM is what openssl pkey -in ${file} ${part === 'public' ? '-pubout -out public' : '-out key'}.pem writes`
    : `has a damaged ${label}: copy the whole file, from -----BEGIN to -----END`;
}
