import type { RecordedDataset } from '../detection/network-folder.ts';
import { buildSequence, type Part, type Sequence } from './build-sequence.ts';
import { loadShock } from './load-shock.ts';
import type { SequenceCase, ShockSource } from './sequence-case.ts';
import type { Shock } from './shock.ts';
import { simulateShock } from './simulate-shock.ts';

/** Reads or simulates each shock once, for all the sequences that have it. */
export class ShockLibrary {
  readonly #datasets: readonly RecordedDataset[];
  readonly #shocks = new Map<ShockSource, Shock>();

  constructor(datasets: readonly RecordedDataset[] = []) {
    this.#datasets = datasets;
  }

  missingRecordingsOf({ parts }: SequenceCase): string[] {
    return parts.flatMap(({ shock }) => (typeof shock === 'string' && this.#find(shock) === undefined ? shock : []));
  }

  async loadSequence({ parts, layout }: SequenceCase): Promise<Sequence> {
    const loaded: Part[] = [];
    for (const part of parts) {
      const shock = this.#shocks.get(part.shock) ?? (await this.#load(part.shock));
      this.#shocks.set(part.shock, shock);
      loaded.push({ ...part, shock });
    }
    return buildSequence(loaded, layout);
  }

  async #load(source: ShockSource): Promise<Shock> {
    if (typeof source !== 'string') return simulateShock(source);
    const found = this.#find(source);
    if (found === undefined) throw new Error(`there is no recording ${source}`);
    return await loadShock(found.quake, found.devices);
  }

  #find(recording: string) {
    return this.#datasets
      .flatMap(({ quakes, devices }) => quakes.map((quake) => ({ quake, devices })))
      .find(({ quake }) => quake.recording === recording);
  }
}
