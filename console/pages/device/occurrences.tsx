import { now } from '../../api/clock.ts';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

/** How often a row's problem occurred, and when it last did. */
export function Occurrences({ count, at }: { readonly count: number; readonly at: string }) {
  const locale = userLocale.value;
  const time = formatDateTime(Date.parse(at), locale, now.value);
  return (
    <span class="aside">{texts.value.device.rejectionCountAndTime(formatNumber(count, locale.locale), time)}</span>
  );
}
