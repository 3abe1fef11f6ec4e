/** Recognizes what a sender posts if it is set to the wrong format or path. A parser's error would not name the setting. */
import { isWritePath } from './decoder.ts';
import type { TextMessage } from './source.ts';

const PUTVAL_LINES = /^PUTVAL \S+\//;
const KAIROSDB_JSON = /^\[\{"name":"[^"]*", "datapoints":/;
const JSON_TEXT = /^\[?\{"/;
const TAGGED_LINE = /^\w+,\w+=/;
const COLLECTD_FIX = 'In write_http, set Format "JSON", and post to /sensors/<device>.';

export function explainUnreadFormat({ text, path }: TextMessage): string | undefined {
  if (PUTVAL_LINES.test(text)) return `collectd's format "Command" (PUTVAL) is not read. ${COLLECTD_FIX}`;
  if (KAIROSDB_JSON.test(text)) return `collectd's format "KAIROSDB" is not read. ${COLLECTD_FIX}`;
  if (isWritePath(path))
    return JSON_TEXT.test(text) ? 'JSON is not read at this path. Post it to /sensors/<device>.' : undefined;
  return TAGGED_LINE.test(text) ? 'Line protocol is not read here. Post it to /write, or send JSON.' : undefined;
}
