import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { initWasm, Resvg } from '@resvg/resvg-wasm';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { forgetOldest } from '../../../core/memory/forget-oldest.ts';
import { drawMap, type Vote } from './draw-map.ts';
import { loadFonts } from './fonts.ts';

const MAX_MAPS = 50;

let fonts: Promise<Uint8Array[]> | undefined;

/** The drawing program is a megabyte, and can be begun once in a process. */
async function openPainter(): Promise<Uint8Array[]> {
  const program = createRequire(import.meta.url).resolve('@resvg/resvg-wasm/index_bg.wasm');
  await initWasm(await readFile(program));
  return [...loadFonts()];
}

/** The picture of a drawing, PNG. */
export async function paint(svg: string): Promise<Buffer> {
  const fontBuffers = await (fonts ??= openPainter());
  const painting = new Resvg(svg, { font: { fontBuffers, defaultFontFamily: 'Inter' } });
  const image = painting.render();
  try {
    return Buffer.from(image.asPng());
  } finally {
    image.free();
    painting.free();
  }
}

/** Maps of earthquakes for emails: one for all recipients who see the same view of an alert. */
export class AlertMaps {
  readonly #maps = new Map<string, Promise<Buffer | undefined>>();

  /** @param votes the devices to draw; none on a public map */
  async find(wave: NonNullable<Alert['wave']>, votes: readonly Vote[]): Promise<Buffer | undefined> {
    const key = JSON.stringify([wave, votes]);
    const map = this.#maps.get(key) ?? paint(drawMap(wave, votes)).catch(() => undefined);
    forgetOldest(this.#maps, MAX_MAPS);
    this.#maps.set(key, map);
    return await map;
  }
}
