/** Writes small miniSEED and StationXML files, including forms that Telltale's own export never produces. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

export const RECORD_START_US = Date.UTC(2020, 1, 1) * 1000;
/** The default sensitivity. A power of two, so that scaled samples are exact. */
export const COUNTS_PER_UNIT = 2 ** 25;

interface RecordFields {
  /** `NET.STA.LOC.CHA` */
  readonly id?: string;
  /** Whole seconds after `RECORD_START_US`. */
  readonly second?: number;
  readonly rateHz?: number;
  readonly encoding?: number;
  readonly little?: boolean;
  readonly samples?: number;
}

/** A record of 256 bytes. Its data is `words`, as 32-bit integers, or floats with encoding 4. */
export function miniseedRecord(words: readonly number[], fields: RecordFields = {}): Buffer {
  const { id = 'XX.A..HNZ', second = 0, rateHz = 10, encoding = 3, little = false, samples = words.length } = fields;
  const [network = '', station = '', location = '', channel = ''] = id.split('.');
  const bytes = Buffer.alloc(256);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  bytes.write(`000001D ${station.padEnd(5)}${location.padEnd(2)}${channel}${network}`);
  const shorts = { 20: 2020, 22: 32, 30: samples, 32: rateHz, 34: 1, 44: 128, 46: 48, 48: 1000 };
  for (const [offset, value] of Object.entries(shorts)) view.setUint16(Number(offset), value, little);
  bytes[26] = second;
  bytes.set([encoding, Number(!little), 8], 52);
  for (const [index, word] of words.entries()) {
    view[encoding === 4 ? 'setFloat32' : 'setInt32'](128 + 4 * index, word, little);
  }
  return bytes;
}

interface ChannelFields {
  readonly code?: string;
  readonly sensitivity?: number;
  readonly unit?: string;
  readonly outputUnit?: string;
  /** The gain and output unit of each stage. */
  readonly stages?: readonly (readonly [number, string])[];
  readonly rateHz?: number;
  readonly dip?: number;
  readonly dates?: string;
}

/** The inventory of the station XX.A. */
export function stationXml(...channels: readonly ChannelFields[]): string {
  const position = '<Latitude>10</Latitude><Longitude>20</Longitude>';
  const optional = (name: string, content: string | number | undefined): string =>
    content === undefined ? '' : `<${name}>${content}</${name}>`;
  const output = (unit: string | undefined): string => optional('OutputUnits', unit && `<Name>${unit}</Name>`);
  const stage = ([gain, unit]: readonly [number, string]): string =>
    `<Stage><PolesZeros>${output(unit)}</PolesZeros><StageGain><Value>${gain}</Value></StageGain></Stage>`;
  const elements = channels.map(
    ({
      code = 'HNZ',
      sensitivity = COUNTS_PER_UNIT,
      unit = 'M/S**2',
      outputUnit,
      stages = [],
      rateHz,
      dip,
      dates = '',
    }) => `
    <Channel code="${code}" locationCode="" ${dates}>${position}${optional('Dip', dip)}${optional('SampleRate', rateHz)}
      <Response><InstrumentSensitivity>
        <Value>${sensitivity}</Value><InputUnits><Name>${unit}</Name></InputUnits>${output(outputUnit)}
      </InstrumentSensitivity>${stages.map(stage).join('')}</Response>
    </Channel>`,
  );
  return `<FDSNStationXML xmlns="http://www.fdsn.org/xml/station/1">
  <Network code="XX"><Station code="A">${position}${elements.join('')}</Station></Network>
</FDSNStationXML>`;
}

export type FolderContent = Readonly<Record<string, string | Buffer | readonly Buffer[]>>;

export function temporaryFolderWith(files: FolderContent): Disposable & { readonly path: string } {
  const path = mkdtempSync(join(tmpdir(), 'telltale-miniseed-'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), typeof content === 'string' ? content : Buffer.concat([content].flat()));
  }
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true }) };
}
