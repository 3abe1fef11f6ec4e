import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';
import { momentSchema, pageOf, pointSchema } from './parts.ts';

/** `/v1/zones`, `/v1/places` and `/v1/rules`. */

export const zoneSchema = z.object({
  id: z.string(),
  name: z.string(),
  /** Not counting those that are retired. */
  devices: z.int(),
});
export type Zone = z.infer<typeof zoneSchema>;
/** `GET /v1/zones` */
export const zonesSchema = pageOf(zoneSchema);
/** `GET /v1/zones/{id}` */
const ringsSchema = z.array(z.array(z.array(z.number())));
export const zoneWithAreaSchema = zoneSchema.extend({
  version: z.int(),
  area: z.object({ type: z.literal('MultiPolygon'), coordinates: z.array(ringsSchema) }),
});
export type ZoneWithArea = z.infer<typeof zoneWithAreaSchema>;

/** `PUT /v1/zones/{id}`: as somebody has drawn it. */
export const drawZoneSchema = z.strictObject({
  name: z.string().min(1).max(200),
  area: z.discriminatedUnion('type', [
    z.strictObject({ type: z.literal('Polygon'), coordinates: ringsSchema }),
    z.strictObject({ type: z.literal('MultiPolygon'), coordinates: z.array(ringsSchema) }),
  ]),
});
/** What has become of it on its way in is in `changes`. */
export const drawnZoneSchema = zoneWithAreaSchema.extend({ changes: z.array(z.string()) });
export const deletedZoneSchema = z.object({ zone: z.string() });

/** `POST /v1/zones/imports` */
export const importZonesSchema = z.strictObject({
  /** Of the file: a single area without a name is called so. */
  name: z.string().min(1).max(200),
  /** GeoJSON as it was saved. */
  content: z.base64('is the content of the file in base64'),
  /** The property that ids are made of, in place of the id or the name of each feature. */
  id_property: z.string().min(1).optional(),
});
export const importedZonesSchema = z.object({ imported: z.array(z.string()), changes: z.array(z.string()) });

/** `GET /v1/places`: named places, then towns by population. `GET /v1/named-places`: only the former. */
export const placeSchema = z.object({
  id: z.string(),
  name: z.string(),
  position: pointSchema,
  /** True if an operator has named it; otherwise it is a town of the gazetteer. */
  named: z.boolean().optional(),
});
export type Place = z.infer<typeof placeSchema>;
export const placesSchema = pageOf(placeSchema);

/** `GET /v1/rules`, `GET /v1/rules/{id}`: the version in force. */
export const ruleResourceSchema = z.object({
  id: z.string(),
  version: z.int(),
  /** Present when it is shared with zones that the caller does not hold. */
  read_only: z.literal(true).optional(),
  kind: z.string(),
  headline: z.string(),
  enabled: z.boolean(),
  severity: severitySchema,
  status: capStatusSchema,
  changed_at: momentSchema,
  /** By docs/rules.md; a newer server may have members that this version does not know. */
  definition: z.record(z.string(), z.unknown()),
});
export type RuleResource = z.infer<typeof ruleResourceSchema>;
export const rulesSchema = pageOf(ruleResourceSchema);

/** `POST /v1/rules`, `PUT /v1/rules/{id}`: by docs/rules.md. Its `version` means nothing. */
export const ruleDefinitionSchema = z.record(z.string(), z.unknown());
/** What it looks for and nobody has yet is in `warnings`. */
export const savedRuleSchema = ruleResourceSchema.extend({ warnings: z.array(z.string()) });
export type SavedRule = z.infer<typeof savedRuleSchema>;
/** `PATCH /v1/rules/{id}` */
export const switchRuleSchema = z.strictObject({ enabled: z.boolean() });
/** `DELETE /v1/rules/{id}` */
export const deletedRuleSchema = z.object({
  rule: z.string(),
  /** How many alerts were cancelled with it. */
  cancelled: z.int(),
});

/** `POST /v1/rules/checks`: what would be said of a rule if it were saved. */
export const ruleCheckSchema = z.object({
  errors: z.array(z.object({ pointer: z.string(), detail: z.string() })),
  warnings: z.array(z.string()),
});
export type RuleCheck = z.infer<typeof ruleCheckSchema>;

/** `POST /v1/rules/{id}/mutes`, `DELETE /v1/rules/{id}/mutes` */
export const mutedRuleSchema = z.object({
  rule: z.string(),
  /** Null for all. */
  devices: z.array(z.string()).nullable(),
  /** Null once nothing is muted. */
  muted_until: momentSchema.nullable(),
  unknown_devices: z.array(z.string()),
});

/** `GET /v1/rule-templates`: what to begin with. */
export const ruleTemplateSchema = z.object({
  id: z.string(),
  name: z.string(),
  /** When to take it. */
  about: z.string(),
  /** The id of the template to offer instead. */
  superseded_by: z.string().optional(),
  /** To be applied together, in this order. */
  rules: z.array(ruleDefinitionSchema),
});
export type RuleTemplate = z.infer<typeof ruleTemplateSchema>;
export const ruleTemplatesSchema = z.object({ items: z.array(ruleTemplateSchema) });
