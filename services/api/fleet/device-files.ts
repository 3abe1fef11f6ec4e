import { Readable } from 'node:stream';
import { deviceFilesApi } from '../../../contracts/api/endpoints/device-files.ts';
import { auditDeviceExport, exportDevices } from '../../../control/fleet/device-files/export-devices.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import type { JobService } from '../../../control/system/jobs/job-service.ts';
import type { OperationRouter } from '../http/operation.ts';
import { mapOutcome } from '../http/outcomes.ts';

const TYPES = { csv: 'text/csv', ndjson: 'application/x-ndjson' } as const;

export function addDeviceFileRoutes(operations: OperationRouter, stores: DatabaseStore, jobs: JobService): void {
  operations.bind(deviceFilesApi, {
    import: ({ actor, body: { name, content, dry_run: isDryRun } }) => {
      const job = isDryRun
        ? { about: `${name} (dry run)`, input: { preview: content } }
        : { about: name, input: { content } };
      return jobs.start(actor, { kind: 'device-import', ...job });
    },
    export: ({ actor, query: { format, bom }, reply }) =>
      mapOutcome(auditDeviceExport(stores, actor, format), () => {
        void reply.type(`${TYPES[format]}; charset=utf-8`);
        void reply.header('content-disposition', `attachment; filename="devices.${format}"`);
        // The body is streamed; the response schema describes it as a string.
        return Readable.from(exportDevices(stores, actor, format, bom)) as unknown as string;
      }),
  });
}
