import type { MapRenderRequest } from './map-request.ts';
import { drawMapSvg } from './draw-map.ts';
import { svgToPng } from './paint.ts';

export default async function render(request: MapRenderRequest): Promise<Uint8Array> {
  return await svgToPng(drawMapSvg(request));
}
