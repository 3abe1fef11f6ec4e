import type { Alert } from '../../../contracts/api/alerts.ts';
import { proofOf, titleOf } from '../../components/alert-words.ts';
import { Band } from '../../components/band.tsx';
import { takeAlert } from '../../components/take-alert.ts';
import { reader, texts } from '../../i18n/texts.ts';

/** A prominent card for an unacknowledged alert. */
export function UnacknowledgedAlert({ alert, show }: { readonly alert: Alert; readonly show: (alert: Alert) => void }) {
  const t = texts.value;
  const title = titleOf(alert, t);
  return (
    <section class={`panel open${alert.status === 'Actual' ? '' : ' is-exercise'}`} aria-label={title}>
      <Band alert={alert} says />
      <div class="inside">
        <h2>
          <a href={`/alerts/${alert.id}`}>{title}</a>
        </h2>
        <p>{proofOf(alert, t, reader.value.locale)}</p>
        <div class="do">
          {!alert.warned_only && (
            <button class="btn main" onClick={() => void takeAlert(alert, undefined, show)}>
              {t.alert.take}
            </button>
          )}
          <a class="btn" href={`/alerts/${alert.id}`}>
            {t.alert.why}
          </a>
        </div>
      </div>
    </section>
  );
}
