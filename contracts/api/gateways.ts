import { z } from 'zod';
import { gatewayIdSchema } from '../operations/gateways.ts';
import { adoptionSchema, gatewayStatusSchema, heardSensorSchema, heardTopicSchema } from '../protocol/gateway.ts';
import { timestampSchema } from './common.ts';
import { limitSchema } from './limits.ts';

export const gatewaySchema = z.object({
  id: z.string(),
  /** `pending` until its token is used. */
  state: z.enum(['pending', 'online', 'offline', 'revoked']),
  /** False: all its devices together are one vote. */
  trusted: z.boolean(),
  /** Adopted devices that are not retired. */
  devices: z.int(),
  created_at: timestampSchema,
  /** Null unless the gateway is pending. */
  token_expires_at: timestampSchema.nullable(),
  last_seen_at: timestampSchema.nullable(),
  /** As last reported. */
  status: gatewayStatusSchema.nullable(),
});
export type Gateway = z.infer<typeof gatewaySchema>;

export const gatewaysSchema = z.object({ items: z.array(gatewaySchema) });

export const addedGatewaySchema = z.object({
  id: z.string(),
  /** One-time token for `telltale gateway --token`; never shown again. */
  token: z.string(),
  token_expires_at: timestampSchema,
});
export type AddedGateway = z.infer<typeof addedGatewaySchema>;

export const adoptionResultSchema = z.object({ device: z.string() });

export const adoptedSensorSchema = adoptionSchema.extend({ name: z.string().nullable(), disabled: z.boolean() });
export type AdoptedSensor = z.infer<typeof adoptedSensorSchema>;

const discoveredSensorSchema = heardSensorSchema.extend({
  /** The device of a revoked gateway that had this sensor. Adopting with `resume` continues its history. */
  resumes: z.string().nullable(),
});
export type DiscoveredSensor = z.infer<typeof discoveredSensorSchema>;

/** Its fields are read without a mapping. The gateway lists them only so that one can be set. */
export const isPlainSender = (heard: Pick<DiscoveredSensor, 'source'> | undefined): boolean =>
  heard?.source === 'flat-json' || heard?.source === 'line-protocol';

/** A revoked gateway had it, and this one has not heard it yet. It may belong elsewhere. */
export const isUnheard = ({ source }: Pick<DiscoveredSensor, 'source'>): boolean => source === '';

export const gatewayDetailsSchema = gatewaySchema.extend({
  adopted: z.array(adoptedSensorSchema),
  /**
   * Everything that the gateway hears, adopted or not, and then the unheard sensors of older revoked gateways, with an empty
   * `source`. All texts come from the sensors' network.
   */
  sensors: z.array(discoveredSensorSchema),
  topics: z.array(heardTopicSchema),
});
export type GatewayDetails = z.infer<typeof gatewayDetailsSchema>;

export const newSensorsQuerySchema = z.object({
  gateway: gatewayIdSchema
    .optional()
    .describe("Only this gateway's sensors, including the stations of its feeds and those that it could resume."),
});
export type NewSensorsQuery = z.infer<typeof newSensorsQuerySchema>;

const newSensorSchema = discoveredSensorSchema.extend({
  gateway: z.string(),
  /** `retired`: a retired device had this sensor. Each can be adopted. */
  state: z.enum(['waiting', 'ignored', 'retired']),
});
export type NewSensor = z.infer<typeof newSensorSchema>;

export const newSensorsSchema = z.object({
  /** By gateway and sensor. All texts come from the sensors' networks. */
  items: z.array(newSensorSchema),
  /** What a sensor without a site inherits. `GET /v1/limits` with `site` gives those of a site. */
  limits: z.array(limitSchema),
});
export type NewSensors = z.infer<typeof newSensorsSchema>;
