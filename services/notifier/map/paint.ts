import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { initWasm, Resvg } from '@resvg/resvg-wasm';
import { loadFonts } from './fonts.ts';

let fonts: Promise<Uint8Array[]> | undefined;

/** The WebAssembly module can be initialized only once per thread. */
async function initialize(): Promise<Uint8Array[]> {
  const program = createRequire(import.meta.url).resolve('@resvg/resvg-wasm/index_bg.wasm');
  await initWasm(await readFile(program));
  return [...loadFonts()];
}

/** Rasterizes an SVG to PNG. Blocks its thread. */
export async function svgToPng(svg: string): Promise<Buffer> {
  const fontBuffers = await (fonts ??= initialize());
  const painting = new Resvg(svg, { font: { fontBuffers, defaultFontFamily: 'Inter' } });
  const image = painting.render();
  try {
    return Buffer.from(image.asPng());
  } finally {
    image.free();
    painting.free();
  }
}
