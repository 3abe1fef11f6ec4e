/**
 * Serialises alerts as Common Alerting Protocol 1.2 messages (OASIS), `application/cap+xml`.
 *
 * raised → Alert, updated → Update, cleared → Update with AllClear, cancelled → Cancel.
 *
 * Each message references the alert's known earlier messages. Elements are in schema order.
 */
import { boundingBoxesOfCircle } from '../geo/box.ts';
import { LocalPlaneProjection } from '../geo/local-plane.ts';
import { pointAtBearing, type Position } from '../geo/position.ts';
import type { CapStatus, Evidence, Severity, TransitionKind } from './alert.ts';
import { capShakingParameters, type GeoCircle } from './cap-shaking.ts';
import { appendMeasureUnit, appendReadingUnit } from './evidence-text.ts';

export interface CapTransition {
  readonly alert_id: string;
  readonly version: number;
  readonly kind: TransitionKind;
  readonly rule: string;
  readonly rule_kind: string;
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly headline: string;
  /** Event time, Unix microseconds. */
  readonly at_us: number;
  /** Unix microseconds. */
  readonly decided_us: number;
  readonly evidence: Evidence;
}

export interface CapSenderInfo {
  /** Sender id, such as a domain name. Must not contain white space, commas, `<` or `&`. */
  readonly sender: string;
  readonly senderName?: string | undefined;
  /** Language tag (RFC 3066). */
  readonly language?: string | undefined;
  readonly category: 'Geo' | 'Met' | 'Safety' | 'Fire' | 'Env' | 'Infra' | 'Other';
  /** Event type, such as `Earthquake`. */
  readonly event: string;
  readonly description: string;
  readonly instruction?: string | undefined;
  readonly responseType: 'Shelter' | 'Evacuate' | 'Prepare' | 'Execute' | 'Avoid' | 'Monitor' | 'Assess' | 'None';
  /** Seconds until the message expires. */
  readonly expiresAfterS: number;
}

export type CapArea = { readonly description: string } & (
  | {
      /** At least three vertices. The writer closes the ring. */
      readonly polygon: readonly Position[];
    }
  | { readonly circle: GeoCircle }
);

const NAMESPACE = 'urn:oasis:names:tc:emergency:cap:1.2';
const MESSAGE_TYPES = { raised: 'Alert', updated: 'Update', cleared: 'Update', cancelled: 'Cancel' } as const;
/** The sender appears in `<references>`, where white space and commas are separators. */
const SENDER = /^[^\s,<&]+$/;
/** Five decimal places of a degree are about one metre. */
const DECIMALS = 5;
const POLYGON_VERTICES = 24;

/** An alert's latest transition and its earlier ones, oldest first. */
export interface CapHistory {
  readonly transition: CapTransition;
  readonly earlier: readonly Pick<CapTransition, 'version' | 'decided_us'>[];
}

/**
 * Serialises the latest transition as a CAP message.
 *
 * @throws if the sender is invalid or a polygon has fewer than three vertices
 */
