import { useRef, useState } from 'preact/hooks';
import type { Alert, AlertDetails } from '../../../contracts/api/alerts.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { me } from '../../api/session.ts';
import { isAcknowledgeLink } from '../../app/acknowledge-link.ts';
import { spanOf } from '../../format/times.ts';
import { agreementOf, strongestOf, titleOf } from '../../pieces/alert-words.ts';
import { positionOf, shakingAt } from '../../pieces/arrivals.ts';
import { takeAlert } from '../../pieces/take-alert.ts';
import { reader, texts, type Texts } from '../../texts/texts.ts';
import { AcknowledgeDialog } from './acknowledge-dialog.tsx';
import { CancelDialog } from './cancel-dialog.tsx';

interface LeadProps {
  readonly alert: AlertDetails;
  readonly places: readonly Place[];
  readonly show: (alert: Alert) => void;
}

const HOUR_MS = 3_600_000;

/** A sentence, and what one can do. */
export function Lead({ alert, places, show }: LeadProps) {
  const t = texts.value;
  const { locale } = reader.value;
  const length = useRef<HTMLSelectElement>(null);
  const [isCancelling, setCancelling] = useState(false);
  const proof = agreementOf(alert, t, locale, 1) ?? strongestOf(alert, t, locale);
  const rest = [alert.agreement && t.one.itTakes(alert.agreement.needed), warningOf(alert, places, t)];
  const isViewer = me.value?.role === 'viewer';
  const mayAct = alert.state === 'active' && !isViewer;
  const wantsAcknowledge = isAcknowledgeLink() && alert.state === 'active' && alert.acknowledged === null;
  return (
    <header class="lead">
      <div>
        <h1>{titleOf(alert, t)}</h1>
        <p class="why">
          <b>{proof}</b> {rest.filter(Boolean).join(' ')}
        </p>
        {wantsAcknowledge && isViewer && (
          <p class="why" role="status">
            <b>{t.alert.needsOperator}</b>
          </p>
        )}
      </div>
      {mayAct && (
        <div class="do">
          <span class="take">
            <button
              class="btn main"
              onClick={() => void takeAlert(alert, Number(length.current?.value) || undefined, show)}
            >
              {t.alert.take}
            </button>
            <select ref={length} class="select" aria-label={t.one.howLong}>
              <option value={HOUR_MS}>{t.one.forHour}</option>
              <option value={8 * HOUR_MS}>{t.one.forShift}</option>
              <option value="">{t.one.toEnd}</option>
            </select>
          </span>
          {!alert.spans_other_zones && (
            <button class="btn" onClick={() => setCancelling(true)}>
              {t.one.cancel}
            </button>
          )}
          {wantsAcknowledge && <AcknowledgeDialog alert={alert} show={show} />}
          {isCancelling && <CancelDialog alert={alert} show={show} closed={() => setCancelling(false)} />}
        </div>
      )}
    </header>
  );
}

/** How long before strong shaking the most important place was told. */
function warningOf({ wave, raised_at: raisedAt }: Alert, places: readonly Place[], t: Texts): string | undefined {
  const [place] = places;
  if (wave === null || place === undefined) return undefined;
  const seconds = (shakingAt(wave, positionOf(place.position)) - Date.parse(raisedAt)) / 1000;
  return seconds < 1 ? undefined : t.one.warned(place.name, t.span(spanOf(seconds)));
}
