/** SeedLink 3 for the testbed's server, and a writer of miniSEED 3. */
import assert from 'node:assert/strict';
import { crc32c } from '../../platform/seismic-files/crc32c.ts';
import { parseRecordHeader } from '../../platform/seismic-files/record-header.ts';
import type { Dialect } from '../../testbed/seismic/seedlink-server.ts';
import { miniseedRecord } from './miniseed-folder.ts';

const SEQUENCES = 2 ** 24;
const TEXT_OFFSET = 128;
const PAGE_BYTES = 512 - TEXT_OFFSET;

/** For one server, because it remembers how often the sequence numbers have wrapped. */
export function seedLink3(): Dialect {
  let newest = 0;
  return {
    hello: 'SeedLink v3.1 (test) :: SLPROTO:3.1',
    translate: (command) => {
      const [verb = '', first = '', second = ''] = command.split(/ +/);
      const [, location = '*', code] = /^([\w?]{2})?([\w?]{3})(?:\.D)?$/.exec(first) ?? [];
      if (verb === 'STATION') return `STATION ${second}_${first}`;
      if (verb === 'SELECT')
        return code === undefined ? 'INVALID' : `SELECT ${[location, ...code.split('')].join('_')}`;
      if (verb !== 'DATA' || first === '') return verb === 'SLPROTO' ? 'INVALID' : command;
      if (!/^[\da-f]{1,6}$/i.test(first)) return 'INVALID';
      const sequence = parseInt(first, 16);
      return `DATA ${sequence + SEQUENCES * Math.round((newest - sequence) / SEQUENCES)}`;
    },
    packet: (record, sequence) => {
      newest = sequence;
      const hex = (sequence % SEQUENCES).toString(16).toUpperCase().padStart(6, '0');
      return Buffer.concat([Buffer.from(`SL${hex}`), record]);
    },
    info: (stations) => {
      const elements = [...stations].map(([id, streams]) => {
        const [network, name] = id.split('_');
        const inner = [...streams].map((stream) => {
          const [location, ...code] = stream.split('_');
          return `<stream location="${location}" seedname="${code.join('')}" type="D"/>`;
        });
        return `<station name="${name}" network="${network}">${inner.join('')}<stream location="" seedname="LOG" type="L"/></station>`;
      });
      return infoPages(`<?xml version="1.0"?><seedlink software="test">${elements.join('')}</seedlink>`);
    },
  };
}

/** As observed with version 3.3 of SeisComP's server. Its greeting names no capability, not even `BATCH`. */
export function seisComP(): Dialect {
  return {
    ...seedLink3(),
    hello: 'SeedLink v3.3 (2024.020)',
    overwritesReplies: true,
    hasBatch: true,
    remembersRefusal: true,
    numbersByStation: true,
  };
}

function infoPages(xml: string): Buffer {
  const pages: Buffer[] = [];
  for (let at = 0; at < xml.length; at += PAGE_BYTES) {
    const text = xml.slice(at, at + PAGE_BYTES);
    const header = miniseedRecord([], { id: 'XX.INFO..INF', rateHz: 0, encoding: 0, samples: text.length });
    const record = Buffer.concat([header], 512).fill(9, 54, 55).fill(1, 39, 40);
    record.write(text, TEXT_OFFSET);
    pages.push(Buffer.from(at + PAGE_BYTES < xml.length ? 'SLINFO *' : 'SLINFO  '), record);
  }
  return Buffer.concat(pages);
}

interface Version3Fields {
  readonly flags?: number;
  readonly extras?: string;
  readonly sourceId?: string;
  /** Negative for a period in seconds. */
  readonly rate?: number;
}

/** Rewrites a miniSEED 2 record as version 3. Its data must be Steim frames or little-endian. */
export function toMiniseed3(record: Buffer, fields: Version3Fields = {}): Buffer {
  const parsed = parseRecordHeader(record);
  assert.ok(parsed.ok);
  const { channel, startUs, rateHz, samples, encoding, dataOffset } = parsed.value;
  const fdsnId = `FDSN:${channel.replace(/(.)(.)(.)$/, '$1.$2.$3').replaceAll('.', '_')}`;
  const { flags = 0, extras = '', sourceId = fdsnId, rate = rateHz } = fields;
  const bytes = Buffer.concat([
    Buffer.from('MS\x03'.padEnd(40, '\0') + sourceId + extras),
    record.subarray(dataOffset),
  ]);
  const start = new Date(Math.floor(startUs / 1000));
  bytes[3] = flags;
  bytes.writeUInt32LE((startUs % 1e6) * 1000, 4);
  bytes.writeUInt16LE(start.getUTCFullYear(), 8);
  bytes.writeUInt16LE(1 + Math.floor((start.getTime() - Date.UTC(start.getUTCFullYear(), 0)) / 86_400_000), 10);
  bytes.set([start.getUTCHours(), start.getUTCMinutes(), start.getUTCSeconds(), encoding], 12);
  bytes.writeDoubleLE(rate, 16);
  bytes.writeUInt32LE(samples, 24);
  bytes[33] = sourceId.length;
  bytes.writeUInt16LE(extras.length, 34);
  bytes.writeUInt32LE(record.length - dataOffset, 36);
  bytes.writeUInt32LE(crc32c(bytes), 28);
  return bytes;
}
