import { Readable } from 'node:stream';
import { z } from 'zod';
import { exportQuerySchema, MAX_IMPORT_BODY_BYTES, startImportSchema } from '../../../contracts/api/device-files.ts';
import { jobSchema } from '../../../contracts/api/jobs.ts';
import { exportDevices, auditDeviceExport } from '../../../control/fleet/device-files/export-devices.ts';
import type { JobDesk } from '../../../control/system/jobs/job-desk.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import type { Operations } from '../http/operation.ts';

const TAG = 'Devices';
const TYPES = { csv: 'text/csv', ndjson: 'application/x-ndjson' } as const;

export function addDeviceFileRoutes(operations: Operations, stores: DatabaseStore, desk: JobDesk): void {
  operations.add({
    method: 'POST',
    path: '/v1/devices/imports',
    summary: 'Import devices from a CSV file: all of them or none. Known devices are updated',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    largestBodyBytes: MAX_IMPORT_BODY_BYTES,
    body: startImportSchema,
    reply: jobSchema,
    status: 202,
    handle: async ({ actor }, { body: { name, content } }) =>
      await desk.start(actor, { kind: 'device-import', about: name, input: { content } }),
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
    handle: async ({ actor }, { query: { format }, reply }) => {
      const noted = await auditDeviceExport(stores, actor, format);
      if (!noted.ok) return noted;
      void reply.type(`${TYPES[format]}; charset=utf-8`);
      void reply.header('content-disposition', `attachment; filename="devices.${format}"`);
      const pieces = Readable.from(exportDevices(stores, actor, format));
      // It leaves piece by piece, and is the text that the schema promises.
      return { ok: true, value: pieces as unknown as string };
    },
  });
}
