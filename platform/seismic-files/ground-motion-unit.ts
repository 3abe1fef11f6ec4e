/** Reads the names that station metadata gives to units of ground motion. */
export type GroundMotionQuantity = 'acceleration' | 'velocity';

interface GroundMotionUnit {
  readonly quantity: GroundMotionQuantity;
  readonly toSi: number;
}

const METRES: Readonly<Record<string, number>> = { m: 1, cm: 1e-2, mm: 1e-3, um: 1e-6, nm: 1e-9 };
const NAMED_ACCELERATIONS = new Map([
  ['g', 9.80665],
  ['gal', 0.01],
]);

export function parseGroundMotionUnit(name: string): GroundMotionUnit | undefined {
  const text = name
    .toLowerCase()
    .replace(/[\s()]/g, '')
    .replaceAll('sec', 's')
    .replace(/[µμ]/, 'u');
  const named = NAMED_ACCELERATIONS.get(text);
  if (named !== undefined) return { quantity: 'acceleration', toSi: named };
  const [, length = '', squared] = /^([cmun]?m)\/s(\*\*2|\^2|2|²|\/s)?$/.exec(text) ?? [];
  const toSi = METRES[length];
  if (toSi === undefined) return undefined;
  return { quantity: squared === undefined ? 'velocity' : 'acceleration', toSi };
}
