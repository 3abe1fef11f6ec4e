import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { initWasm, Resvg } from '@resvg/resvg-wasm';
import type { Pool } from 'pg';
import { PLATFORM, type Actor } from '../../../control/actor.ts';
import { findVotes } from '../../../control/alerts/find-votes.ts';
import { isFullAlert, type RecipientAlert } from '../messages/recipient-alert.ts';
import { drawMap } from './draw-map.ts';
import { loadFonts } from './fonts.ts';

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

/** Maps of earthquakes for mails: one for all who see the same of an alert. */
export class AlertMaps {
  readonly #database: Pool;
  readonly #maps = new WeakMap<RecipientAlert, Map<string, Promise<Buffer>>>();

  constructor(database: Pool) {
    this.#database = database;
  }

  /** Undefined for an alert without a wave. @param zones whose devices are drawn; a public alert's map has none */
  async find(alert: RecipientAlert, zones: Actor['zones']): Promise<Buffer | undefined> {
    const { wave, id } = alert;
    if (wave === null) return undefined;
    const maps = this.#maps.get(alert) ?? new Map<string, Promise<Buffer>>();
    this.#maps.set(alert, maps);
    const key = JSON.stringify(zones);
    const draw = async (): Promise<Buffer> => {
      const votes = isFullAlert(alert) ? await findVotes(this.#database, { ...PLATFORM, zones }, id) : [];
      return await paint(drawMap(wave, votes));
    };
    const map = maps.get(key) ?? draw();
    maps.set(key, map);
    return await map;
  }
}
