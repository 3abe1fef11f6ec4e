import type { UnverifiedEnvelope } from '../../contracts/protocol/unverified-envelope.ts';
import type { DeviceRecord } from '../../contracts/redis/registry.ts';
import { MAX_METRICS_PER_DEVICE } from '../../core/telemetry/reading.ts';
import { nameMetric } from '../../core/telemetry/senml/errors/name-metric.ts';
import { MAX_REPORTED_PACK_ERRORS, type PackValidationError } from '../../core/telemetry/senml/resolver.ts';
import { isSameScale } from '../../core/telemetry/unit-conversion.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { AdmissionOutcome, AdmissionQueue } from './admit/admission-queue.ts';
import type { SenderValidator, StaleRegistryResult } from './sender-validator.ts';
import { findClaimedDeviceKey } from './identify/check-claim.ts';
import type { Linger } from './linger.ts';
import type { SignedMessage } from './message.ts';
import { serviceUnavailable, rejectedOutcome, type IngestOutcome, type RejectedOutcome } from './outcome.ts';
import type { LoadShedder } from './overload/load-shedder.ts';
import type { EnvelopeToVerify, MetricWarning, PackMetric } from './verify/envelope.ts';
import type { VerifierThreadPool } from './verify/verify-pool.ts';

export interface PackHandlerDependencies {
  readonly senderChecks: SenderValidator;
  /** Undefined if messages do not wait for each other. */
  readonly linger: Linger | undefined;
  readonly pool: VerifierThreadPool;
  readonly admissions: AdmissionQueue;
  /** Receives the metrics that devices send in secondary units, as `<metric>|<unit>`. */
  readonly overload: Pick<LoadShedder, 'admits'>;
  readonly configVersionOf: (deviceId: string) => number | undefined;
}

type NewMetricsRejection = 'unit-conflict' | 'too-many-metrics';

const MAX_NAMED_METRICS = 3;

/**
 * Authenticates, verifies and admits a pack. Cheap checks run first; their order is the precedence of the problem
 * codes.
 */
export class PackHandler {
  readonly #parts: PackHandlerDependencies;
  readonly #log: Logger;

  constructor(parts: PackHandlerDependencies, log: Logger) {
    this.#parts = parts;
    this.#log = log;
  }

  handle(message: SignedMessage): Promise<IngestOutcome> {
    return this.#parts.senderChecks.run<UnverifiedEnvelope, IngestOutcome>(message, (claim, device, registryVersion) =>
      this.#verifyAndAdmit(message, claim, device, registryVersion),
    );
  }

  async #verifyAndAdmit(
    message: SignedMessage,
    claim: UnverifiedEnvelope,
    device: DeviceRecord,
    registryVersion: number,
  ): Promise<IngestOutcome | StaleRegistryResult> {
    const envelope = envelopeOf(message, device, claim);
    if (envelope === undefined)
      return rejectedOutcome('signature-invalid', { detail: 'keyid names no key of this device' });
    if (!this.#parts.overload.admits(device.id, claim.content.length)) return serviceUnavailable('detection-behind');
    const { linger } = this.#parts;
    if (linger !== undefined) await linger.wait(device.id, message);
    const verification = await this.#parts.pool.verify(envelope);
    if (verification === undefined) return serviceUnavailable('verify-queue-full');
    if (verification.kind === 'refused') return rejectedOutcome(verification.code, verification.extras);
    linger?.noteVerified(device.id, message, verification.newestUs);
    const errors = verification.warnings.filter((warning) => !matchesRegisteredMetric(device, warning));
    const metrics =
      errors.length > 0
        ? schemaInvalid(errors.slice(0, MAX_REPORTED_PACK_ERRORS).map(toValidationError))
        : newMetricsOf(device, verification.metrics);
    if ('kind' in metrics) return { ...metrics, metrics: verification.metrics.map(({ name }) => name) };
    try {
      const admission = await this.#parts.admissions.admit({
        registryVersion,
        deviceId: device.id,
        key: envelope.key,
        nonce: envelope.nonce,
        createdMs: envelope.createdUs / 1000,
        pack: verification.pack,
        relative: verification.relative,
        metrics: metrics.size > 0 ? { known: device.metrics, new: metrics } : undefined,
      });
      if (typeof admission === 'object') return admission;
      if (admission === 'unit-conflict' || admission === 'too-many-metrics')
        return invalidNewMetrics(admission, metrics);
      return outcomeOf(admission, verification.readings, this.#parts.configVersionOf(device.id));
    } catch (error) {
      this.#log.debug({ err: error }, 'the log cannot be written');
      return serviceUnavailable('log-unwritable');
    }
  }
}

