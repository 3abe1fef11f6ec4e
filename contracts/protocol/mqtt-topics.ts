import { z } from 'zod';
import { parseDeviceId, type DeviceId } from '../../core/identity/ids.ts';

const PREFIX = 'telltale/v1/devices/';

/** MQTT topic names. Device ids need no escaping: they contain no wildcard or separator characters. */
export const mqttTopics = {
  /** Topic on which a device publishes JWS or COSE_Sign1 envelopes. */
  telemetry: (deviceId: string) => `${PREFIX}${deviceId}/telemetry`,
  /** Topic on which a device receives a receipt for each envelope. */
  receipts: (deviceId: string) => `${PREFIX}${deviceId}/receipts`,
  /** Shared subscription that spreads telemetry over all ingest connections in the group. */
  sharedTelemetry: (group: string) => `$share/${group}/${PREFIX}+/telemetry`,
} as const;

const TELEMETRY = /^telltale\/v1\/devices\/([^/]+)\/telemetry$/;

/** Returns the device id in a telemetry topic, or undefined for any other topic. */
export function parseTelemetryTopic(topic: string): DeviceId | undefined {
  const id = TELEMETRY.exec(topic)?.[1];
  return id === undefined ? undefined : parseDeviceId(id);
}

/**
 * MQTT receipt: the number of accepted readings, or a problem document. `nonce` is null if the envelope was unparsable.
 */
export const mqttReceiptSchema = z.union([
  z.object({ nonce: z.string(), status: z.literal(202), accepted: z.int().nonnegative() }),
  z.looseObject({ nonce: z.string().nullable(), status: z.int().min(400), code: z.string() }),
]);
export type MqttReceipt = z.infer<typeof mqttReceiptSchema>;
