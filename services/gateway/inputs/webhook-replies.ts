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
const BETWEEN_SENTENCES = /(?<=\.) (?=[A-Z])/;
const PATHS_HINT = 'Post flat JSON to /sensors/<device>, and line protocol to /write.';
const MODEL_HINT = 'To send flat JSON, leave out "model" until the sender is adopted.';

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

/** Gives advice that several reasons share only once. */
function explain(reasons: DecodeResult['dropped']): string {
  const listed = [...new Set(reasons.map(({ message }) => message))].slice(0, MAX_REASONS);
  return [...new Set(listed.flatMap((message) => message.split(BETWEEN_SENTENCES)))].join(' ');
}

/** Whether any of the message's values is stored, or already was. */
const isKept = ({ readings, dropped }: DecodeResult): boolean =>
  readings.length > 0 || dropped.some(({ code }) => code === 'repeat');

export function replyToMessage(path: string, result: DecodeResult, isAdopted: (sensor: string) => boolean): Reply {
  const { source, dropped } = result;
  if (source !== undefined && dropped[0]?.code === 'too_large') return refusal(path, 413, explain(dropped));
  if (source === 'line-protocol' && isWritePath(path)) return replyToLines(path, result);
  if (source === 'things-stack' || source === 'chirpstack') {
    // A network server disables a webhook that fails, which would cost the readings of all its other devices.
    return isKept(result) ? { status: 202 } : { status: 202, body: `Nothing was stored. ${explain(dropped)}` };
  }
  if (source !== undefined) return replyToJson(path, result, isAdopted);
  if (isWritePath(path)) return refusal(path, 400, explain(dropped));
  const isUnknownPath = !isSensorsPath(path) && dropped[0]?.code === 'unrecognized';
  return { status: isUnknownPath ? 404 : 400, body: `Nothing was read. ${explain(dropped)} ${PATHS_HINT}` };
}

function replyToJson(path: string, result: DecodeResult, isAdopted: (sensor: string) => boolean): Reply {
  const { source, devices, dropped } = result;
  const waiting = devices.filter((sensor) => !isAdopted(sensor));
  const notes = dropped.length > 0 ? [explain(dropped)] : [];
  // Any object with a model counts as an rtl_433 event, such as a plain sender's at a mistyped path.
  if (source === 'rtl_433' && waiting.length > 0) {
    const advice = isSensorsPath(path) ? MODEL_HINT : PATHS_HINT;
    notes.unshift(`The body was read as an rtl_433 event of "${waiting[0]}". ${advice}`);
  }
  if (!isKept(result)) return { status: 400, body: notes.join(' ') };
  const adoptionNotes = waiting.map(
    (sensor) => `"${sensor}" is not adopted, so its values are not stored yet. Adopt it on the gateway's page.`,
  );
  const text = [...adoptionNotes, ...notes].join(' ');
  return text === '' ? { status: 202 } : { status: 202, body: `Accepted. ${text}` };
}

function replyToLines(path: string, result: DecodeResult): Reply {
  const { dropped, fields = [] } = result;
  const isAllLost = !isKept(result) && fields.some(({ outcome, code }) => outcome === 'lost' || code === 'free_text');
  const faults = isAllLost ? dropped : dropped.filter(({ code }) => traitsOf(code).isSenderFault);
  // Clients do not send a batch again after a 400 with these words.
  return faults.length === 0 ? { status: 204 } : refusal(path, 400, `partial write: ${explain(faults)}`);
}
