import { z } from 'zod';
import { timestampSchema } from './common.ts';

/** Device import and export: `POST /v1/devices/imports`, `GET /v1/devices/export`. */

/** Columns of a device CSV, in export order. An import requires only `id` or `name`. */
export const DEVICE_CSV_COLUMNS = [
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
export type DeviceCsvColumn = (typeof DEVICE_CSV_COLUMNS)[number];

export const MAX_IMPORT_FILE_MB = 8;
/** Request body limit: the file size plus base64 and JSON overhead. */
export const MAX_IMPORT_BODY_BYTES = Math.ceil(MAX_IMPORT_FILE_MB * 1024 * 1024 * 1.4);

export const startImportSchema = z.strictObject({
  /** File name, shown in the job list. */
  name: z.string().min(1).max(200),
  /** The CSV file, base64-encoded. */
  content: z.base64('must be the file content in base64'),
  /** Only report what the import would do. */
  dry_run: z.boolean().default(false),
});

export const importRowErrorSchema = z.object({
  /** Line number, starting at 1. For a multi-line cell, its first line. */
  line: z.int(),
  /** Column name as written in the file; null if the error concerns the entire line. */
  column: z.string().nullable(),
  detail: z.string(),
});
export type ImportRowError = z.infer<typeof importRowErrorSchema>;

const importChangeSchema = z.object({
  line: z.int(),
  device: z.string(),
  /** The fields that change, with their current values; null for a new device. */
  before: z.record(z.string(), z.unknown()).nullable(),
  after: z.record(z.string(), z.unknown()),
});
export type ImportChange = z.infer<typeof importChangeSchema>;

/** Something that is valid but probably not meant. */
const importWarningSchema = z.object({ line: z.int(), detail: z.string() });
export type ImportWarning = z.infer<typeof importWarningSchema>;

export const importResultSchema = z.object({
  kind: z.literal('device-import'),
  devices: z.int(),
  /** Total number of errors; `mistakes` may be truncated. If there is any error, nothing is imported. */
  mistake_count: z.int(),
  mistakes: z.array(importRowErrorSchema),
  /** Columns of the file that are not device fields. */
  ignored_columns: z.array(z.string()),
  added: z.int(),
  changed: z.int(),
  // The next fields are absent from results that an earlier release stored.
  /** Nothing was stored: `added` and `changed` say what an import would do. */
  dry_run: z.boolean().optional(),
  unchanged: z.int().optional(),
  /** In a dry run, the first 1,000 new and the first 1,000 changed devices. */
  changes: z.array(importChangeSchema).optional(),
  /** Total number of warnings about lines; `line_warnings` may be truncated. */
  line_warning_count: z.int().optional(),
  line_warnings: z.array(importWarningSchema).optional(),
  /** One enrolment token per new device, with which it registers its own key. */
  tokens: z.array(z.object({ device: z.string(), token: z.string() })),
  tokens_expire_at: timestampSchema.nullable(),
  /** Present if a quorum rule cannot fire with the devices as they are now. */
  warnings: z.array(z.string()).optional(),
});
export type DeviceImportResult = z.infer<typeof importResultSchema>;

export const exportQuerySchema = z.object({
  format: z.enum(['csv', 'ndjson'], 'must be csv or ndjson').default('csv'),
  /** Starts CSV with a byte order mark, which Excel needs to read it as UTF-8. */
  bom: z.stringbool().default(false),
});
export type DeviceExportFormat = z.infer<typeof exportQuerySchema>['format'];
