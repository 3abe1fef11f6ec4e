/** Signs a phone's accelerometer samples as specified in section 2a of docs/protocol.md. */
import { toCompactRecords } from '../../core/telemetry/senml/compact.ts';

/** A phone has only one signing key. */
export const PHONE_KEY_ID = '1';
const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const AXES = ['acc_x', 'acc_y', 'acc_z'] as const;
const DECIMALS = 4;
/** Browsers deliver motion events with up to a frame of jitter, which is evened out. A longer pause stays a gap. */
const TIME_TOLERANCE_US = 12_000;

export type PhoneSigningKey = Parameters<typeof crypto.subtle.sign>[1];

export interface MotionSample {
  readonly atMs: number;
  /** Acceleration in m/s² along the phone's axes. */
  readonly values: readonly [x: number, y: number, z: number];
}

export interface PhoneKeyPair {
  /** Non-extractable private key. */
  readonly signer: PhoneSigningKey;
  /** The uncompressed P-256 point in base64url. */
  readonly publicKey: string;
}

export async function generatePhoneKeyPair(): Promise<PhoneKeyPair> {
  const pair = await crypto.subtle.generateKey(ALGORITHM, false, ['sign', 'verify']);
  const point = await crypto.subtle.exportKey('raw', pair.publicKey);
  return { signer: pair.privateKey, publicKey: toBase64Url(new Uint8Array(point)) };
}

export interface PhoneSigningOptions {
  readonly device: string;
  readonly signer: PhoneSigningKey;
  readonly nonce: number;
  readonly atMs: number;
}

/** Signs samples as a JWS envelope, which can be resent unchanged. */
export async function signSamples(
  samples: readonly MotionSample[],
  { device, signer, nonce, atMs }: PhoneSigningOptions,
): Promise<string> {
  const header = {
    alg: 'ES256',
    kid: `${device}/${PHONE_KEY_ID}`,
    created: Math.floor(atMs / 1000),
    nonce: String(nonce),
    cty: 'application/senml+json',
    typ: 'telemetry',
  };
  const text = new TextEncoder();
  const input = [header, toSenmlPack(samples)].map((part) => toBase64Url(text.encode(JSON.stringify(part)))).join('.');
  const signature = await crypto.subtle.sign({ name: 'ECDSA', hash: 'SHA-256' }, signer, text.encode(input));
  return `${input}.${toBase64Url(new Uint8Array(signature))}`;
}

function toSenmlPack(samples: readonly MotionSample[]): readonly object[] {
  const timesUs = samples.map(({ atMs }) => Math.round(atMs * 1000));
  const options = { decimals: DECIMALS, toleranceUs: TIME_TOLERANCE_US, baseUs: timesUs[0] ?? 0 };
  const [first, ...others] = AXES.flatMap((metric, axis) =>
    toCompactRecords({ metric, timesUs, values: samples.map(({ values }) => values[axis] ?? 0) }, options),
  );
  return [{ bt: options.baseUs / 1e6, bu: 'm/s2', ...first }, ...others];
}

function toBase64Url(bytes: Uint8Array): string {
  let binary = '';
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return btoa(binary).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}
