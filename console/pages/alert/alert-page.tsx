import { useEffect } from 'preact/hooks';
import { alertDetailsSchema, waveformsSchema, type Alert } from '../../../contracts/api/alerts.ts';
import { ask } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { alertChanges } from '../../live/live-alerts.ts';
import { titleOf } from '../../components/alert-words.ts';
import { Band } from '../../components/band.tsx';
import { WaitingPage } from '../../components/loaded.tsx';
import { loadPlaces } from '../../components/load-places.ts';
import { useDeliveries } from '../../components/use-deliveries.ts';
import { texts } from '../../i18n/texts.ts';
import { Cause } from './cause.tsx';
import { Comments } from './comments.tsx';
import { ExpectedShaking } from './expected-shaking.tsx';
import { Lead } from './lead.tsx';
import { Section } from './section.tsx';
import { Source } from './source.tsx';
import { Timeline } from './timeline.tsx';
import { Told } from './told.tsx';
import { Votes } from './votes.tsx';
import { Where } from './where.tsx';
import './alert.css';

/** Readings are still being stored while it goes on. */
const WAVEFORMS_EVERY_MS = 10_000;

/** Why was this told, and how much warning did people have? */
export function AlertPage({ id }: { readonly id: string }) {
  const t = texts.value;
  const path = `/v1/alerts/${encodeURIComponent(id)}`;
  const details = useResource(id, (signal) => ask(alertDetailsSchema, path, { signal }), 30_000);
  const waveforms = useResource(
    `${id} waveforms`,
    (signal) => ask(waveformsSchema, `${path}/waveforms`, { signal }),
    WAVEFORMS_EVERY_MS,
  );
  const places = useResource('places', loadPlaces);
  const deliveries = useDeliveries(id);
  const changes = alertChanges.value;
  useEffect(() => {
    if (changes > 0) details.refresh();
  }, [changes]);
  const alert = details.data.value;
  const title = alert && titleOf(alert, t);
  useEffect(() => {
    document.title = `${title ?? t.frame.alerts} · Telltale`;
  }, [title, t]);

  if (alert === undefined) return <WaitingPage error={details.error.value} reload={details.reload} />;
  const show = (changed: Alert): void => details.change((known) => ({ ...known, ...changed }));
  const traces = waveforms.data.value;
  const known = places.data.value ?? [];
  return (
    <main id="main" class={`alert${alert.status === 'Actual' ? '' : ' is-exercise'}`} tabIndex={-1}>
      <Band alert={alert} says />
      <div class="page">
        <Lead alert={alert} show={show} />
        <div class="cols">
          <div>
            <ExpectedShaking alert={alert} />
            <Votes alert={alert} waveforms={traces} />
            <Section alert={alert} waveforms={traces} />
            <Source alert={alert} />
          </div>
          <div>
            <Where alert={alert} places={known} />
            <Comments alert={alert} reload={details.reload} />
            <Cause alert={alert} show={show} />
            <Told deliveries={deliveries} />
            <Timeline alert={alert} deliveries={deliveries ?? []} />
          </div>
        </div>
      </div>
    </main>
  );
}
