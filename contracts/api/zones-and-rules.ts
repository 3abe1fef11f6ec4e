import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';
import { timestampSchema, pageSchemaOf, geoJsonPointSchema } from './common.ts';

/** `/v1/zones`, `/v1/places` and `/v1/rules`. */

export const zoneSchema = z.object({
  id: z.string(),
  name: z.string(),
  /** A site has an empty area: its devices are those with its name as their `site`. */
  is_site: z.boolean(),
  /** Number of devices in the zone, excluding retired ones. */
  devices: z.int(),
});
export type Zone = z.infer<typeof zoneSchema>;
export const zonesSchema = pageSchemaOf(zoneSchema);
const ringsSchema = z.array(z.array(z.array(z.number())));
export const zoneWithAreaSchema = zoneSchema.extend({
  version: z.int(),
  area: z.object({ type: z.literal('MultiPolygon'), coordinates: z.array(ringsSchema) }),
});
export type ZoneWithArea = z.infer<typeof zoneWithAreaSchema>;

export const saveZoneSchema = z.strictObject({
  name: z.string().min(1).max(200),
  area: z.discriminatedUnion('type', [
    z.strictObject({ type: z.literal('Polygon'), coordinates: ringsSchema }),
    z.strictObject({ type: z.literal('MultiPolygon'), coordinates: z.array(ringsSchema) }),
  ]),
});
/** The saved zone. `changes` lists any repairs made to its outline. */
export const savedZoneSchema = zoneWithAreaSchema.extend({ changes: z.array(z.string()) });
export const deletedZoneSchema = z.object({ zone: z.string() });

export const importZonesSchema = z.strictObject({
  /** File name, also used as the name of a single unnamed area. */
  name: z.string().min(1).max(200),
  /** The GeoJSON file, base64-encoded. */
  content: z.base64('must be the file content in base64'),
  /** GeoJSON property to derive zone ids from, instead of each feature's id or name. */
  id_property: z.string().min(1).optional(),
});
export const importedZonesSchema = z.object({ imported: z.array(z.string()), changes: z.array(z.string()) });

/** `GET /v1/places`: named places, then towns by population. `GET /v1/named-places`: only the former. */
export const placeSchema = z.object({
  id: z.string(),
  name: z.string(),
  position: geoJsonPointSchema,
  /** True for a place that an operator defined; otherwise a town from the gazetteer. */
  named: z.boolean().optional(),
});
export type Place = z.infer<typeof placeSchema>;
export const foundPlacesSchema = z.object({
  items: z.array(placeSchema.extend({ region: z.string().optional().describe('Tells apart towns with one name') })),
});
export const placesSchema = pageSchemaOf(placeSchema);

/** The current version of a rule, as returned by `GET /v1/rules` and `GET /v1/rules/{id}`. */
export const ruleResourceSchema = z.object({
  id: z.string(),
  version: z.int(),
  /** Present if the rule also covers zones outside the caller's. */
  read_only: z.literal(true).optional(),
  kind: z.string(),
  headline: z.string(),
  enabled: z.boolean(),
  severity: severitySchema,
  status: capStatusSchema,
  changed_at: timestampSchema,
  /** With `devices=true`, the number of devices in the rule's scope that have sent one of its metrics, and are not skipped. */
  devices: z.int().optional(),
  /** With `devices=true`, the number of devices that it skips for their unit, or for sending texts. Omitted if there are none. */
  skipped_devices: z.int().optional(),
  /** Rule definition; see docs/rules.md. A newer server may add fields. */
  definition: z.record(z.string(), z.unknown()),
});
export type RuleResource = z.infer<typeof ruleResourceSchema>;
export const rulesSchema = pageSchemaOf(ruleResourceSchema);

/** Body of `POST /v1/rules` and `PUT /v1/rules/{id}`; see docs/rules.md. Its `version` is ignored. */
export const ruleDefinitionSchema = z.record(z.string(), z.unknown());
/** The saved rule. `warnings` lists references that match nothing yet. */
export const savedRuleSchema = ruleResourceSchema.extend({ warnings: z.array(z.string()) });
export const ruleEnabledSchema = z.strictObject({ enabled: z.boolean() });
export const deletedRuleSchema = z.object({
  rule: z.string(),
  /** Number of active alerts that were cancelled by the deletion. */
  cancelled: z.int(),
});

/** Response of `POST /v1/rules/checks`, which validates a rule without saving it. */
export const ruleValidationResultSchema = z.object({
  errors: z.array(z.object({ pointer: z.string(), detail: z.string() })),
  warnings: z.array(z.string()),
});

export const mutedRuleSchema = z.object({
  rule: z.string(),
  /** The muted devices; null for all devices. */
  devices: z.array(z.string()).nullable(),
  /** Null if the rule is not muted. */
  muted_until: timestampSchema.nullable(),
  unknown_devices: z.array(z.string()),
});

/** An item of `GET /v1/rule-templates`. */
export const ruleTemplateSchema = z.object({
  id: z.string(),
  name: z.string(),
  /** When to use the template. */
  about: z.string(),
  /** The id of the template to offer instead. */
  superseded_by: z.string().optional(),
  rules: z.array(ruleDefinitionSchema),
});
export type RuleTemplate = z.infer<typeof ruleTemplateSchema>;
export const ruleTemplatesSchema = z.object({ items: z.array(ruleTemplateSchema) });
