import { alertStartedAt, periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { LinkedAlert } from '../../../contracts/api/acknowledge-link.ts';
import { describeEnd, formatAlertTitleWithSite, summariseAlertEvidence } from '../../components/alert-text.ts';
import { DateTime, SeverityBadge } from '../../components/badges.tsx';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

interface LinkedAlertProps {
  readonly alert: LinkedAlert;
  /** Who has acknowledged the alert since it was loaded, or an earlier crossing. */
  readonly justAcknowledgedBy: string | undefined;
}

/** What the holder of an acknowledge link sees of its alert. */
export function LinkedAlertCard({ alert, justAcknowledgedBy }: LinkedAlertProps) {
  const t = texts.value;
  const words = routeFormTexts.value.link;
  const { acknowledged, ended_at: endedAt } = alert;
  return (
    <section class="linked-alert">
      <SeverityBadge severity={alert.severity} status={alert.status} />
      <h2>{formatAlertTitleWithSite(alert, t)}</h2>
      <p>{summariseAlertEvidence(alert, t, userLocale.value.locale, Date.now())}</p>
      <dl>
        <dt>{words.began}</dt>
        <dd>
          <DateTime at={alert.first_crossing_at ?? alertStartedAt(alert)} />
        </dd>
        <dt>{words.state}</dt>
        <dd>
          {endedAt === null || alert.settles_at !== undefined ? (
            words.active
          ) : (
            <>
              {describeEnd(alert, t)}, <DateTime at={periodOf(alert)?.ended_at ?? endedAt} />
            </>
          )}
        </dd>
        <dt>{words.acknowledgedBy}</dt>
        <dd>
          {acknowledged === null ? (
            (justAcknowledgedBy ?? words.nobody)
          ) : (
            <>
              {acknowledged.token_name ?? acknowledged.by}, <DateTime at={acknowledged.at} />
            </>
          )}
        </dd>
      </dl>
    </section>
  );
}
