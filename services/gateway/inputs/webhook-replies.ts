/** What the webhook input answers, in the form that each kind of sender expects. */
import { isSensorsPath, isWritePath, type DecodeResult } from '../sources/decoder.ts';
import { traitsOf } from '../sources/drop-codes.ts';

export interface Reply {
  readonly status: number;
  /** An object is sent as JSON. */
  readonly body?: string | object;
}

/** The first version of InfluxDB that has both write paths. Clients read it from the reply to a ping. */
export const INFLUX_VERSION = '1.8.0';
const CREATE_DATABASE = /^\s*CREATE DATABASE\s/i;
const MAX_REASONS = 8;
const PATHS_HINT = 'Post flat JSON to /sensors/<device>, and line protocol to /write.';

/** InfluxDB 1's clients read `error`, and InfluxDB 2's read `code` and `message`. */
export function refusal(path: string, status: number, message: string): Reply {
  if (!isWritePath(path)) return { status, body: message };
  return { status, body: { code: status === 401 ? 'unauthorized' : 'invalid', message, error: message } };
}

/** Answers the checks that InfluxDB's clients make, without a login, before they write. */
export function replyToProbe(pathname: string, query: URLSearchParams): Reply | undefined {
  if (pathname === '/health') return { status: 200, body: { name: 'telltale-gateway', status: 'pass', checks: [] } };
  if (pathname !== '/ping') return undefined;
  return query.get('verbose') === 'true' ? { status: 200, body: { version: INFLUX_VERSION } } : { status: 204 };
}

/** Telegraf and many scripts create their database first. The gateway needs none. */
export function replyToQuery(statement: string): Reply {
  if (CREATE_DATABASE.test(statement)) return { status: 200, body: { results: [{ statement_id: 0 }] } };
  return { status: 400, body: { error: "The gateway only takes writes. Read values from Telltale's API." } };
}

const explain = (reasons: DecodeResult['dropped']): string =>
  [...new Set(reasons.map(({ message }) => message))].slice(0, MAX_REASONS).join(' ');

function replyToFlatJson({ devices, readings, dropped }: DecodeResult, isAdopted: (sensor: string) => boolean): Reply {
  const isKept = readings.length > 0 || dropped.some(({ code }) => code === 'repeat');
  if (!isKept) return { status: 400, body: explain(dropped) };
  const notes = devices
    .filter((sensor) => !isAdopted(sensor))
    .map((sensor) => `"${sensor}" is not adopted, so its values are not stored yet. Adopt it on the gateway's page.`);
  if (dropped.length > 0) notes.push(explain(dropped));
  return { status: 202, ...(notes.length > 0 && { body: `Accepted. ${notes.join(' ')}` }) };
}

export function replyToMessage(path: string, result: DecodeResult, isAdopted: (sensor: string) => boolean): Reply {
  const { source, devices, readings, dropped } = result;
  if (source === 'flat-json') return replyToFlatJson(result, isAdopted);
  const [sensor] = devices;
  if (source === 'rtl_433' && isSensorsPath(path) && sensor !== undefined && !isAdopted(sensor)) {
    const advice = 'To send flat JSON, leave out "model" until the sender is adopted.';
    return { status: 202, body: `The body was read as an rtl_433 event of "${sensor}". ${advice}` };
  }
  if (source === undefined && isWritePath(path)) return refusal(path, 400, explain(dropped));
  // Any object with a model counts as an rtl_433 event, such as a plain sender's at a mistyped path.
  if (source === undefined || (source === 'rtl_433' && readings.length === 0)) {
    // A LoRaWAN server disables a webhook that fails, so other paths keep their 202.
    const status = source === undefined && isSensorsPath(path) ? 400 : 202;
    return { status, body: `Nothing was read. ${explain(dropped)} ${PATHS_HINT}` };
  }
  if (source !== 'line-protocol') return { status: 202 };
  if (dropped[0]?.code === 'too_large') return refusal(path, 413, explain(dropped));
  const faults = dropped.filter(({ code }) => traitsOf(code).isSenderFault);
  // Clients do not send a batch again after a 400 with these words.
  return faults.length === 0 ? { status: 204 } : refusal(path, 400, `partial write: ${explain(faults)}`);
}
