import { Readable } from 'node:stream';
import { z } from 'zod';
import { exportQuerySchema, MAX_IMPORT_BODY_BYTES, startImportSchema } from '../../../contracts/api/device-files.ts';
import { jobSchema } from '../../../contracts/api/jobs.ts';
import { exportDevices, auditDeviceExport } from '../../../control/fleet/device-files/export-devices.ts';
import type { JobService } from '../../../control/system/jobs/job-service.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import type { OperationRouter } from '../http/operation.ts';

const TAG = 'Devices';
const TYPES = { csv: 'text/csv', ndjson: 'application/x-ndjson' } as const;

export function addDeviceImportExportRoutes(
  operations: OperationRouter,
  stores: DatabaseStore,
  jobs: JobService,
): void {
  operations.add({
    method: 'POST',
    path: '/v1/devices/imports',
    summary: 'Import or update devices from a CSV file, or preview that with dry_run; any invalid row aborts it',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    maxBodyBytes: MAX_IMPORT_BODY_BYTES,
    body: startImportSchema,
    reply: jobSchema,
    status: 202,
    handle: async ({ actor }, { body: { name, content, dry_run: isDryRun } }) => {
      const job = isDryRun
        ? { about: `${name} (dry run)`, input: { preview: content } }
        : { about: name, input: { content } };
      return await jobs.start(actor, { kind: 'device-import', ...job });
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/devices/export',
    summary: 'Export all devices as CSV that can be imported again, or as JSON lines',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    query: exportQuerySchema,
    type: TYPES.csv,
    reply: z.string(),
    handle: async ({ actor }, { query: { format, bom }, reply }) => {
      const audited = await auditDeviceExport(stores, actor, format);
      if (!audited.ok) return audited;
      void reply.type(`${TYPES[format]}; charset=utf-8`);
      void reply.header('content-disposition', `attachment; filename="devices.${format}"`);
      const stream = Readable.from(exportDevices(stores, actor, format, bom));
      // The body is streamed; the response schema describes it as a string.
      return { ok: true, value: stream as unknown as string };
    },
  });
}
