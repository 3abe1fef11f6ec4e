import type { Alert } from '../../../contracts/api/alerts.ts';
import { now } from '../../api/clock.ts';
import { agreementOf, strongestOf, titleOf } from '../../components/alert-words.ts';
import { summaryOf } from '../../components/earthquake.ts';
import { WarnedPlaces } from '../../components/warned-places.tsx';
import { Band } from '../../components/band.tsx';
import { takeAlert } from '../../components/take-alert.ts';
import { reader, texts } from '../../i18n/texts.ts';
import { Told } from './told.tsx';

/** More would push the buttons off a phone's screen. The alert's page has all. */
const MAX_PLACES = 5;

interface AlarmProps {
  readonly alert: Alert;
  /** Of a few: in a storm nobody asks for each. */
  readonly isAlone: boolean;
  readonly show: (alert: Alert) => void;
}

/** An alert that nobody has taken on: the only solid colour on the page. */
export function Alarm({ alert, isAlone, show }: AlarmProps) {
  const t = texts.value;
  const { locale } = reader.value;
  const id = `alarm-${alert.id}`;
  const proof = [agreementOf(alert, t, locale), strongestOf(alert, t, locale)].filter((each) => each !== undefined);
  return (
    <article class={`alarm${alert.status === 'Actual' ? '' : ' is-exercise'}`} aria-labelledby={id}>
      <Band alert={alert} />
      <div class="inside">
        <h2 id={id}>
          <a href={`/alerts/${alert.id}`}>{titleOf(alert, t)}</a>
        </h2>
        {alert.shaking !== undefined && <p class="summary">{summaryOf(alert, now.value, t, locale)}</p>}
        <WarnedPlaces alert={alert} places={alert.places?.slice(0, MAX_PLACES) ?? []} />
        {proof.length > 0 && <p>{proof.join(' ')}</p>}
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
        {isAlone && <Told alert={alert.id} />}
      </div>
    </article>
  );
}
