import { pino, type DestinationStream, type Logger } from 'pino';
import { toLoggableError } from './loggable-error.ts';

export type { Logger };

export type LogLevel = 'fatal' | 'error' | 'warn' | 'info' | 'debug' | 'trace' | 'silent';

/** Field names that are redacted at the top level of a log record and one level below. */
const REDACTED_FIELDS = [
  'apiKey',
  'api_key',
  'authorization',
  'cookie',
  'headers',
  'password',
  'privateKey',
  'private_key',
  'secret',
  'signature',
  'token',
];

/**
 * Creates a logger that writes JSON lines to stdout. Log ids and codes, never keys, signatures or payloads. Errors are
 * reduced to type, message, code, stack and cause, and secret fields become `[redacted]`.
 */
export function createLogger(service: string, level: LogLevel, destination?: DestinationStream): Logger {
  const options = {
    level,
    base: { service },
    timestamp: pino.stdTimeFunctions.isoTime,
    serializers: { err: toLoggableError },
    redact: { paths: REDACTED_FIELDS.flatMap((name) => [name, `*.${name}`]), censor: '[redacted]' },
  };
  return destination === undefined ? pino(options) : pino(options, destination);
}
