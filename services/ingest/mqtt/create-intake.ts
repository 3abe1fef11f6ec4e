import { parseCoseEnvelope } from '../../../contracts/protocol/cose-envelope.ts';
import type { EnvelopeClaim, EnvelopeRejection } from '../../../contracts/protocol/envelope-claim.ts';
import { MAX_CONTENT_BYTES } from '../../../contracts/protocol/http-signature.ts';
import { parseJwsEnvelope } from '../../../contracts/protocol/jws-envelope.ts';
import type { DeviceId } from '../../../core/identity/ids.ts';
import { reject, type Result } from '../../../core/mqtt-closed-loop-load.ts';
import { reducedCapacity, type IngestOutcome } from '../outcome.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { IngestConfig } from '../config.ts';
import type { PackHandler } from '../pack-handler.ts';
import type { IngestMetrics } from '../metrics.ts';
import { OutcomeObserver } from '../outcome-observer.ts';
import type { RejectionLog } from '../rejections/rejection-log.ts';
import { MqttIntake, type MqttDecision } from './mqtt-intake.ts';

interface IntakeDependencies {
  readonly packHandler: PackHandler;
  readonly metrics: IngestMetrics;
  readonly log: Logger;
  readonly rejections: RejectionLog;
}

export function createMqttIntake(
  broker: NonNullable<IngestConfig['broker']>,
  { packHandler, metrics, log, rejections }: IntakeDependencies,
): MqttIntake {
  const observer = new OutcomeObserver('mqtt', metrics, log, rejections);
  return new MqttIntake({
    ...broker,
    log,
    onRetry: () => metrics.mqttRetries.inc(),
    decide: (deviceId, payload) => handleMqttMessage(packHandler, observer, deviceId, payload),
  });
}

/** The first byte of a tagged COSE_Sign1; a JWS begins with a base64url character. */
const COSE_SIGN1_TAG = 0xd2;

/** Passes a message from a device's topic to the same handler that HTTP uses. */
async function handleMqttMessage(
  packHandler: PackHandler,
  observer: OutcomeObserver,
  deviceId: DeviceId,
  payload: Uint8Array,
): Promise<MqttDecision> {
  const receivedMs = Date.now();
  const claim = readEnvelope(payload);
  let outcome: IngestOutcome;
  try {
    outcome = await packHandler.handle({
      sender: { kind: 'topic', deviceId },
      source: undefined,
      mayBeHeld: true,
      receivedMs,
      readClaim: () => claim,
    });
  } catch (error) {
    observer.recordError(error);
    outcome = reducedCapacity('fault');
  }
  observer.record(outcome, receivedMs, { deviceId });
  return { outcome, nonce: claim.ok ? claim.value.nonce : undefined };
}

/** Checks the size again, because the broker may allow larger messages. */
function readEnvelope(payload: Uint8Array): Result<EnvelopeClaim, EnvelopeRejection> {
  if (payload.length > MAX_CONTENT_BYTES) {
    return reject({ code: 'payload-too-large', detail: `at most ${MAX_CONTENT_BYTES} bytes` });
  }
  return payload[0] === COSE_SIGN1_TAG ? parseCoseEnvelope(payload) : parseJwsEnvelope(payload);
}
