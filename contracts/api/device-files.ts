import { z } from 'zod';
import { timestampSchema } from './common.ts';

/** Device import and export: `POST /v1/devices/imports`, `GET /v1/devices/export`. */

/** Columns of a device CSV, in export order. An import requires only `id`. */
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

const MAX_FILE_BYTES = 8 * 1024 * 1024;
/** Request body limit: the file size plus base64 and JSON overhead. */
export const MAX_IMPORT_BODY_BYTES = Math.ceil(MAX_FILE_BYTES * 1.4);

export const startImportSchema = z.strictObject({
  /** File name, shown in the job list. */
  name: z.string().min(1).max(200),
  /** The CSV file, base64-encoded. */
  content: z.base64('must be the file content in base64'),
});

export const importRowErrorSchema = z.object({
  /** Line number, starting at 1. For a multi-line cell, its first line. */
  line: z.int(),
  /** Column name as written in the file; null if the error concerns the entire line. */
  column: z.string().nullable(),
  detail: z.string(),
});
export type ImportRowError = z.infer<typeof importRowErrorSchema>;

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
  /** One enrolment token per new device, with which it registers its own key. */
  tokens: z.array(z.object({ device: z.string(), token: z.string() })),
  tokens_expire_at: timestampSchema.nullable(),
  /** Present if a quorum rule cannot fire with the devices as they are now. */
  warnings: z.array(z.string()).optional(),
});
export type DeviceImportResult = z.infer<typeof importResultSchema>;

export const exportQuerySchema = z.object({
  format: z.enum(['csv', 'ndjson'], 'must be csv or ndjson').default('csv'),
});
export type DeviceExportFormat = z.infer<typeof exportQuerySchema>['format'];
