import { readingsExportSchema, SEISMIC_FORMATS, type SeismicFormat } from '../../../contracts/api/records.ts';
import { parseInput } from '../../../control/outcome.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { parseDurationMs } from '../../options/duration.ts';
import type { OutputOptions } from '../../output/print.ts';

export interface ExportOptions extends OutputOptions {
  readonly format: string;
  readonly alert?: string;
  readonly output?: string;
  readonly zone?: string;
  readonly metric?: readonly string[];
  readonly from?: string;
  readonly to?: string;
  readonly timeZone: string;
  readonly separator: string;
}

const FLAGS = {
  devices: 'a device',
  zone: '--zone',
  alert: '--alert',
  from: '--from',
  to: '--to',
  timeZone: '--time-zone',
  metric: '--metric',
  separator: '--separator',
};
type ExportInput = keyof typeof FLAGS;

const INAPPLICABLE: Readonly<Record<'csv' | SeismicFormat, readonly ExportInput[]>> = {
  csv: ['alert'],
  miniseed: ['metric', 'separator'],
  stationxml: ['metric', 'separator'],
  quakeml: ['devices', 'zone', 'metric', 'separator'],
};

/** Returns the format, after checking that every given option applies to it. */
export function checkExportOptions(options: ExportOptions, isGiven: (input: ExportInput) => boolean) {
  const format = (['csv', ...SEISMIC_FORMATS] as const).find((each) => each === options.format.toLowerCase());
  if (format === undefined) throw new UsageFailure(`--format must be one of csv, ${SEISMIC_FORMATS.join(', ')}`);
  if (options.json === true) {
    const name = format === 'csv' ? 'CSV' : format;
    throw new UsageFailure(`an export is ${name}: for JSON, use "telltale readings <device> --json"`);
  }
  const unused = INAPPLICABLE[format].find(isGiven);
  if (unused !== undefined)
    throw new UsageFailure(`${FLAGS[unused]} does not apply to --format ${format}: omit it, or choose another format`);
  if (options.alert !== undefined) {
    const other = (['devices', 'zone', 'from', 'to', 'timeZone'] as const).find(isGiven);
    if (other !== undefined)
      throw new UsageFailure(`--alert selects the stations and the period: omit ${FLAGS[other]}`);
  } else if (options.from === undefined && (format === 'csv' || format === 'miniseed')) {
    throw new UsageFailure(`--from is missing: give the start of the period${format === 'csv' ? '' : ', or --alert'}`);
  }
  return format;
}

/** Without `--from`, the period starts at the earliest date that the schema accepts. */
export function parseExportQuery(devices: readonly string[], options: ExportOptions) {
  const { zone, metric, from = '1972-01-02', to, timeZone, separator } = options;
  const query = parseInput(readingsExportSchema, {
    device: devices.length === 0 ? undefined : devices,
    zone,
    metric,
    time_zone: timeZone,
    separator,
    from: resolveDuration(from),
    to: to === undefined ? undefined : resolveDuration(to),
  });
  if (query.ok) return query.value;
  const { errors = [] } = query.error;
  const optionOf = (pointer: string): string => `--${pointer.split('/')[1]?.replace('_', '-') ?? ''}`;
  throw new UsageFailure(
    errors.map(({ pointer, detail }) => `${optionOf(pointer).replace('--device', 'device:')} ${detail}`).join('; '),
  );
}

/** Converts a duration before now, such as `7d`, to a timestamp; leaves anything else as it is. */
export function resolveDuration(text: string): string {
  return /^\d{1,6}[smhd]$/.test(text) ? new Date(Date.now() - parseDurationMs(text)).toISOString() : text;
}
