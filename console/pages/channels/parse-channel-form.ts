import type { Channel } from '../../../contracts/api/notifications.ts';
import type { ChannelType } from '../../../contracts/operations/channels.ts';

type Settings = Channel['settings'];

const NUMBERS = new Set(['port', 'concurrency', 'rate_per_minute', 'retry_s', 'expire_s']);
/**
 * Fields whose stored value the form shows, so emptying one clears it. An empty secret field keeps the stored secret
 * instead.
 */
const CLEARABLE = new Set(['user', 'ca', 'api_url', 'concurrency', 'rate_per_minute']);
const OAUTH = 'oauth.';

/**
 * Builds the API request body from the channel form.
 * @param stored the current settings; undefined for a new channel
 */
export function parseChannelForm(form: FormData, kind: ChannelType, stored: Settings | undefined): object {
  const entries = [...form].map(([name, value]) => [name, typeof value === 'string' ? value.trim() : ''] as const);
  const fields = entries.flatMap(([name, text]): [string, unknown][] => {
    if (name.startsWith(OAUTH)) return [];
    if (name === 'reviewed') return [['zones', null]];
    if (name === 'to') return [[name, text.split(/[\s,]+/).filter(Boolean)]];
    if (text === '') return CLEARABLE.has(name) && stored?.[name as keyof Settings] !== undefined ? [[name, null]] : [];
    // Browsers differ in the line breaks that they submit.
    if (name === 'ca' && text.replaceAll('\r', '') === stored?.ca?.replaceAll('\r', '')) return [];
    return [[name, NUMBERS.has(name) ? Number(text) : text]];
  });
  const oauth = entries.filter(([name, text]) => name.startsWith(OAUTH) && text !== '');
  return {
    ...(stored === undefined && { kind }),
    ...Object.fromEntries(fields),
    ...readOAuth(Object.fromEntries(oauth.map(([name, text]) => [name.slice(OAUTH.length), text])), stored?.oauth),
  };
}

/** The API replaces `oauth` as a whole, so it is sent only if it was edited. */
function readOAuth(given: Readonly<Record<string, string>>, stored: Settings['oauth']): object {
  if (stored !== undefined && given['token_url'] === undefined) return { oauth: null };
  const shown: Readonly<Record<string, string | undefined>> = stored ?? {};
  const isEdited = Object.keys({ ...given, ...shown }).some((name) => given[name] !== shown[name]);
  return isEdited ? { oauth: given } : {};
}
