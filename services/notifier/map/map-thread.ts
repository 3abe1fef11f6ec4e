import type { MapRequest } from './map-request.ts';
import { drawMap } from './draw-map.ts';
import { rasterise } from './paint.ts';

export default async function render(request: MapRequest): Promise<Uint8Array> {
  return await rasterise(drawMap(request));
}
