import type { QuakeSource } from '../ground-motion/quake.ts';

/** The demo's earthquakes: just offshore from its stations, and large enough to be felt in the inland cities. */
export const DEMO_QUAKES: readonly QuakeSource[] = [
  { lat: 16.62, lon: -99.3, depthKm: 14, magnitude: 7.1 },
  { lat: 16.97, lon: -100.38, depthKm: 18, magnitude: 5.6 },
  { lat: 16.52, lon: -99.05, depthKm: 15, magnitude: 6.7 },
  { lat: 17.07, lon: -100.7, depthKm: 20, magnitude: 7 },
  { lat: 16.78, lon: -99.95, depthKm: 14, magnitude: 6.2 },
];
