/** Reads channel epochs from FDSN StationXML 1.x. */
import { statSync } from 'node:fs';
import type { Element } from '@xmldom/xmldom';
import type { Position } from '../../core/geo/position.ts';
import { parseFdsnTime } from '../../core/seismic-formats/fdsn-time.ts';
import { isPlaceholderPosition } from '../../core/seismic-formats/placeholder-position.ts';
import { parseDecimal } from '../../core/seismic-formats/read-text-table.ts';
import { readFileBytes } from '../files/read-text-file.ts';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { attribute, children, parseRoot, textAt } from './xml.ts';

export interface ChannelEpoch {
  readonly file: string;
  /** `NET.STA.LOC.CHA` */
  readonly channel: string;
  readonly startUs: number;
  readonly endUs: number;
  readonly position: Position;
  /** The position of the enclosing station, if the source gives one. */
  readonly stationPosition?: Position | undefined;
  readonly depthM: number;
  /** Degrees below the horizontal: -90 is up. */
  readonly dip: number | undefined;
  readonly rateHz: number | undefined;
  /** Counts per input unit. Undefined if the response is missing. */
  readonly sensitivity: number | undefined;
  readonly inputUnit: string;
  /** The output unit of the sensitivity, if the source gives it. */
  readonly outputUnit?: string | undefined;
  /** The product of the stages' gains, if each stage has one. */
  readonly stages?: StageProduct | undefined;
  /** Telltale exported it: one gain holds at every rate, and a short-lived rate gets no epoch. */
  readonly allowsOtherRates?: boolean | undefined;
  /** Telltale exported it as a demo, test or exercise device. */
  readonly isTest: boolean;
}

interface StageProduct {
  readonly sensitivity: number;
  /** Of the first stage. */
  readonly inputUnit: string;
  /** Of the last stage. */
  readonly outputUnit?: string | undefined;
}

export const TEST_MARK = '[TEST]';
/** The document tree takes some tens of times the file's size in memory. */
const MAX_FILE_MB = 20;

export function readStationXml(file: string): readonly ChannelEpoch[] {
  if (statSync(file).size > MAX_FILE_MB * 1e6) {
    throw new CommandFailure(
      `${file} is larger than ${MAX_FILE_MB} MB. Request StationXML with level=channel, or one file per station`,
    );
  }
  return parseStationXml(readFileBytes(file), file);
}

/** @param file the path or host that errors name */
export function parseStationXml(bytes: Uint8Array, file: string): readonly ChannelEpoch[] {
  const root = parseRoot(bytes, file);
  const epochs = children(root, 'Network').flatMap((network) =>
    children(network, 'Station').flatMap((station) =>
      children(station, 'Channel').map((channel) => toEpoch(file, network, station, channel)),
    ),
  );
  const isOwnExport = textAt(root, ['Source']) === 'Telltale';
  return isOwnExport ? epochs.map((epoch) => ({ ...epoch, allowsOtherRates: true })) : epochs;
}

function toEpoch(file: string, network: Element, station: Element, element: Element): ChannelEpoch {
  const location = attribute(element, 'locationCode').replace(/^--$/, '');
  const channel = [attribute(network, 'code'), attribute(station, 'code'), location, attribute(element, 'code')].join(
    '.',
  );
  const fail = (problem: string): never => {
    throw new CommandFailure(`${file}: channel ${channel} ${problem}`);
  };
  const number = (parent: Element | undefined, ...path: string[]): number | undefined => {
    const text = textAt(parent, path);
    if (text === '' || text === 'NaN') return undefined;
    return (
      parseDecimal(text) ?? fail(`has the ${path.join('/')} "${text}". Write it as a decimal number, such as 12.5`)
    );
  };
  const degrees = (name: string, limit: number): number => {
    const value = number(element, name) ?? number(station, name) ?? NaN;
    return Math.abs(value) <= limit ? value : fail(`has no valid ${name}. Give one from -${limit} to ${limit}`);
  };
  const timeUs = (name: string): number | undefined => {
    const text = attribute(element, name);
    if (text === '') return undefined;
    const ms = parseFdsnTime(text.replace(' ', 'T'));
    return ms === undefined ? fail(`has the ${name} "${text}". Write it as 2026-11-22T10:00:00Z`) : ms * 1000;
  };

  const [response] = children(element, 'Response');
  const [overall] = children(response, 'InstrumentSensitivity');
  const stages = children(response, 'Stage');
  const stageInputUnit = unitOf(children(stages[0]), 'InputUnits');
  const stageOutputUnit = unitOf(children(stages.at(-1)), 'OutputUnits');
  const inputUnit = unitOf([overall], 'InputUnits') ?? stageInputUnit ?? '';
  const gains = stages.map((stage) => number(stage, 'StageGain', 'Value') ?? 0);
  const product = gains.length === 0 ? 0 : gains.reduce((total, gain) => total * gain);
  const overallValue = number(overall, 'Value');
  const sensitivity = overallValue ?? product;
  return {
    file,
    channel,
    startUs: timeUs('startDate') ?? -Infinity,
    endUs: timeUs('endDate') ?? Infinity,
    position: { lat: degrees('Latitude', 90), lon: degrees('Longitude', 180) },
    stationPosition: positionOfStation(station),
    depthM: number(element, 'Depth') ?? 0,
    dip: number(element, 'Dip'),
    rateHz: number(element, 'SampleRate') || undefined,
    sensitivity: sensitivity === 0 ? undefined : sensitivity,
    inputUnit,
    outputUnit: overallValue === undefined ? stageOutputUnit : unitOf([overall], 'OutputUnits'),
    stages:
      product === 0 || !Number.isFinite(product)
        ? undefined
        : { sensitivity: product, inputUnit: stageInputUnit ?? inputUnit, outputUnit: stageOutputUnit },
    isTest: textAt(station, ['Site', 'Name']).startsWith(TEST_MARK),
  };
}

function positionOfStation(station: Element): Position | undefined {
  const lat = parseDecimal(textAt(station, ['Latitude']));
  const lon = parseDecimal(textAt(station, ['Longitude']));
  if (lat === undefined || lon === undefined || isPlaceholderPosition({ lat, lon })) return undefined;
  return { lat, lon };
}

function unitOf(parents: readonly (Element | undefined)[], side: 'InputUnits' | 'OutputUnits'): string | undefined {
  return parents.map((parent) => textAt(parent, [side, 'Name'])).find((unit) => unit !== '');
}
