/** Findings for adopted sensors whose values a gateway stores under a wrong name, unit or device. */
import { quoteForShell } from '../text/quote-for-shell.ts';
import type { Finding } from './finding.ts';

/**
 * What a misreading's `detail` is:
 * - `name`: the metric's usual name.
 * - `unit`: the unit that its messages indicate.
 * - `position`: its name once the entries of its list are told apart by id or time.
 * - `sensor`: the sensor that it comes from, which can be adopted on its own.
 * - `moved`: the metric that has replaced it.
 * - `shared`: a sentence that names two of its senders.
 */
export const MISREADING_KINDS = ['name', 'unit', 'position', 'sensor', 'moved', 'shared'] as const;

export interface Misreading {
  readonly kind: (typeof MISREADING_KINDS)[number];
  readonly device: string;
  readonly metric: string;
  readonly detail: string;
  /** The sensor's whole mapping after the correction, if that needs one. */
  readonly fields?: Record<string, [metric: string, unit: string | null]> | undefined;
}

interface ReportingGateway {
  readonly id: string;
  /** By device. */
  readonly adopted?: ReadonlyMap<string, { readonly sensor: string }>;
  readonly misreadings?: readonly Misreading[] | undefined;
}

/** One finding for each kind, which names the first device. The next one follows when that is corrected. */
export function checkMisreadings({ id, adopted, misreadings = [] }: ReportingGateway): Finding[] {
  return MISREADING_KINDS.flatMap((kind) => {
    const ofKind = misreadings.filter((each) => each.kind === kind && adopted?.has(each.device) === true);
    const [first] = ofKind;
    if (first === undefined) return [];
    const total = new Set(ofKind.map(({ device }) => device)).size;
    return toFinding(first, total, { gateway: id, sensor: adopted?.get(first.device)?.sensor ?? '' });
  });
}

function toFinding(
  { kind, device, metric, detail, fields = {} }: Misreading,
  total: number,
  { gateway, sensor }: { readonly gateway: string; readonly sensor: string },
): Finding {
  const level = 'warning';
  const facts = { device, metric, detail, total };
  const withCommand = (words: readonly string[]) => ({ ...facts, command: formatCommand(words) });
  const mapping = Object.entries(fields).flatMap(([field, target]) => ['--field', formatFieldEntry(field, target)]);
  const adopt = ['gateways', 'adopt', gateway, sensor, ...mapping];
  switch (kind) {
    case 'name':
      return { code: 'metric-misnamed', level, facts: withCommand(adopt) };
    case 'position':
      return {
        code: 'metric-by-position',
        level,
        facts: withCommand(adopt),
      };
    case 'unit': {
      const words = mapping.length > 0 ? adopt : ['devices', 'correct-unit', device, metric, detail];
      return { code: 'metric-unit-ignored', level, facts: withCommand(words) };
    }
    case 'sensor':
      return { code: 'sensors-merged', level, facts: withCommand(['gateways', 'adopt', gateway, detail]) };
    case 'moved':
      return { code: 'metric-moved', level, facts };
    case 'shared':
      return { code: 'metric-shared', level, facts };
  }
}

/** The words come from the sensors' network, and a person pastes them into a shell. */
function formatCommand(words: readonly string[]): string {
  return ['telltale', ...words.map(quoteForShell)].join(' ');
}

/** An entry of a mapping, as `--field` takes it. */
export function formatFieldEntry(field: string, [metric, unit]: readonly [string, string | null]): string {
  return unit === null ? `${field}=${metric}` : `${field}=${metric}:${unit}`;
}
