import { latestReadingsApi } from '../../../contracts/api/endpoints/latest-readings.ts';
import type { DeviceStores } from '../../../control/fleet/devices/presence.ts';
import { readCurrentValues, type CurrentValue } from '../../../control/fleet/readings/current-values.ts';
import { listLatestReadings } from '../../../control/fleet/readings/list-latest-readings.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';

const EXPOSITION_TYPE = 'text/plain; version=0.0.4; charset=utf-8';
const EXPOSITION_HEADER = `# HELP telltale_reading The current calibrated value of a device's metric. On and off are 1 and 0.
# TYPE telltale_reading gauge
`;
const LABEL_ESCAPES: Readonly<Record<string, string>> = { '\\': '\\\\', '"': '\\"', '\n': '\\n' };
const NEEDS_ESCAPE = /[\\"\n]/g;

const quote = (label: string): string => `"${label.replace(NEEDS_ESCAPE, (sign) => LABEL_ESCAPES[sign] ?? sign)}"`;

const formatSample = ({ series: { device, name, unit }, value }: CurrentValue): string =>
  `telltale_reading{device=${quote(device)},metric=${quote(name)},unit=${quote(unit ?? '')}} ${value}\n`;

export function addLatestReadingRoutes(operations: OperationRouter, stores: DeviceStores): void {
  operations.bind(latestReadingsApi, {
    list: async ({ actor, query, reply }) => {
      if (query.format === 'json') return await listLatestReadings(stores, actor, query);
      // A prom-client registry would format the whole fleet in one turn of the event loop.
      let text = EXPOSITION_HEADER;
      for await (const batch of readCurrentValues(stores, actor, query)) text += batch.map(formatSample).join('');
      void reply.type(EXPOSITION_TYPE);
      return successResult(text);
    },
  });
}
