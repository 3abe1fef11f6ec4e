/** Writes QuakeML 1.2. */
import { METRES_PER_DEGREE } from '../geo/position.ts';
import {
  CATALOG_NAME,
  EVENT_ID_PREFIX,
  eventTypeOf,
  formatMicroseconds,
  MAGNITUDE_TYPE,
  type CatalogEvent,
  type CatalogOrigin,
  type CatalogPick,
} from './catalog-event.ts';
import { element, startTag, XML_DECLARATION, type XmlContent } from './xml.ts';

export const QUAKEML_START = [
  XML_DECLARATION,
  startTag('q:quakeml', {
    xmlns: 'http://quakeml.org/xmlns/bed/1.2',
    'xmlns:q': 'http://quakeml.org/xmlns/quakeml/1.2',
  }),
  `${startTag('eventParameters', { publicID: 'smi:telltale/catalog' })}\n`,
].join('');
export const QUAKEML_END = '</eventParameters></q:quakeml>\n';

/** Alerts store no scatter of station magnitudes. This is the mean error that the detection benchmark tolerates. */
const NOMINAL_MAGNITUDE_UNCERTAINTY = 0.5;

const DEPTHS = {
  estimated: ['from location', 'The depth is a weighted mean of a few trial depths.'],
  fixed: ['operator assigned', 'The depth is assumed.'],
  unresolved: ['other', 'The depth is assumed: the arrivals do not resolve it, so it is a mean of trial depths.'],
} as const;

const comment = (text: string): XmlContent => element('comment', element('text', text));
const quantity = (name: string, value: string | number): XmlContent => element(name, element('value', value));
const optional = (name: string, value: string | number | undefined): XmlContent =>
  value !== undefined && element(name, value);

/** Each version of an alert has its own origin and magnitude, so that an importer does not take it for a duplicate. */
const solutionId = (kind: 'origin' | 'magnitude', { id, version }: CatalogEvent): string =>
  `smi:telltale/${kind}/${id}/${version}`;
const pickId = ({ id }: CatalogEvent, { network, station }: CatalogPick): string =>
  `smi:telltale/pick/${id}/${network}.${station}`;

/** Returns the `event` element, which belongs between `QUAKEML_START` and `QUAKEML_END`. */
export function writeQuakeMlEvent(event: CatalogEvent): string {
  const { id, status, place, origin, magnitude, picks } = event;
  const description = (type: string, text: string) =>
    element('description', [element('text', text), element('type', type)]);
  const content = [
    status !== 'Actual' && description('earthquake name', `${status.toUpperCase()}: not a real earthquake`),
    place !== undefined && description('nearest cities', place),
    notesOf(event).map(comment),
    element('type', eventTypeOf(event)),
    creationInfo(event),
    origin && [element('preferredOriginID', solutionId('origin', event)), originElement(event, origin)],
    magnitude !== undefined && [
      element('preferredMagnitudeID', solutionId('magnitude', event)),
      magnitudeElement(event, magnitude),
    ],
    picks.map((pick) => pickElement(event, pick)),
  ];
  return `${element('event', content, { publicID: `${EVENT_ID_PREFIX}${id}` }).markup}\n`;
}

function notesOf({ status, isCancelled, origin, magnitude, timeUs, picks, stationCount = 0 }: CatalogEvent): string[] {
  const notes = [
    status !== 'Actual' && `This alert has the status ${status}. Do not add it to a catalogue.`,
    isCancelled && 'The alert was cancelled.',
    origin === undefined && `Not located. The first station triggered at ${formatMicroseconds(timeUs)}Z.`,
    magnitude === undefined && 'No magnitude was estimated.',
    picks.length > 0 &&
      picks.length < stationCount &&
      `Picks are listed for ${picks.length} of ${stationCount} stations.`,
  ];
  return notes.filter((note) => note !== false);
}

function creationInfo({ updatedUs, version }: CatalogEvent): XmlContent {
  return element('creationInfo', [
    element('agencyID', CATALOG_NAME),
    element('creationTime', `${formatMicroseconds(updatedUs)}Z`),
    element('version', version),
  ]);
}

function evaluation(event: CatalogEvent): XmlContent {
  const status = eventTypeOf(event) === 'earthquake' ? 'preliminary' : 'rejected';
  return [element('evaluationMode', 'automatic'), element('evaluationStatus', status), creationInfo(event)];
}

function originElement(
  event: CatalogEvent,
  { timeUs, lat, lon, depthM, depthKind, errorM }: CatalogOrigin,
): XmlContent {
  const [depthType, depthNote] = DEPTHS[depthKind];
  const content = [
    quantity('time', `${formatMicroseconds(timeUs)}Z`),
    [quantity('latitude', lat), quantity('longitude', lon), quantity('depth', depthM)],
    [element('depthType', depthType), comment(depthNote)],
    element('originUncertainty', [
      element('horizontalUncertainty', errorM),
      element('preferredDescription', 'horizontal uncertainty'),
    ]),
    element('quality', optional('associatedStationCount', event.stationCount)),
    evaluation(event),
    event.picks.length > 0 &&
      comment('Picks are trigger onsets. Each has the phase whose arrival at constant speed is nearest to it.'),
    event.picks.map((pick) => arrivalElement(event, pick)),
  ];
  return element('origin', content, { publicID: solutionId('origin', event) });
}

function arrivalElement(event: CatalogEvent, pick: CatalogPick): XmlContent {
  if (pick.arrival === undefined) return undefined;
  const { phase, distanceM, residualS, isEarly } = pick.arrival;
  const content = [
    [element('pickID', pickId(event, pick)), element('phase', phase)],
    optional('distance', distanceM === undefined ? undefined : (distanceM / METRES_PER_DEGREE).toFixed(5)),
    optional('timeResidual', residualS?.toFixed(3)),
    isEarly && [element('timeWeight', 0), comment('The station was already disturbed before the earthquake.')],
  ];
  return element('arrival', content, { publicID: `${solutionId('origin', event)}/${pick.network}.${pick.station}` });
}

function magnitudeElement(event: CatalogEvent, magnitude: number): XmlContent {
  const content = [
    element('mag', [element('value', magnitude), element('uncertainty', NOMINAL_MAGNITUDE_UNCERTAINTY)]),
    element('type', MAGNITUDE_TYPE),
    event.origin && element('originID', solutionId('origin', event)),
    element('methodID', 'smi:telltale/method/peak-displacement'),
    comment(
      'Early-warning estimate from peak displacement, after Cua and Heaton (2007). ' +
        'The uncertainty is nominal, not computed for this event.',
    ),
    evaluation(event),
  ];
  return element('magnitude', content, { publicID: solutionId('magnitude', event) });
}

function pickElement(event: CatalogEvent, pick: CatalogPick): XmlContent {
  const { network: networkCode, station: stationCode, location: locationCode, channel: channelCode } = pick;
  const content = [
    quantity('time', `${formatMicroseconds(pick.timeUs)}Z`),
    element('waveformID', undefined, { networkCode, stationCode, locationCode, channelCode }),
    optional('phaseHint', pick.arrival?.phase),
    element('evaluationMode', 'automatic'),
  ];
  return element('pick', content, { publicID: pickId(event, pick) });
}
