import type {
  UnverifiedEnvelope,
  EnvelopeRejection,
  ClaimedKeyAndTime,
} from '../../contracts/protocol/unverified-envelope.ts';
import type { DeviceId } from '../../core/identity/ids.ts';
import type { Result } from '../../core/result.ts';

/**
 * The claimed sender: the holder of an API key, or the client that the broker allowed to publish on a device's topic.
 */
export type ClaimedSender =
  | { readonly kind: 'api-key'; readonly text: string }
  | { readonly kind: 'topic'; readonly deviceId: DeviceId };

/** A complete but unverified signed message from any transport. */
export interface SignedMessage<Claim extends ClaimedKeyAndTime = UnverifiedEnvelope> {
  readonly sender: ClaimedSender;
  /** Client address for rate limits and blocks; undefined if the transport hides it (MQTT). */
  readonly source: string | undefined;
  /** Whether a gateway may have buffered the message, as is possible with self-contained envelopes. */
  readonly mayBeHeld: boolean;
  readonly receivedMs: number;
  /** Whether the transport needs the lingering messages, this one included, to be answered now. */
  readonly endsLinger?: boolean;
  /** Parses the claim lazily, because most rejections do not need it. */
  readonly readClaim: () => Result<Claim, EnvelopeRejection>;
}
