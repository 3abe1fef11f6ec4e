import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { parseRecordHeader, recordEndUs } from '../../platform/seismic-files/record-header.ts';

export interface ServedChannel {
  /** `NET.STA.LOC.CHA` */
  readonly id: string;
  readonly lat: number;
  readonly lon: number;
  readonly rateHz: number;
  /** Counts per unit. */
  readonly sensitivity: number;
  /** `M/S**2` unless given. */
  readonly unit?: string;
  /** `COUNTS` unless given. The text format does not have it. */
  readonly outputUnit?: string;
  readonly start?: string;
  readonly end?: string;
}

export interface ServedEarthquake {
  readonly id: string;
  /** ISO 8601 without a zone. */
  readonly time: string;
  readonly lat: number;
  readonly lon: number;
  readonly depthKm: number;
  readonly magnitude: number;
  readonly place: string;
}

const OPENED = '2000-01-01T00:00:00';
const utcMs = (text: string): number => Date.parse(text.includes('T') ? `${text.replace(/Z$/, '')}Z` : text);

/** A data centre's station, event and dataselect services, on loopback. Change its fields at any time. */
export class FdsnServer implements AsyncDisposable {
  channels: readonly ServedChannel[] = [];
  earthquakes: readonly ServedEarthquake[] = [];
  /** miniSEED records, which dataselect filters by their headers. */
  records: readonly Buffer[] = [];
  /** As in StationXML that ObsPy writes, only `level=response` has the sensitivity. */
  omitsChannelSensitivity = false;
  /** Returns true if it has answered the request, as a faulty server would. */
  intercept: (url: URL, response: ServerResponse) => boolean = () => false;
  readonly requests: URL[] = [];
  readonly #server = createServer((request, response) => {
    const url = new URL(request.url ?? '/', this.url);
    this.requests.push(url);
    if (this.intercept(url, response)) return;
    const body = this.#answer(url);
    response.writeHead(body === undefined ? 404 : body.length === 0 ? 204 : 200).end(body);
  });

  async start(): Promise<this> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return this;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  #answer({ pathname, searchParams }: URL): string | Buffer | undefined {
    const query = new Query(searchParams);
    if (pathname === '/fdsnws/station/1/query') {
      const channels = this.channels.filter(
        (channel) =>
          query.names(channel.id) &&
          query.covers(channel) &&
          query.overlaps(utcMs(channel.start ?? OPENED), channel.end === undefined ? Infinity : utcMs(channel.end)),
      );
      if (channels.length === 0) return '';
      if (searchParams.get('format') === 'text') return channelText(channels);
      return stationXml(channels, !this.omitsChannelSensitivity || searchParams.get('level') === 'response');
    }
    if (pathname === '/fdsnws/event/1/query') {
      const earthquakes = this.earthquakes.filter(
        (each) =>
          query.covers(each) &&
          query.overlaps(utcMs(each.time), utcMs(each.time)) &&
          query.within('magnitude', each.magnitude),
      );
      return earthquakes.length === 0 ? '' : eventText(earthquakes);
    }
    if (pathname !== '/fdsnws/dataselect/1/query') return undefined;
    return Buffer.concat(
      this.records.filter((record) => {
        const header = parseRecordHeader(record);
        if (!header.ok) throw new Error(`a served record ${header.error}`);
        const { channel, startUs } = header.value;
        return query.names(channel) && query.overlaps(startUs / 1000, recordEndUs(header.value) / 1000);
      }),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

class Query {
  readonly #parameters: URLSearchParams;

  constructor(parameters: URLSearchParams) {
    this.#parameters = parameters;
  }

  names(id: string): boolean {
    const codes = id.split('.');
    return ['network', 'station', 'location', 'channel'].every((name, index) => {
      const patterns = this.#parameters.get(name) ?? this.#parameters.get(name.slice(0, 3)) ?? '*';
      const any = patterns.replaceAll('--', '').replaceAll('?', '.').replaceAll('*', '.*').replaceAll(',', '|');
      return new RegExp(`^(${any})$`).test(codes[index] ?? '');
    });
  }

  within(name: string, value: number): boolean {
    const bound = (side: string, open: number): number => Number(this.#parameters.get(side + name) ?? open);
    return value >= bound('min', -Infinity) && value <= bound('max', Infinity);
  }

  covers({ lat, lon }: { readonly lat: number; readonly lon: number }): boolean {
    return this.within('latitude', lat) && this.within('longitude', lon);
  }

  overlaps(fromMs: number, toMs: number): boolean {
    const [start, end] = [this.#parameters.get('starttime'), this.#parameters.get('endtime')];
    return (start === null || toMs >= utcMs(start)) && (end === null || fromMs <= utcMs(end));
  }
}

const dipOf = (id: string): number => (id.endsWith('Z') ? -90 : 0);

function channelText(channels: readonly ServedChannel[]): string {
  const header =
    '#Network | Station | Location | Channel | Latitude | Longitude | Elevation | Depth | Azimuth | Dip | SensorDescription | Scale | ScaleFreq | ScaleUnits | SampleRate | StartTime | EndTime';
  const lines = channels.map(({ id, lat, lon, sensitivity, unit = 'M/S**2', rateHz, start = OPENED, end = '' }) =>
    [...id.split('.'), lat, lon, 0, 0, 0, dipOf(id), 'Sensor', sensitivity, 1, unit, rateHz, start, end].join('|'),
  );
  return [header, ...lines, ''].join('\n');
}

function responseXml({ sensitivity, unit = 'M/S**2', outputUnit = 'COUNTS' }: ServedChannel): string {
  return `<Response><InstrumentSensitivity><Value>${sensitivity}</Value><Frequency>1</Frequency><InputUnits><Name>${unit}</Name></InputUnits>
<OutputUnits><Name>${outputUnit}</Name></OutputUnits></InstrumentSensitivity></Response>`;
}

function stationXml(channels: readonly ServedChannel[], hasResponses: boolean): string {
  const networks = channels.map((served) => {
    const { id, lat, lon, rateHz, start = OPENED, end } = served;
    const [network, station, location, channel] = id.split('.');
    const position = `<Latitude>${lat}</Latitude><Longitude>${lon}</Longitude><Elevation>0</Elevation>`;
    const epoch = `startDate="${start}"${end === undefined ? '' : ` endDate="${end}"`}`;
    return `<Network code="${network}"><Station code="${station}">${position}<Site><Name>${station}</Name></Site>
<Channel code="${channel}" locationCode="${location}" ${epoch}>${position}<Depth>0</Depth><Dip>${dipOf(id)}</Dip><SampleRate>${rateHz}</SampleRate>
${hasResponses ? responseXml(served) : ''}</Channel></Station></Network>`;
  });
  return `<?xml version="1.0" encoding="UTF-8"?>
<FDSNStationXML xmlns="http://www.fdsn.org/xml/station/1" schemaVersion="1.1"><Source>Test</Source><Created>${OPENED}</Created>
${networks.join('\n')}</FDSNStationXML>`;
}

function eventText(earthquakes: readonly ServedEarthquake[]): string {
  const header =
    '#EventID|Time|Latitude|Longitude|Depth/km|Author|Catalog|Contributor|ContributorID|MagType|Magnitude|MagAuthor|EventLocationName';
  const lines = earthquakes.map(({ id, time, lat, lon, depthKm, magnitude, place }) =>
    [id, time, lat, lon, depthKm, 'xx', 'xx', 'xx', id, 'mw', magnitude, 'xx', place].join('|'),
  );
  return [header, ...lines, ''].join('\n');
}
