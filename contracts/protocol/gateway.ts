import { z } from 'zod';
import { MISREADING_KINDS } from '../../core/health/misreadings.ts';
import { voidedRangeSchema } from '../../core/records/voids.ts';

/**
 * Control protocol between a gateway and the API service: JSON over HTTP, errors as problem details with a `code`.
 * Readings do not use it: the gateway signs them with each device's own key and posts them to ingest.
 *
 * The gateway generates every secret and saves it before the request that registers it, so any request can be repeated
 * after a lost reply. Both sides ignore unknown fields. Times are Unix seconds.
 *
 * Status 401 means that the token or secret is unknown, expired or revoked. After 429 or 5xx the gateway keeps sending
 * readings with the adoptions it has saved, and retries.
 */
export const GATEWAY_ENROL_PATH = '/v1/gateway/enrol';
export const GATEWAY_SYNC_PATH = '/v1/gateway/sync';
export const GATEWAY_KEYS_PATH = '/v1/gateway/keys';

export const GATEWAY_SYNC_INTERVAL_S = 2;

/** The gateway truncates texts and lists to these limits: the API rejects a request that exceeds one. */
export const GATEWAY_LIMITS = {
  /** Body of a sync request. */
  syncBytes: 2 * 1024 * 1024,
  heardSensors: 1000,
  adoptedSensors: 2000,
  /** Values, and mappable fields, of one sensor. */
  values: 64,
  topics: 1000,
  topicChars: 256,
  payloadChars: 512,
  /** Ids, names, metrics, fields and text values. */
  nameChars: 128,
  /** Errors, notes and drop reasons. */
  messageChars: 300,
  /** Drop reasons of one message, and notes of one gateway. */
  messages: 8,
  /** Drop reasons of one sensor. */
  drops: 16,
  /** Fields of one sensor that were not understood. */
  notUnderstood: 16,
  droppedValues: 50,
  misreadings: 200,
  descriptions: 200,
  /** Sensors whose origins one request reports. */
  origins: 20,
  inputs: 16,
  keysPerRequest: 100,
} as const;

const name = z.string().max(GATEWAY_LIMITS.nameChars);
const message = z.string().max(GATEWAY_LIMITS.messageChars);
const messages = z.array(message).max(GATEWAY_LIMITS.messages);
const time = z.number().min(0).max(1e11);
const amount = z.number().min(0);
/** A fingerprint of the text by which a sensor names itself or a value. Different texts may have the same id. */
const origin = z.string().regex(/^[0-9a-f]{24}$/);

/** Prefix of the gateway's credential, followed by 32 random bytes in base64url. Sent as `Authorization: Bearer`. */
export const GATEWAY_SECRET_PREFIX = 'tgs_';
export const gatewaySecretSchema = z.string().regex(/^tgs_[A-Za-z0-9_-]{43}$/, 'tgs_ and 32 bytes in base64url');

/** Exchanges the one-time token for a credential. The same token with the same secret succeeds again. */
export const gatewayEnrolRequestSchema = z.object({ token: z.string().max(256), secret: gatewaySecretSchema });
export type GatewayEnrolRequest = z.output<typeof gatewayEnrolRequestSchema>;

export const gatewayEnrolReplySchema = z.object({
  gateway: z.string(),
  /** Base URL for readings, unless the gateway's operator overrides it. */
  ingest_url: z.string(),
});

export const gatewayStatusSchema = z.object({
  version: name,
  /** Brokers and listening ports. `address` must not contain a login. */
  inputs: z
    .array(
      z.object({
        kind: name,
        address: message,
        connected: z.boolean(),
        error: message.nullable(),
        /** The broker refuses subscriptions that sensors depend on; `error` names them. */
        refused: z.boolean().optional(),
      }),
    )
    .max(GATEWAY_LIMITS.inputs),
  queue: z.object({
    readings: amount,
    bytes: amount,
    max_bytes: amount,
    /** Age of the oldest queued reading; 0 for an empty queue. */
    backlog_hours: amount,
    /** Hours that fit into `max_bytes` at the current rate; null until a rate is known. */
    capacity_hours: amount.nullable(),
    /** Readings that were discarded because the queue was full, and when that last happened. */
    dropped: amount,
    last_dropped_at: time.nullable(),
  }),
  /** Why readings do not reach ingest at the moment; null while they do. */
  ingest_error: message.nullable(),
  /** Advice for the operator, such as "Zigbee2MQTT is heard, but its discovery is off". */
  notes: messages,
});
export type GatewayStatus = z.output<typeof gatewayStatusSchema>;

