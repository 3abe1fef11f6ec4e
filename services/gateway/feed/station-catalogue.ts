/** The channel descriptions of the gateway's station services, cached so that a restart needs none of them. */
import { z } from 'zod';
import { distanceM } from '../../../core/geo/position.ts';
import { currentServiceUrl } from '../../../core/seismic-formats/moved-services.ts';
import { FdsnClient } from '../../../platform/fdsn/fdsn-client.ts';
import { boxesAround, GROUND_MOTION_CHANNELS, stationsOfEpochs } from '../../../platform/fdsn/find-stations.ts';
import { parseStationText } from '../../../platform/seismic-files/station-text.ts';
import { parseStationXml, type ChannelEpoch } from '../../../platform/seismic-files/station-xml.ts';
import { StateFile } from '../data-directory.ts';
import type { GatewaySettings } from '../settings.ts';

/** Size limit for one service's responses together: about 30 channels for each of `MAX_STATIONS`. */
const MAX_TEXT_BYTES = 2e6;
/** For a service that ignores `format=text`. Parsing blocks the gateway, and takes some tens of times this in memory. */
const MAX_XML_BYTES = 500e3;
const XML_START = /^\s*<(?:\?xml|[\w.:-]*FDSNStationXML)/;
/** Half of what a gateway can list. */
const MAX_STATIONS = 500;
const NARROW = 'Choose fewer stations with --near or --stations';

const number = z.number();
const optional = number.optional().transform((value) => value);
const epochSchema = z.object({
  file: z.string(),
  channel: z.string(),
  startUs: number,
  endUs: number,
  position: z.object({ lat: number, lon: number }),
  depthM: number,
  dip: optional,
  rateHz: optional,
  sensitivity: optional,
  inputUnit: z.string(),
  outputUnit: z.string().optional(),
  stages: z.object({ sensitivity: number, inputUnit: z.string(), outputUnit: z.string().optional() }).optional(),
  isTest: z.boolean(),
});

export class StationCatalogue {
  readonly #settings: GatewaySettings;
  readonly #file: StateFile<ChannelEpoch[]>;
  epochs: readonly ChannelEpoch[] = [];
  /** By service: what was skipped in its latest answer. */
  readonly problems = new Map<string, string>();

  constructor(directory: string, settings: GatewaySettings) {
    this.#settings = settings;
    this.#file = new StateFile(directory, 'stations.json', z.array(epochSchema));
  }

  async load(): Promise<void> {
    const saved = (await this.#file.read(() => undefined)) ?? [];
    this.epochs = saved
      .map((epoch) => ({ ...epoch, file: currentServiceUrl(epoch.file) }))
      .filter(({ file }) => this.#settings.fdsn?.includes(file));
  }

  /** @throws with a message for the operator; the previous descriptions then stay */
  async refresh(url: string, nowUs: number, signal: AbortSignal): Promise<void> {
    const { near } = this.#settings;
    const { epochs: found, problem } = await this.#download(url, nowUs, signal);
    const own = found
      .filter(({ position, isTest }) => !isTest && (near === undefined || distanceM(near, position) <= near.km * 1000))
      // JSON has no infinity.
      .map((epoch) => ({ ...epoch, startUs: Math.max(epoch.startUs, -9e15), endUs: Math.min(epoch.endUs, 9e15) }));
    if (own.length === 0) throw new Error(`${url} lists no such stations. Check --near and --stations`);
    if (own.every(({ sensitivity }) => sensitivity === undefined)) {
      throw new Error(`${url} lists no sensitivity for any of these stations. Ask its operator, or change --fdsn`);
    }
    const epochs = [...this.epochs.filter(({ file }) => file !== url), ...own];
    const { length } = stationsOfEpochs(epochs, nowUs);
    if (length > MAX_STATIONS) throw new Error(`${length} stations match, and the limit is ${MAX_STATIONS}. ${NARROW}`);
    this.epochs = epochs.sort((a, b) => a.file.localeCompare(b.file));
    if (problem === undefined) this.problems.delete(url);
    else this.problems.set(url, `The answer of ${url} ${problem}.`);
    await this.#file.write(epochs);
  }

  async #download(url: string, nowUs: number, signal: AbortSignal) {
    const { stations = ['*.*'], near } = this.#settings;
    await using client = new FdsnClient(url);
    const starttime = new Date(nowUs / 1000).toISOString().slice(0, 10);
    const common = { starttime, level: 'channel', format: 'text', channel: GROUND_MOTION_CHANNELS };
    const codes = stations.map((pattern) => pattern.split('.'));
    let epochs: readonly ChannelEpoch[] = [];
    let problem: string | undefined;
    let maxBytes = MAX_TEXT_BYTES;
    for (const box of near === undefined ? [{}] : boxesAround(near, near.km)) {
      for (const network of new Set(codes.map(([code = '']) => code))) {
        const station = codes.flatMap(([own, code]) => (own === network ? code : [])).join(',');
        const query = { ...box, network, station, ...common };
        const reply = await client.query('station', query, { maxBytes, signal, pausesMs: [] });
        if (!reply.ok) throw new Error(reply.error.replace(': ask for less', `. ${NARROW}`));
        maxBytes -= reply.value.length;
        const answer = await parseAnswer(reply.value, url);
        epochs = epochs.concat(answer.epochs);
        problem ??= answer.problem;
      }
    }
    return { epochs, problem };
  }
}

async function parseAnswer(bytes: Buffer, url: string) {
  if (XML_START.test(bytes.toString('utf8', 0, 200))) {
    if (bytes.length > MAX_XML_BYTES)
      throw new Error(`${url} ignores format=text, and its XML is too large. ${NARROW}`);
    return { epochs: parseStationXml(bytes, url), problem: undefined };
  }
  const read = await parseStationText(bytes, url);
  if (!read.ok) throw new Error(`the answer of ${url} ${read.error}`);
  return read.value;
}
