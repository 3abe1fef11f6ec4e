import type { Logger } from '../../../platform/log/logger.ts';
import type { IngestConfig } from '../config.ts';
import type { PackHandler } from '../pack-handler.ts';
import type { IngestMetrics } from '../metrics.ts';
import { OutcomeObserver } from '../outcome-observer.ts';
import type { RejectionLog } from '../rejections/rejection-log.ts';
import { handleMqttMessage } from './decide-message.ts';
import { MqttIntake } from './mqtt-intake.ts';

interface IntakeDependencies {
  readonly packHandler: PackHandler;
  readonly metrics: IngestMetrics;
  readonly log: Logger;
  readonly refusals: RejectionLog;
}

export function createMqttIntake(
  broker: NonNullable<IngestConfig['broker']>,
  { packHandler, metrics, log, refusals }: IntakeDependencies,
): MqttIntake {
  const observer = new OutcomeObserver('mqtt', metrics, log, refusals);
  return new MqttIntake({
    ...broker,
    log,
    onRetry: () => metrics.mqttRetries.inc(),
    decide: (deviceId, payload) => handleMqttMessage(packHandler, observer, deviceId, payload),
  });
}
