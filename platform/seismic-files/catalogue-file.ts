/** Reads a catalogue of earthquakes in FDSN text or QuakeML. */
import { statSync } from 'node:fs';
import type { Element } from '@xmldom/xmldom';
import { collectEarthquakes, readEventText, type EventFields } from '../../core/seismic-formats/read-event-text.ts';
import { createTextDecoder } from '../../core/text/decode-text.ts';
import { readFileBytes } from '../files/read-text-file.ts';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { attribute, children, parseRoot, textAt } from './xml.ts';

const MAX_FILE_MB = 20;

export function readCatalogueFile(file: string) {
  if ((statSync(file, { throwIfNoEntry: false })?.size ?? 0) > MAX_FILE_MB * 1e6)
    throw new CommandFailure(`${file} is larger than ${MAX_FILE_MB} MB. Request a shorter period, or format=text`);
  const bytes = readFileBytes(file);
  const text = new TextDecoder(createTextDecoder(bytes).encoding).decode(bytes);
  const fail = (problem: string): never => {
    throw new CommandFailure(`${file} ${problem}. Give QuakeML, or what an FDSN event service returns for format=text`);
  };
  if (!text.trimStart().startsWith('<')) {
    const read = readEventText(text);
    return read.ok ? read.value : fail(read.error);
  }
  // The root has a namespace of its own.
  const lists = [...(parseRoot(bytes, file)?.children ?? [])].filter(
    ({ localName }) => localName === 'eventParameters',
  );
  if (lists.length === 0) fail('is XML, but not QuakeML');
  return collectEarthquakes(lists.flatMap((list) => children(list, 'event').map(toFields)));
}

function toFields(event: Element): EventFields {
  const preferred = (name: string, reference: string): Element | undefined => {
    const all = children(event, name);
    return all.find((each) => attribute(each, 'publicID') === textAt(event, [reference])) ?? all[0];
  };
  const origin = preferred('origin', 'preferredOriginID');
  const value = (name: string): string => textAt(origin, [name, 'value']);
  const type = textAt(event, ['type']);
  const isSuspected = textAt(event, ['typeCertainty']) === 'suspected';
  return {
    line: event.lineNumber ?? 0,
    id: attribute(event, 'publicID'),
    type: isSuspected ? `suspected ${type}` : type,
    time: value('time'),
    lat: value('latitude'),
    lon: value('longitude'),
    depth: value('depth'),
    metresPerDepthUnit: 1,
    magnitude: textAt(preferred('magnitude', 'preferredMagnitudeID'), ['mag', 'value']),
    region: textAt(event, ['description', 'text']),
  };
}
