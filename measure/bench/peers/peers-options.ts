export const SIDE_NAMES = [
  'telltale',
  'linger',
  'embedded',
  'small-embedded',
  'release',
  'release-embedded',
  'node-red',
  'node-red-batched',
  'node-red-verifying',
  'victoria-metrics',
  'bare',
] as const;
export type SideName = (typeof SIDE_NAMES)[number];

export const LOAD_NAMES = [
  'idle',
  'readings',
  'waveforms',
  'readings-burst',
  'waveforms-burst',
  'one-reading-burst',
  'readings-calm',
  'storage',
] as const;
export type LoadName = (typeof LOAD_NAMES)[number];
