import type { MapRequest } from './alert-maps.ts';
import { drawMap } from './draw-map.ts';
import { paint } from './paint.ts';

export default async function render({ wave, votes }: MapRequest): Promise<Uint8Array> {
  return await paint(drawMap(wave, votes));
}