const value = z.union([z.number(), z.boolean(), name]);
const readingSchema = z.object({ metric: name, value, unit: name.nullable() });

/** A person's mapping, the message or its announcement, or a guess from the field's name. */
const unitSourceSchema = z.enum(['mapping', 'message', 'guess']);
export type UnitSource = z.output<typeof unitSourceSchema>;

const heardValueSchema = readingSchema.extend({
  /** Where the unit comes from. Absent if nothing names one. */
  unit_source: unitSourceSchema.optional(),
  /** The field that the value was read from. For a plain sender, a mapping of this field changes its name or unit. */
  field: name.optional(),
  /** The number as it was sent, if the gateway has converted it. */
  raw: z.number().optional(),
  /** The unit in which it was sent, as limits spell it. Absent from gateways of 0.7.0. */
  stated_unit: name.optional(),
  /** What the sensor calls the value, if a metric's name cannot spell that. */
  label: name.optional(),
});

/** The latest reason of one kind for which a sensor's value was dropped or is in doubt, and how often that occurred. */
const sensorDropSchema = z.object({ code: name, reason: message, count: z.int().min(1), at: time });
export type SensorDrop = z.output<typeof sensorDropSchema>;

export const heardSensorSchema = z.object({
  /** The gateway's stable id for the sensor, and the default device id on adoption. */
  sensor: name.min(1),
  /** The same on every gateway. Absent for stations and seismometers, and from gateways of 0.7.0. */
  origin: origin.optional(),
  /** The id without its hash, under which a gateway of 0.7.0 may have listed the sensor. */
  plain_id: name.optional(),
  /** The decoder, such as `tasmota`. */
  source: name,
  /** Name and product as the sensor announces them. */
  name: name.nullable(),
  product: name.nullable(),
  /** Null if it was announced but has sent nothing yet. */
  last_seen: time.nullable(),
  /** Latest value of each metric. */
  values: z.array(heardValueSchema).max(GATEWAY_LIMITS.values),
  /** Fields whose latest value was not understood, and announced entities that cannot be read. These have no `value`. */
  not_understood: z
    .array(z.object({ field: name, value: value.optional(), code: name, reason: message }))
    .max(GATEWAY_LIMITS.notUnderstood)
    .optional(),
  /** If present, adoption requires one of these models (Raspberry Shake). */
  models: z.array(name).max(32).optional(),
  /** Decoded fields without units, which a person maps to metrics (LoRaWAN, rtl_433, Shelly). */
  fields: z
    .array(z.object({ field: name, value }))
    .max(GATEWAY_LIMITS.values)
    .optional(),
  /**
   * Present if an adoption's `fields` renames this sensor's metrics. Has the usual name, such as `water_leak`, of each
   * metric that is named otherwise. `values` keeps the sensor's own names.
   */
  suggested_names: z.record(name, name).optional(),
  /** Present for a station of a SeedLink feed, whose `sensor` is `NET.STA`. */
  station: z
    .object({
      lat: z.number().min(-90).max(90),
      lon: z.number().min(-180).max(180),
      /** Mean age of its samples when the gateway sends them, over about five minutes. Null until it has sent some. */
      delay_s: amount.nullable(),
      /** Percent, as its latest record states. */
      timing_quality: z.number().nullable(),
      /** Channels that have stopped while the others go on. */
      stalled: z.array(name).max(3),
      /** Why the gateway sends none of its data. */
      suspended: message.nullable(),
    })
    .optional(),
  /** Since the gateway started, newest first. */
  dropped: z.array(sensorDropSchema).max(GATEWAY_LIMITS.drops).optional(),
});
export type HeardSensor = z.output<typeof heardSensorSchema>;

