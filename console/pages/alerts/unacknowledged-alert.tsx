import type { Alert } from '../../../contracts/api/alerts.ts';
import { describeEvidence, formatAlertTitle } from '../../components/alert-text.ts';
import { AlertBanner } from '../../components/alert-banner.tsx';
import { acknowledgeAlert } from '../../components/acknowledge-alert.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

/** A prominent card for an unacknowledged alert. */
export function UnacknowledgedAlert({
  alert,
  onAlertChange,
}: {
  readonly alert: Alert;
  readonly onAlertChange: (alert: Alert) => void;
}) {
  const t = texts.value;
  const title = formatAlertTitle(alert, t);
  return (
    <section class={`panel open${alert.status === 'Actual' ? '' : ' is-exercise'}`} aria-label={title}>
      <AlertBanner alert={alert} alwaysShowState />
      <div class="inside">
        <h2>
          <a href={`/alerts/${alert.id}`}>{title}</a>
        </h2>
        <p>{describeEvidence(alert, t, userLocale.value.locale)}</p>
        <div class="actions">
          {!alert.warned_only && (
            <button class="btn main" onClick={() => void acknowledgeAlert(alert, undefined, onAlertChange)}>
              {t.alert.acknowledge}
            </button>
          )}
          <a class="btn" href={`/alerts/${alert.id}`}>
            {t.alert.details}
          </a>
        </div>
      </div>
    </section>
  );
}
