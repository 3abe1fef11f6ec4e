import { explainTimeout } from '../lifecycle/explain-timeout.ts';

/** The fields of an error that are safe to log. */
export interface LoggableError {
  readonly type: string;
  readonly message: string;
  readonly code?: string;
  readonly stack?: string;
  readonly cause?: LoggableError;
}

const MAX_CAUSE_DEPTH = 5;

/**
 * Serialises an error without the properties that libraries attach, such as ioredis's command arguments and pg's row
 * values, which can contain device data.
 */
export function toLoggableError(error: unknown, depth = 0): LoggableError {
  if (!(error instanceof Error)) {
    const message: unknown = typeof error === 'object' && error !== null ? Reflect.get(error, 'message') : error;
    return {
      type: typeof error,
      message: typeof message === 'string' ? message : 'a non-Error value was thrown',
    };
  }
  const code: unknown = Reflect.get(error, 'code');
  const timeout = explainTimeout(error);
  return {
    type: error.name,
    message: timeout === undefined ? error.message : `${timeout} (${error.message})`,
    ...(typeof code === 'string' && { code }),
    ...(error.stack !== undefined && { stack: error.stack }),
    ...(error.cause !== undefined && depth < MAX_CAUSE_DEPTH && { cause: toLoggableError(error.cause, depth + 1) }),
  };
}
