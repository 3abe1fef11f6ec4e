import { z } from 'zod';

/** Schemas shared by all API resources. Field names are in snake case. */

/** RFC 3339 timestamp with an offset. */
export const timestampSchema = z.iso.datetime({ offset: true });

/** GeoJSON point: longitude, then latitude. */
export const geoJsonPointSchema = z.object({
  type: z.literal('Point'),
  coordinates: z.tuple([z.number().min(-180).max(180), z.number().min(-90).max(90)]),
});
export type GeoJsonPoint = z.infer<typeof geoJsonPointSchema>;

export const namedRefSchema = z.object({ id: z.string(), name: z.string() });
export type NamedRef = z.infer<typeof namedRefSchema>;

/** Pagination parameters of every list. `after` is the previous page's `next` cursor. */
export const pageQuerySchema = z.object({
  limit: z.coerce.number().int().min(1).max(2000).default(100),
  after: z.string().max(500).optional(),
});

/** One page of a list; `next` is null on the last page. */
export const pageSchemaOf = <T extends z.ZodType>(item: T) =>
  z.object({ items: z.array(item), next: z.string().nullable() });
export interface PageOf<T> {
  readonly items: readonly T[];
  readonly next: string | null;
}

/** A query parameter that may be repeated. */
export const repeatableQueryParam = <T extends z.ZodType>(item: T, maxItems: number) =>
  z.union([z.array(item).max(maxItems), item.transform((one) => [one])]);

export const singleLineSchema = (maxLength: number) =>
  z
    .string()
    .trim()
    .min(1)
    .max(maxLength)
    .regex(/^\P{Cc}*$/u, 'must be one line, without control characters');

/** These reverse the text that follows them, also beyond their own. */
const DIRECTION_CONTROL = /[\u202A-\u202E\u2066-\u2069]/u;
const VISIBLE_CHARACTER = /[^\s\p{Default_Ignorable_Code_Point}]/u;

/** A line that reports or the audit log show to others, such as a reason. */
export const recordedTextSchema = (maxLength: number) =>
  singleLineSchema(maxLength)
    .refine((text) => text === '' || VISIBLE_CHARACTER.test(text), 'must have a visible character')
    .refine((text) => !DIRECTION_CONTROL.test(text), 'must not have characters that change the direction of text');

/** Display name of the API token that acted; absent if a user did. */
export const tokenNameField = { token_name: z.string().optional() };

/** Query parameter of the endpoints that return readings. */
export const correctedField = {
  corrected: z
    .stringbool()
    .optional()
    .describe('Adds to each value the calibration offset in force at its time, and leaves out deleted readings.'),
};

export const staleSchema = z
  .boolean()
  .describe('The value is out of date: no reading has come for three intervals, and at least 30 s');