/** The last message on an MQTT topic, HTTP path or UDP sender, and its outcome. */
export const heardTopicSchema = z.object({
  topic: z.string().max(GATEWAY_LIMITS.topicChars),
  at: time,
  /** Untrusted text. */
  payload: z.string().max(GATEWAY_LIMITS.payloadChars),
  /** The last value of each metric that the message produced. */
  readings: z.array(readingSchema.extend({ sensor: name })).max(GATEWAY_LIMITS.values),
  /** Why the message, or parts of it, produced no reading. */
  dropped: messages,
});
export type HeardTopic = z.output<typeof heardTopicSchema>;

export const gatewayInventorySchema = z.object({
  sensors: z.array(heardSensorSchema).max(GATEWAY_LIMITS.heardSensors),
  topics: z.array(heardTopicSchema).max(GATEWAY_LIMITS.topics),
});
export type GatewayInventory = z.output<typeof gatewayInventorySchema>;

/** The metric `*` means that the sensor is still sending, but none of its values can be stored. */
export const droppedValuesSchema = z
  .array(z.object({ device: name, metric: name, reason: message, ongoing: z.boolean().optional() }))
  .max(GATEWAY_LIMITS.droppedValues);
export type DroppedValues = z.output<typeof droppedValuesSchema>;

/**
 * Decoded field to metric and SenML unit (`on=<text>,off=<text>` for a state, `text` for a text; null keeps a unit that the message states).
 * For a sensor with `suggested_names`, also old to new metric name.
 */
export const fieldMappingSchema = z.record(name, z.tuple([name, name.nullable()]));
export type FieldMapping = z.output<typeof fieldMappingSchema>;

/** Something wrong with how an adopted sensor's values are stored, which only a person may change. */
const misreadingSchema = z.object({
  kind: z.enum(MISREADING_KINDS),
  /** The platform's device id and metric name. */
  device: name,
  metric: name,
  /** What `MISREADING_KINDS` describes for each kind. */
  detail: message,
  /** The sensor's whole mapping after the correction, if that needs one. */
  fields: fieldMappingSchema.optional(),
});
export const misreadingsSchema = z.array(misreadingSchema).max(GATEWAY_LIMITS.misreadings);

export const gatewaySyncRequestSchema = z.object({
  /** Revision of the adoptions that the gateway holds; null requests them in any case. */
  revision: z.int().nullable(),
  status: gatewayStatusSchema,
  /** Replaces the previous one. Sent in the first request, and whenever the last reply had `send_inventory`. */
  inventory: gatewayInventorySchema.optional(),
  /** Metrics that a rule reads and whose latest value was dropped, by the platform's device ids and metric names. */
  dropped_values: droppedValuesSchema.optional(),
  misreadings: misreadingsSchema.optional(),
  /** The units that adopted sensors state, and their announced counters, where the adoption's differ. By the platform's ids and names. */
  descriptions: z
    .array(z.object({ device: name, metric: name, unit: name, counter: z.boolean().optional() }))
    .max(GATEWAY_LIMITS.descriptions)
    .optional(),
  /** What adopted sensors call their values, where the adoption's `labels` differ. By the platform's ids and names. */
  labels: z
    .array(z.object({ device: name, metric: name, label: name }))
    .max(GATEWAY_LIMITS.descriptions)
    .optional(),
  /** The origins of adopted sensors and of their metrics, where the adoption's differ. By the gateway's ids and names. */
  origins: z
    .array(
      z.object({
        sensor: z.string().regex(/^[\w.:-]{1,128}$/),
        origin,
        metrics: z.array(z.tuple([z.string().regex(/^[\w.-]{1,64}$/), origin])).max(GATEWAY_LIMITS.values),
      }),
    )
    .max(GATEWAY_LIMITS.origins)
    .optional(),
});
export type GatewaySyncRequest = z.output<typeof gatewaySyncRequestSchema>;

