import type { ResidentPushPayload } from '../../../contracts/residents/push-payload.ts';
import { wordWarning } from '../../../core/residents/wording.ts';

/** A push that seems to have taken longer may instead have met a clock that was changed since the last visit. */
const PROMPT_MS = 3000;
/** The `Date` header has whole seconds, and takes time to arrive. */
const HEADER_ERROR_MS = 2000;
const REHEARSAL_MARK = '@rehearsal';
const ALARM_VIBRATION = [800, 200, 800, 200, 800, 200, 800, 200, 800];
const REHEARSAL_VIBRATION = [150, 100, 150];

/**
 * The server's time at which a push arrived.
 *
 * @param estimateMs by the device's clock and its last known offset
 * @param askServer resolves to undefined if the server does not respond quickly
 */
export async function timeOfArrivalMs(
  sentMs: number,
  estimateMs: number,
  askServer: () => Promise<number | undefined>,
): Promise<number> {
  if (Math.abs(estimateMs - sentMs) <= PROMPT_MS) return Math.max(sentMs, estimateMs);
  const serverMs = (await askServer()) ?? estimateMs;
  return Math.max(sentMs, Math.abs(serverMs - estimateMs) <= HEADER_ERROR_MS ? estimateMs : serverMs);
}

/**
 * The arguments of `showNotification`. Each push has its own tag, because Firefox replaces a notification without a
 * sound, and Safari does not replace it at all. `data` is the alert's URL, as in the notifications of release 0.4.0.
 *
 * @param place the name that the resident chose, which the server does not know
 * @param shown the notifications on the screen, as far as they are known
 */
export function describeNotification(
  { warning, language, tag, url, sentMs, instructions }: ResidentPushPayload,
  nowMs: number,
  place: string | undefined,
  shown: readonly Shown[] = [],
) {
  const text = wordWarning({ ...warning, place: place ?? warning.place }, language, nowMs);
  const body = instructions === undefined ? text.body : `${text.body}\n${instructions}`;
  const { isCancelled, loudness = isCancelled ? 'silent' : 'act' } = warning;
  const mark = warning.purpose === 'actual' ? '' : REHEARSAL_MARK;
  const options = { body, tag: `${tag}@${sentMs}${mark}`, lang: language, data: url };
  const isOutdated = isSuperseded(options, shown) || (!isCancelled && nowMs >= warning.endsMs);
  const vibrate = warning.purpose === 'actual' ? ALARM_VIBRATION : REHEARSAL_VIBRATION;
  const attention = { act: { requireInteraction: true, vibrate }, aware: {}, silent: { silent: true } };
  return { title: text.title, options: { ...options, ...attention[isOutdated ? 'silent' : loudness] } };
}

type Shown = Pick<Notification, 'tag'> & { readonly data: unknown };

const sentMsOf = ({ tag }: Shown): number => Number(tag.split('@')[1] ?? 0);
const isRehearsal = ({ tag }: Shown): boolean => tag.endsWith(REHEARSAL_MARK);

/** Whether one of `others` is a later notification about the same alert, or a real one that follows a rehearsal. */
export const isSuperseded = (shown: Shown, others: readonly Shown[]): boolean =>
  others
    .filter((other) => sentMsOf(other) > sentMsOf(shown))
    .some((other) => other.data === shown.data || (isRehearsal(shown) && !isRehearsal(other)));