export function renderCapXml(
  { transition: last, earlier }: CapHistory,
  source: CapSenderInfo,
  areas: readonly CapArea[],
): string {
  if (!isValidCapSender(source.sender)) throw new Error('a CAP sender must not contain spaces, commas, < or &');
  const hasEnded = last.kind === 'cleared' || last.kind === 'cancelled';
  const references = earlier
    .map((before) => ({ ...before, alert_id: last.alert_id }))
    .map((before) => `${source.sender},${identifierOf(before)},${sentOf(before)}`);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<alert xmlns="${NAMESPACE}">`,
    xmlElement('identifier', identifierOf(last)),
    xmlElement('sender', source.sender),
    xmlElement('sent', sentOf(last)),
    xmlElement('status', last.status),
    xmlElement('msgType', MESSAGE_TYPES[last.kind]),
    xmlElement('scope', 'Public'),
    references.length === 0 ? '' : xmlElement('references', references.join(' ')),
    xmlElement('incidents', last.alert_id),
    '<info>',
    xmlElement('language', source.language ?? 'en-US'),
    xmlElement('category', source.category),
    xmlElement('event', source.event),
    xmlElement('responseType', hasEnded ? 'AllClear' : source.responseType),
    xmlElement('urgency', hasEnded ? 'Past' : 'Immediate'),
    xmlElement('severity', last.severity),
    xmlElement('certainty', last.kind === 'cancelled' ? 'Unlikely' : 'Observed'),
    xmlElement('effective', sentOf(last)),
    xmlElement('onset', formatCapTime(last.at_us)),
    xmlElement('expires', formatCapTime(last.decided_us + source.expiresAfterS * 1e6)),
    source.senderName === undefined ? '' : xmlElement('senderName', source.senderName),
    xmlElement('headline', last.headline),
    xmlElement('description', source.description),
    source.instruction === undefined || hasEnded ? '' : xmlElement('instruction', source.instruction),
    ...parametersOf(last).map(
      ([name, value]) => `<parameter>${xmlElement('valueName', name)}${xmlElement('value', value)}</parameter>`,
    ),
    ...areas.map(areaOf),
    '</info>',
    '</alert>',
    '',
  ]
    .filter((line, index, lines) => line !== '' || index === lines.length - 1)
    .join('\n');
}

export function isValidCapSender(text: string): boolean {
  return SENDER.test(text);
}

/** Approximates a circle with a polygon, as the fallback area of an alert. */
export function circleAsPolygon(centre: Position, radiusM: number): readonly Position[] {
  const plane = new LocalPlaneProjection(centre);
  return Array.from({ length: POLYGON_VERTICES }, (_, corner) => {
    const angle = (2 * Math.PI * corner) / POLYGON_VERTICES;
    return plane.toPosition({ x: radiusM * Math.cos(angle), y: radiusM * Math.sin(angle) });
  });
}

/**
 * A polygon that contains the circle, as more consumers support polygons. Falls back to the circle across the
 * antimeridian or a pole, where a polygon is ambiguous.
 */
export function capAreaOfCircle(circle: GeoCircle, description: string): CapArea {
  const radiusM = circle.radiusM / Math.cos(Math.PI / POLYGON_VERTICES);
  if (boundingBoxesOfCircle(circle, radiusM).some(({ east }) => east === 180)) return { description, circle };
  const polygon = Array.from({ length: POLYGON_VERTICES }, (_, corner) =>
    pointAtBearing(circle, (-360 * corner) / POLYGON_VERTICES, radiusM),
  );
  return { description, polygon };
}

/** Formats a time in whole UTC seconds. CAP requires the offset -00:00 and forbids Z. */
export function formatCapTime(unixUs: number): string {
  return `${new Date(Math.floor(unixUs / 1e6) * 1000).toISOString().slice(0, 19)}-00:00`;
}

function identifierOf({ alert_id: id, version }: Pick<CapTransition, 'alert_id' | 'version'>): string {
  return `${id}.${version}`;
}

function sentOf({ decided_us: decidedUs }: Pick<CapTransition, 'decided_us'>): string {
  return formatCapTime(decidedUs);
}

function parametersOf({ rule, rule_kind: kind, evidence }: CapTransition): readonly (readonly [string, string])[] {
  const { rule_version: version, limit, measure, origin, unit } = evidence;
  const reading = evidence.readings.at(-1);
  return [
    ['rule', `${rule} version ${version}`],
    ...(measure === undefined ? [] : [['measure', appendMeasureUnit(String(measure), kind, evidence)] as const]),
    // Thresholds and readings are omitted unless their unit is known.
    ...(unit === undefined || limit === undefined
      ? []
      : [['limit', appendMeasureUnit(String(limit), kind, evidence)] as const]),
    ...(unit === undefined || reading === undefined
      ? []
      : [['reading', `${reading.metric} ${appendReadingUnit(String(reading.value), evidence)}`] as const]),
    ...(origin === undefined ? [] : [['originTime', formatCapTime(origin.time_us)] as const]),
    ...(origin === undefined ? [] : [['epicentreErrorMetres', String(Math.round(origin.error_m))] as const]),
    ...(evidence.shaking === undefined ? [] : capShakingParameters(evidence.shaking)),
  ];
}

/** CAP puts latitude before longitude and repeats a polygon's first vertex at the end. */
function areaOf(area: CapArea): string {
  if ('circle' in area) {
    const circle = `${pointOf(area.circle)} ${Math.ceil(area.circle.radiusM / 1000)}`;
    return `<area>${xmlElement('areaDesc', area.description)}${xmlElement('circle', circle)}</area>`;
  }
  const { description, polygon } = area;
  const [first] = polygon;
  if (first === undefined || polygon.length < 3)
    throw new Error(`the area ${description} has fewer than three vertices`);
  const corners = [...polygon, first].map(pointOf);
  return `<area>${xmlElement('areaDesc', description)}${xmlElement('polygon', corners.join(' '))}</area>`;
}

function pointOf({ lat, lon }: Position): string {
  return `${lat.toFixed(DECIMALS)},${lon.toFixed(DECIMALS)}`;
}

export function xmlElement(name: string, text: string): string {
  return `<${name}>${escapeText(text)}</${name}>`;
}

const ESCAPES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;' };

export function escapeXmlAttribute(text: string): string {
  return escapeText(text).replaceAll('"', '&quot;');
}

/** Escapes XML text. Control characters and lone surrogates, which XML 1.0 forbids, become question marks. */
function escapeText(text: string): string {
  return text
    .replace(/[^\t\n\r\u{20}-\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/gu, '?')
    .replace(/[&<>]/g, (character) => ESCAPES[character] ?? character);
}
