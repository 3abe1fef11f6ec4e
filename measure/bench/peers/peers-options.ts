export const SIDE_NAMES = [
  'telltale',
  'embedded',
  'small-embedded',
  'release',
  'release-embedded',
  'node-red',
  'node-red-batched',
  'victoria-metrics',
] as const;
export type SideName = (typeof SIDE_NAMES)[number];

export const LOAD_NAMES = ['idle', 'readings', 'waveforms', 'readings-burst', 'waveforms-burst', 'storage'] as const;
export type LoadName = (typeof LOAD_NAMES)[number];
