import type { HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { serverNowMs } from '../../api/clock.ts';
import { formatNumber } from '../../format/measures.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { userLocale } from '../../i18n/texts.ts';

export function StationStatus({
  station,
  last_seen: lastSeenS,
  dropped = [],
}: HeardSensor & { readonly station: object }) {
  const t = gatewayTexts.value;
  const { delay_s: delayS, timing_quality: quality, stalled, suspended } = station;
  const facts = [
    delayS !== null && t.delay(formatNumber(delayS, userLocale.value.locale, 1)),
    quality !== null && t.timing(quality),
    stalled.length > 0 && `${t.stalled}: ${stalled.join(', ')}`,
    suspended !== null && `${t.suspended}: ${suspended}`,
  ];
  return (
    <>
      {serverNowMs() / 1000 - (lastSeenS ?? Infinity) > 60 ? <b>{t.noData}</b> : facts.filter(Boolean).join(' · ')}
      {dropped.map(({ code, reason, count }) => (
        <p key={code} class="small soft" lang="en">
          {count} × {reason}
        </p>
      ))}
    </>
  );
}
