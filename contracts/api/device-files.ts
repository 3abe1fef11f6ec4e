import { z } from 'zod';
import { momentSchema } from './parts.ts';

/** Devices in files: `POST /v1/devices/imports`, `GET /v1/devices/export`. */

/** Columns of a table of devices, in the order of an export. An import needs `id` alone. */
export const DEVICE_COLUMNS = [
  'id',
  'name',
  'class',
  'status',
  'site',
  'owner',
  'tags',
  'lat',
  'lon',
  'altitude_m',
] as const;
export type DeviceColumn = (typeof DEVICE_COLUMNS)[number];

const LARGEST_FILE_BYTES = 8 * 1024 * 1024;
/** With what base64 and the names around it take. */
export const LARGEST_IMPORT_BYTES = Math.ceil(LARGEST_FILE_BYTES * 1.4);

export const startImportSchema = z.strictObject({
  /** Of the file, for the list of jobs. */
  name: z.string().min(1).max(200),
  /** CSV as it was saved. */
  content: z.base64('is the content of the file in base64'),
});

export const importMistakeSchema = z.object({
  /** From 1; of a cell with line breaks its first. */
  line: z.int(),
  /** As the file calls it; null for the whole line. */
  column: z.string().nullable(),
  detail: z.string(),
});
export type ImportMistake = z.infer<typeof importMistakeSchema>;

export const importResultSchema = z.object({
  kind: z.literal('device-import'),
  /** Devices in the file. */
  devices: z.int(),
  /** All there are; `mistakes` has the first of them. With one of them nothing is registered. */
  mistake_count: z.int(),
  mistakes: z.array(importMistakeSchema),
  /** Columns that say nothing about a device. */
  ignored_columns: z.array(z.string()),
  added: z.int(),
  changed: z.int(),
  /** For devices that were not known: each brings its own key with one. */
  tokens: z.array(z.object({ device: z.string(), token: z.string() })),
  tokens_expire_at: momentSchema.nullable(),
  /** Present if a quorum rule cannot fire with the devices as they are now. */
  warnings: z.array(z.string()).optional(),
});
export type ImportResult = z.infer<typeof importResultSchema>;

export const exportQuerySchema = z.object({
  format: z.enum(['csv', 'ndjson'], 'is csv or ndjson').default('csv'),
});
export type ExportFormat = z.infer<typeof exportQuerySchema>['format'];
