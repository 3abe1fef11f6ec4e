import { now } from '../../api/clock.ts';
import { roundDuration } from '../../format/times.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { formatMagnitude } from '../../components/earthquake.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { formatPublicAlertTitle } from './alert-title.ts';
import type { PublicStatus } from './public-status.ts';

export function PublicStatusLine({ status: { network, earthquake } }: { readonly status: PublicStatus }) {
  const t = texts.value;
  if (earthquake === undefined) {
    const isDown = network !== 'loading' && network !== 'quiet';
    return (
      <a class={isDown ? 'line degraded' : 'line'} href="/public" target="_top">
        {network !== 'loading' && <Icon name={isDown ? 'silent' : 'online'} />}
        <span>{t.publicPage[network]}</span>
      </a>
    );
  }
  const { severity, began_at: beganAt } = earthquake;
  const magnitude = earthquake.shaking?.magnitude;
  return (
    <a class={`line band-${severity.toLowerCase()}`} href="/public" target="_top">
      <Icon name={severityIcon(severity)} />
      <span>
        {magnitude !== undefined && `~${formatMagnitude(magnitude, userLocale.value.locale)} `}
        {formatPublicAlertTitle(earthquake, t)}
      </span>
      <time dateTime={beganAt}>
        {network === 'unavailable'
          ? t.publicPage.staleBadge
          : t.span(roundDuration((now.value - Date.parse(beganAt)) / 1000))}
      </time>
    </a>
  );
}
