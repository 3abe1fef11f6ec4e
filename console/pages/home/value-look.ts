import type { TileMetric } from '../../../contracts/api/overview.ts';
import type { IconName } from '../../components/icon.tsx';

type Named = Pick<TileMetric, 'name' | 'label' | 'unit' | 'counter'>;

interface Kind {
  readonly icon: IconName;
  /** Matches the metric's name. */
  readonly pattern: RegExp;
  readonly units?: readonly string[];
  /** The names that the icon and the value stand for without further words. */
  readonly plain?: readonly string[];
}

/** The first match wins, so `battery_voltage` is a battery and `soil_moisture` is no humidity. */
const KINDS: readonly Kind[] = [
  { icon: 'battery', pattern: /^batt/i, plain: ['battery'] },
  { icon: 'temperature', pattern: /temp|dew/i, units: ['Cel', 'K', 'degF'], plain: ['temperature', 'temp'] },
  { icon: 'leaf', pattern: /soil/i },
  { icon: 'humidity', pattern: /humid|moist/i, units: ['%RH'], plain: ['humidity'] },
  { icon: 'door', pattern: /door|window|contact/i, plain: ['door'] },
  { icon: 'water', pattern: /leak|flow|rain/i, plain: ['leak', 'water_leak'] },
  { icon: 'air', pattern: /^co2?(?:_|$)|voc|^pm\d|smoke|wind/i },
  { icon: 'sun', pattern: /light|lux|illumin/i, units: ['lx'] },
  { icon: 'tank', pattern: /level/i },
  { icon: 'bolt', pattern: /power|energy|volt|current/i, units: ['W', 'V', 'A', 'J'], plain: ['power'] },
  { icon: 'device', pattern: /rssi|snr|linkquality/i },
];

const kindOf = ({ name, unit }: Named): Kind | undefined =>
  KINDS.find(({ pattern }) => pattern.test(name)) ?? KINDS.find(({ units }) => units?.includes(unit ?? ''));

function iconOf(metric: Named & Pick<TileMetric, 'value'>): IconName {
  if (metric.counter) return 'clock';
  const fallback = typeof metric.value === 'boolean' ? 'power' : 'gauge';
  return typeof metric.value === 'string' ? 'text' : (kindOf(metric)?.icon ?? fallback);
}

export interface ValueLook {
  readonly icon: IconName;
  /** The icon could mean something else as well. */
  readonly showsName: boolean;
}

/** @param row all values that are shown beside it, and itself */
export function lookOf<Value extends Named & Pick<TileMetric, 'value'>>(
  metric: Value,
  row: readonly Value[],
): ValueLook {
  const icon = iconOf(metric);
  const isPlain = icon !== 'text' && kindOf(metric)?.plain?.includes(metric.name.toLowerCase()) === true;
  const isShared = row.some((other) => other !== metric && iconOf(other) === icon);
  return { icon, showsName: !(isPlain || metric.counter) || isShared || metric.label !== undefined };
}
