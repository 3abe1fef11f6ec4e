import { redactServerReply } from '../redact-server-reply.ts';
import { sendFailure, type Sent } from '../sent.ts';

const MAX_RETRY_AFTER_S = 3600;

export interface HttpReply {
  readonly host: string;
  readonly status: number;
  readonly retryAfter: string | undefined;
  /** The `WWW-Authenticate` header. */
  readonly challenge?: string | undefined;
  /** The `Date` header. */
  readonly date?: string | undefined;
  /** The first bytes of the response body. */
  readonly text: string;
  /** The parsed body; empty unless it is a JSON object. */
  readonly json: Readonly<Record<string, unknown>>;
  /** Secrets to redact when the body is quoted. */
  readonly secrets: readonly (string | null | undefined)[];
}

export const isHttpSuccess = ({ status }: HttpReply): boolean => status >= 200 && status < 300;

/** Whether repeating the request would not help. */
export const isHttpRefusal = ({ status }: HttpReply): boolean => status >= 400 && status < 500 && status !== 429;

/** Default classification: 2xx means delivered; any other status is a retryable channel failure. */
export function classifyHttpReply(reply: HttpReply): Sent {
  if (isHttpSuccess(reply)) return { ok: true };
  const { host, status } = reply;
  if (status >= 300 && status < 400) return sendFailure(`${host} redirects (${status}): use the final URL`, 'channel');
  return sendFailure(describeHttpError(reply), 'channel', retryAfterOf(reply));
}

/** Summarises an error response as host, status and the reason from its body. */
export function describeHttpError({ host, status, text, json, secrets }: HttpReply): string {
  const reasons = ['error_description', 'description', 'errors', 'error', 'message', 'reason'].map(
    (name) => json[name],
  );
  const reason = reasons.find((value) => typeof value === 'string' || Array.isArray(value));
  // The start of an HTML error page holds no useful reason.
  const fallback = text.trimStart().startsWith('<') ? '' : text;
  const parts: readonly unknown[] = reason === undefined ? [fallback] : [reason].flat();
  const quote = redactServerReply(
    parts.map((part) => (typeof part === 'string' ? part : JSON.stringify(part))).join('; '),
    secrets,
  );
  return `${host} answers ${status}${quote === '' ? '' : `: ${quote}`}`;
}

/** Reads the retry delay from `Retry-After` (seconds or a date) or from the body, where Discord and Telegram put it. */
function retryAfterOf({ retryAfter = '', json }: HttpReply): { readonly retryAfterS?: number } {
  const { parameters } = json as { readonly parameters?: { readonly retry_after?: unknown } | null };
  const inBody = json['retry_after'] ?? parameters?.retry_after;
  const inHeader = Number.isNaN(Number(retryAfter)) ? (Date.parse(retryAfter) - Date.now()) / 1000 : Number(retryAfter);
  const seconds = typeof inBody === 'number' ? inBody : inHeader;
  return seconds > 0 ? { retryAfterS: Math.min(Math.ceil(seconds), MAX_RETRY_AFTER_S) } : {};
}
