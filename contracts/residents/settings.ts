import { z } from 'zod';
import { weeklyScheduleSchema } from '../../core/detection/rules/active-hours.ts';
import { PUBLIC_PAGE_MODES } from '../../core/residents/audience.ts';
import { RESIDENT_LANGUAGES } from '../../core/residents/wording.ts';
import { TEMPERATURE_UNITS } from '../../core/telemetry/value-unit.ts';

const line = (max: number) =>
  z
    .string()
    .trim()
    .max(max)
    .regex(/^\P{Cc}*$/u, 'must be one line, without control characters');
const link = z.url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' }).max(300);

/** What the town says about itself. All of it is public while the page is on. */
export const townSchema = z.object({
  /** The page's title, such as "Acapulco earthquake warning". */
  name: line(80).default(''),
  /** Who runs the network, and how to reach them. */
  contact: line(200).default(''),
  /** What to do after an earthquake, as plain text. */
  instructions: z.string().trim().max(1000).default(''),
  /** The installation's language and time zone, for messages whose route and recipient have none. */
  language: z.enum(RESIDENT_LANGUAGES).default('en'),
  time_zone: weeklyScheduleSchema.shape.time_zone.default('UTC'),
  ntfy_url: link.nullable().default(null),
  telegram_url: link.nullable().default(null),
});

/** The settings in force, as Redis holds them. */
export const residentSettingsSchema = townSchema.extend({ mode: z.enum(PUBLIC_PAGE_MODES).default('off') });
export type ResidentSettings = z.output<typeof residentSettingsSchema>;

/** The record in PostgreSQL. */
export const pageSettingsSchema = townSchema.extend({
  enabled: z.boolean().default(false),
  temperature_unit: z
    .enum(TEMPERATURE_UNITS)
    .nullable()
    .default(null)
    .describe('The unit in which people read temperatures. With null, each has the unit of its sensor'),
});
export type PageSettings = z.output<typeof pageSettingsSchema>;

/** The whole record in Redis. */
export const pageSettingsInForceSchema = residentSettingsSchema.extend({
  ...pageSettingsSchema.pick({ enabled: true, temperature_unit: true }).shape,
  forced: z.boolean().default(false).describe('`TELLTALE_API_PUBLIC_PAGE` keeps the page on, whatever `enabled` says'),
});
export type PageSettingsInForce = z.output<typeof pageSettingsInForceSchema>;

const { shape } = pageSettingsSchema;
export const pageSettingsChangeSchema = z
  .strictObject({
    enabled: shape.enabled.unwrap(),
    name: shape.name.unwrap(),
    contact: shape.contact.unwrap(),
    instructions: shape.instructions.unwrap(),
    language: shape.language.unwrap(),
    time_zone: shape.time_zone.unwrap(),
    temperature_unit: shape.temperature_unit.unwrap(),
    ntfy_url: shape.ntfy_url.unwrap(),
    telegram_url: shape.telegram_url.unwrap(),
  })
  .partial();
export type PageSettingsChange = z.output<typeof pageSettingsChangeSchema>;
