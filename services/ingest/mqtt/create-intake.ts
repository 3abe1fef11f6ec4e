import { parseCoseEnvelope } from '../../../contracts/protocol/cose-envelope.ts';
import type { UnverifiedEnvelope, EnvelopeRejection } from '../../../contracts/protocol/unverified-envelope.ts';
import { MAX_PACK_CONTENT_BYTES } from '../../../contracts/protocol/http-signature.ts';
import { parseJwsEnvelope } from '../../../contracts/protocol/jws-envelope.ts';
import type { DeviceId } from '../../../core/identity/ids.ts';
import { failureResult, type Result } from '../../../core/result.ts';
import { serviceUnavailable, type IngestOutcome } from '../outcome.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { PackHandler } from '../pack-handler.ts';
import type { IngestMetrics } from '../metrics.ts';
import { IngestOutcomeRecorder } from '../outcome-recorder.ts';
import type { RejectionLog } from '../rejections/rejection-log.ts';
import { MqttConsumer, type MqttConsumerOptions, type MqttMessageResult } from './mqtt-consumer.ts';

interface IntakeDependencies {
  readonly packHandler: PackHandler;
  readonly metrics: IngestMetrics;
  readonly log: Logger;
  readonly rejections: RejectionLog;
}

interface ReceivedMessage {
  readonly deviceId: DeviceId;
  readonly payload: Uint8Array;
  readonly endsLinger: boolean;
}

export function createMqttConsumer(
  broker: Pick<MqttConsumerOptions, 'url' | 'clientId' | 'group' | 'connections'>,
  { packHandler, metrics, log, rejections }: IntakeDependencies,
): MqttConsumer {
  const observer = new IngestOutcomeRecorder('mqtt', metrics, log, rejections);
  // A lingering message occupies its connection, and the broker uses the connections in turn. Ending the wait twice in
  // each turn keeps messages from queueing behind it, where later ones of their device would overtake them.
  const lingerBatch = Math.ceil(broker.connections / 2);
  let received = 0;
  return new MqttConsumer({
    ...broker,
    log,
    onRetry: () => metrics.mqttRetries.inc(),
    decide: (deviceId, payload) => {
      received += 1;
      return handleMqttMessage(packHandler, observer, { deviceId, payload, endsLinger: received % lingerBatch === 0 });
    },
  });
}

/** The first byte of a tagged COSE_Sign1; a JWS begins with a base64url character. */
const COSE_SIGN1_TAG = 0xd2;

/** Passes a message from a device's topic to the same handler that HTTP uses. */
async function handleMqttMessage(
  packHandler: PackHandler,
  observer: IngestOutcomeRecorder,
  { deviceId, payload, endsLinger }: ReceivedMessage,
): Promise<MqttMessageResult> {
  const receivedMs = Date.now();
  const claim = readEnvelope(payload);
  let outcome: IngestOutcome;
  try {
    outcome = await packHandler.handle({
      sender: { kind: 'topic', deviceId },
      source: undefined,
      mayBeHeld: true,
      receivedMs,
      endsLinger,
      readClaim: () => claim,
    });
  } catch (error) {
    observer.recordError(error);
    outcome = serviceUnavailable('fault');
  }
  observer.record(outcome, receivedMs, { deviceId });
  return { outcome, nonce: claim.ok ? claim.value.nonce : undefined };
}

/** Checks the size again, because the broker may allow larger messages. */
function readEnvelope(payload: Uint8Array): Result<UnverifiedEnvelope, EnvelopeRejection> {
  if (payload.length > MAX_PACK_CONTENT_BYTES) {
    return failureResult({ code: 'payload-too-large', detail: `at most ${MAX_PACK_CONTENT_BYTES} bytes` });
  }
  return payload[0] === COSE_SIGN1_TAG ? parseCoseEnvelope(payload) : parseJwsEnvelope(payload);
}
