import type { DeviceId } from '../../../core/identity/ids.ts';
import type { ReadingWarning } from '../../../core/telemetry/reading.ts';
import type { PackMediaType } from '../../../contracts/protocol/unverified-envelope.ts';
import type { ProblemCode, ProblemExtensions } from '../../../contracts/protocol/problem.ts';

/** An envelope's metadata for verification. Plain data, because it is sent to a worker thread. */
export interface EnvelopeMetadata {
  readonly deviceId: DeviceId;
  /** Thumbprint of the claimed signing key. */
  readonly key: string;
  /** Uncompressed SEC 1 point, base64url. */
  readonly publicKey: string;
  /** Expected SHA-256 of the content, base64, when the signature covers the digest instead of the content. */
  readonly digestBase64: string | undefined;
  readonly mediaType: PackMediaType;
  readonly nonce: number;
  readonly createdUs: number;
  readonly receivedUs: number;
}

export interface EnvelopeToVerify extends EnvelopeMetadata {
  /** r and s, 64 bytes. */
  readonly signature: Uint8Array;
  /** The bytes that were signed. */
  readonly signed: Uint8Array;
  readonly content: Uint8Array;
}

/** A metric in a pack, with its primary unit. */
export interface PackMetric {
  readonly name: string;
  readonly unit: string | null;
}

/** A warning that causes a rejection unless the device has always sent this metric this way. */
export interface MetricWarning extends ReadingWarning {
  readonly metric: string;
}

export type VerificationResult =
  | {
      readonly kind: 'verified';
      /** An encoded AdmittedPack. */
      readonly pack: string;
      /** Indexes of the readings with relative times (see time-offset.ts); absent if there are none. */
      readonly relative?: string;
      readonly readings: number;
      /** Time of the newest reading, in Unix microseconds. */
      readonly newestUs: number;
      readonly metrics: readonly PackMetric[];
      readonly warnings: readonly MetricWarning[];
    }
  | { readonly kind: 'refused'; readonly code: ProblemCode; readonly extras: ProblemExtensions };

/**
 * A batch of envelopes in columnar form, which avoids cloning property names for every envelope. `bytes` holds each
 * envelope's signature, signed bytes and content in turn, and is transferred without a copy.
 */
export type EnvelopeBatch = { readonly [Column in keyof EnvelopeMetadata]: EnvelopeMetadata[Column][] } & {
  readonly bytes: Uint8Array;
  /** Lengths of each envelope's three parts in `bytes`. */
  readonly lengths: readonly number[];
  readonly chunksEnabled: boolean;
};