export const adoptionSchema = z.object({
  sensor: z.string(),
  /** The platform's device id, under which the gateway signs. */
  device: z.string(),
  model: z.string().nullable(),
  fields: fieldMappingSchema.nullable(),
  /** The key id that this gateway last registered for the device; null until it has registered one. */
  key_id: z.string().nullable(),
});
export type Adoption = z.output<typeof adoptionSchema>;

export const syncedAdoptionSchema = adoptionSchema.extend({
  /** The unit of each metric that the device has stored. A gateway keeps these names, even if it has lost its data. */
  metrics: z.record(z.string(), z.string().nullable()).optional(),
  /** The device's deleted readings, which the gateway does not restate. */
  voided: z.array(voidedRangeSchema).optional(),
  /** The descriptions that the platform has, by metric. A platform of release 0.7.0 takes none, and omits this. */
  stated_units: z.record(z.string(), z.string()).optional(),
  /** Whether a description calls the metric a counter, for those that say. Omitted like `stated_units`. */
  counters: z.record(z.string(), z.boolean()).optional(),
  /** The sensor's own labels that the platform has, by metric. A platform of release 0.7.0 omits this too. */
  labels: z.record(z.string(), z.string()).optional(),
  /** Only the sensor of this origin gets the id. Null until a gateway has reported it; omitted by release 0.7.0. */
  origin: z.string().nullable().optional(),
  /** The origin of each of the sensor's metrics, by its name before any renaming. */
  metric_origins: z.record(z.string(), z.string()).optional(),
  /** When the device's hardware was last replaced. If it changes, the gateway forgets what it knew of the old sensor. */
  replaced_at: time.nullable().optional(),
});
export type SyncedAdoption = z.output<typeof syncedAdoptionSchema>;

export const gatewaySyncReplySchema = gatewayEnrolReplySchema.extend({
  revision: z.int(),
  /** All adopted sensors. Omitted if the request had the current revision. */
  adopted: z.array(syncedAdoptionSchema).optional(),
  /** True while somebody has the gateway's page open, and every few seconds otherwise. */
  send_inventory: z.boolean(),
  /**
   * Metrics that any rule with `emits: trigger` reads, in every reply. The gateway delays readings of these metrics whose
   * age is unknown, such as a broker's backlog, until they are too late to vote. If omitted, that applies to all metrics.
   */
  voting_metrics: z.array(z.string()).optional(),
  /**
   * For each metric that an enabled rule reads, the registry version of the newest such rule. When it changes, the gateway
   * restates that metric's alarms that are on. Omitted while a rule change is still on its way to the workers.
   */
  rule_revisions: z.record(z.string(), z.number()).optional(),
});
export type GatewaySyncReply = z.output<typeof gatewaySyncReplySchema>;

/**
 * Registers the credentials of adopted devices. Repeating an entry changes nothing. Ingest may reject a new key for a
 * moment, until the registry projection has it.
 */
export const gatewayKeysRequestSchema = z.object({
  keys: z
    .array(
      z.object({
        device: name,
        /** Random, because a device that moves to another gateway cannot reuse a key id. At most 32 of A-Za-z0-9_-. */
        key_id: name,
        /** Uncompressed SEC 1 point of a P-256 key, base64url. */
        public_key: z.string().max(1024),
        /** From `createApiKey`. The platform stores only its hash. */
        api_key: name,
      }),
    )
    .min(1)
    .max(GATEWAY_LIMITS.keysPerRequest),
});
export type GatewayKeysRequest = z.output<typeof gatewayKeysRequestSchema>;

export const gatewayKeysReplySchema = z.object({
  /** Entries that were not registered. All others were. */
  rejected: z.array(z.object({ device: z.string(), code: z.string(), detail: z.string() })),
});
export type GatewayKeysReply = z.output<typeof gatewayKeysReplySchema>;