function envelopeOf(
  message: SignedMessage,
  device: DeviceRecord,
  claim: UnverifiedEnvelope,
): EnvelopeToVerify | undefined {
  const key = findClaimedDeviceKey(device, claim);
  if (key === undefined) return undefined;
  return {
    deviceId: claim.keyName.deviceId,
    key: key.thumbprint,
    publicKey: key.public_key,
    nonce: claim.nonce,
    createdUs: claim.createdS * 1e6,
    receivedUs: message.receivedMs * 1000,
    digestBase64: claim.digestBase64,
    mediaType: claim.mediaType,
    signature: claim.signature,
    signed: claim.signed,
    content: claim.content,
  };
}

/** Whether the warning can be ignored because the metric is already registered that way. Text metrics have no unit. */
function matchesRegisteredMetric(device: DeviceRecord, { about, metric }: MetricWarning): boolean {
  const unit = device.metrics.get(metric);
  return about === 'unit' ? unit !== undefined : unit === null && device.numbers?.includes(metric) !== true;
}

/**
 * Returns the pack's unregistered metrics, or a rejection if a metric's unit differs from that of its first reading.
 */
function newMetricsOf(
  device: DeviceRecord,
  metrics: readonly PackMetric[],
): Map<string, string | null> | RejectedOutcome {
  const added = new Map<string, string | null>();
  for (const { name, unit } of metrics) {
    const known = device.metrics.get(name);
    if (known === undefined) added.set(name, unit);
    else if (known !== unit) {
      const conflict = `${name} is stored in ${nameUnit(known)} but was sent in ${nameUnit(unit)}`;
      return invalidPack(`${conflict}: ${adviseOnUnit(known, unit)}, or run "telltale devices correct-unit"`);
    }
  }
  return added;
}

/** SenML writes a ratio as a slash, which nobody takes for a unit. Gateways look for the words "stored in no unit". */
function nameUnit(unit: string | null): string {
  return unit === '/' ? 'the unit "/" (a ratio, such as 0.82)' : (unit ?? 'no unit');
}

function adviseOnUnit(stored: string | null, sent: string | null): string {
  if (stored === null) return 'omit the unit';
  if (sent === null) return `send a number with the unit ${stored}`;
  if (stored === '/' && sent === '%') return 'write /100 for per cent';
  return isSameScale(stored, sent) ? `write ${stored}` : 'convert it';
}

function toValidationError({ pointer, metric, detail }: MetricWarning): PackValidationError {
  return { pointer, detail: nameMetric(metric, detail) };
}

/** Redis rejects a pack for one of its new metrics, without saying which. */
function invalidNewMetrics(admission: NewMetricsRejection, added: ReadonlyMap<string, unknown>): RejectedOutcome {
  const names = [...added.keys()];
  const more = names.length > MAX_NAMED_METRICS ? ` and ${names.length - MAX_NAMED_METRICS} more` : '';
  const listed = names.slice(0, MAX_NAMED_METRICS).join(', ') + more;
  if (admission === 'too-many-metrics') {
    return invalidPack(`a device has at most ${MAX_METRICS_PER_DEVICE} metrics, so it cannot add ${listed}`);
  }
  return invalidPack(`${names.length > 1 ? 'one of ' : ''}${listed} has another unit than in its first reading`);
}

function invalidPack(detail: string): RejectedOutcome {
  return schemaInvalid([{ pointer: '', detail }]);
}

function schemaInvalid(errors: readonly PackValidationError[]): RejectedOutcome {
  return rejectedOutcome('schema-invalid', { errors });
}

function outcomeOf(
  admission: Exclude<Extract<AdmissionOutcome, string>, NewMetricsRejection>,
  readings: number,
  config?: number,
): IngestOutcome {
  switch (admission) {
    case 'accepted':
      return { kind: 'accepted', readings, config };
    case 'replay-detected':
    case 'nonce-too-old':
      return rejectedOutcome(admission);
    case 'backlog-full':
      return serviceUnavailable('backlog-full');
    case 'no-log':
      return serviceUnavailable('no-log');
  }
}
