import { z } from 'zod';
import { exportQuerySchema, MAX_IMPORT_BODY_BYTES, startImportSchema } from '../device-files.ts';
import { declareEndpoints } from '../endpoint.ts';
import { jobSchema } from '../jobs.ts';

const { viewer, operator } = declareEndpoints('Devices');

export const deviceFilesApi = {
  import: operator(
    'POST /v1/devices/imports',
    'Import or update devices from a CSV file, or preview that with dry_run; any invalid row aborts it',
    { body: startImportSchema, maxBodyBytes: MAX_IMPORT_BODY_BYTES, reply: jobSchema, status: 202 },
  ),
  export: viewer('GET /v1/devices/export', 'Export all devices as CSV that can be imported again, or as JSON lines', {
    query: exportQuerySchema,
    reply: z.string(),
    type: 'text/csv',
  }),
};
