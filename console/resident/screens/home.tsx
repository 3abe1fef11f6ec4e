import type { ComponentChildren } from 'preact';
import { selectNews, type LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import type { Alarm, LiveFeed, Push } from '../seams.ts';
import { place, texts, town } from '../state/choices.ts';
import { findRecentCancellation } from '../state/earthquakes.ts';
import { decideReadiness } from '../state/network.ts';
import { selectUnwarned, withFindings } from '../state/official.ts';
import { linkTo } from '../state/route.ts';
import type { Status } from '../state/watch-status.ts';
import { describeTime } from '../texts/describe.ts';
import { Advice, AdviceAfterwards } from './advice.tsx';
import { confirmed } from './confirmation.tsx';
import { EarthquakeList } from './earthquake-list.tsx';
import { EarthquakeReport } from './earthquake-report.tsx';
import { EmailForm } from './email-form.tsx';
import { NetworkLine } from './network-line.tsx';
import { PlacePicker, withPlace } from './place-picker.tsx';
import { PreferencesForm } from './preferences.tsx';
import { PushControl } from './push-control.tsx';

const MAX_OTHERS = 3;

export interface AppProps {
  readonly feed: LiveFeed;
  readonly alarm: Alarm;
  readonly push: Push;
  readonly status: Status;
}

export function Home({ feed, alarm, push, status }: AppProps) {
  const t = texts.value;
  const page = status.page.value;
  const known = feed.earthquakes.value.filter(({ purpose }) => purpose !== 'test');
  const earthquakes = withFindings(known, page?.alerts ?? [], place.value, status.nowMs.value);
  // A first visit explains the page, rather than a rehearsal.
  const reported = earthquakes.filter(({ purpose }) => purpose === 'actual' || place.value !== undefined);
  const { headline, above, below } = selectNews(reported, selectUnwarned(page, place.value), status.nowMs.value);
  const network = status.network.value;
  const cancelled = findRecentCancellation(page?.alerts ?? [], status.nowMs.value);
  const apps = Object.entries({ ntfy: town.value.ntfy_url, Telegram: town.value.telegram_url }).filter(([, to]) => to);
  const appNames = apps.map(([app]) => app);
  const hasEmail = page?.sends_email !== false;
  const isOut = network === 'off' || network === 'unavailable';
  const isImpaired = decideReadiness(network) !== 'on' && network !== 'distant';
  const needsOwnAdvice = above !== undefined && 'time' in above && headline?.exposure.isReached !== true;
  return (
    <div class="columns">
      <div class="stack">
        {(headline ?? above) && isImpaired && (
          <p class="notice">
            <b>{t.network[network][0]}.</b>
          </p>
        )}
        {confirmed.value !== undefined && (
          <p class="notice good" role="status">
            {confirmed.value}{' '}
            <button class="link" onClick={() => feed.startTest()}>
              {t.alarm.test}
            </button>
          </p>
        )}
        {cancelled?.state === 'cancelled' &&
          earthquakes.some(({ id, exposure }) => id === cancelled.id && exposure.isReached) && (
            <p class="notice calm" role="status">
              <b>
                {t.warning.cancelled}, {describeTime(Date.parse(cancelled.ended_at ?? ''), status.nowMs.value)}.
              </b>{' '}
              {t.quake.cancelled(cancelled.reason)}
            </p>
          )}
        {above && (
          <div class="notice calm" role="status">
            <EarthquakeList earthquakes={[above]} status={status} />
          </div>
        )}
        {needsOwnAdvice && <AdviceAfterwards earthquakes={earthquakes} />}
        {headline ? (
          <EarthquakeReport
            earthquake={headline}
            details={status.detailsOf(headline.id)}
            status={status}
            all={earthquakes}
          />
        ) : (
          <h1>{isOut ? t.title : t.pitch}</h1>
        )}
        {!headline && <NetworkLine status={status} />}
        {below.length > 0 && (
          <div class="notice calm">
            <EarthquakeList earthquakes={below.slice(0, MAX_OTHERS)} status={status} />
          </div>
        )}
        {!headline && isOut && <Advice />}
        {network === 'off' && alarm.state.value !== 'off' && (
          <button class="button" onClick={() => alarm.disable()}>
            {t.alarm.disable}
          </button>
        )}
      </div>
      {network !== 'off' && (
        <div class="stack">
          {headline && (network === 'working' || network === 'loading') && <NetworkLine status={status} />}
          {(place.value !== undefined || !headline) && <PlacePicker nearby={page?.places ?? []} />}
          <PushControl push={push} readiness={decideReadiness(network)} />
          {alarm.state.value === 'on' && (
            <p
              class={
                alarm.keepsScreenOn.value && (network === 'working' || network === 'demo') ? 'notice good' : 'notice'
              }
              role="status"
            >
              <b>{t.alarm[network === 'uncovered' ? network : decideReadiness(network)]}</b>{' '}
              {!alarm.keepsScreenOn.value && t.alarm.mayLock}
            </p>
          )}
          <div class="rows">
            <Row title={t.preferences.title}>
              <PreferencesForm />
            </Row>
            <Row title={t.alarm.title}>
              <p>{t.alarm.how}</p>
              {alarm.state.value === 'off' ? (
                <button class="button" onClick={withPlace(() => alarm.enable())}>
                  {t.alarm.enable}
                </button>
              ) : (
                <button class="button" onClick={() => alarm.disable()}>
                  {t.alarm.disable}
                </button>
              )}
            </Row>
            {(hasEmail || apps.length > 0) && (
              <Row title={hasEmail ? t.channels.title(appNames) : appNames.join(', ')}>
                {apps.map(([app, to]) => (
                  <a key={app} class="button" href={to ?? ''} target="_blank" rel="noreferrer">
                    {t.channels.open(app)}
                  </a>
                ))}
                {hasEmail && <EmailForm alerts={page?.alerts} />}
              </Row>
            )}
            <button class="row" onClick={() => feed.startTest()}>
              {t.alarm.test}
            </button>
            {(headline !== undefined || !isOut) && (
              <Row title={t.advice.title}>
                <Advice />
              </Row>
            )}
            {page && (
              <Row title={t.quake.recent}>
                <Recent earthquakes={earthquakes} status={status} />
              </Row>
            )}
            {page?.has_track_record && (
              <a class="row" {...linkTo('/public/track-record')}>
                {t.quake.trackRecord}
              </a>
            )}
          </div>
        </div>
      )}
    </div>
  );
}

function Row({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <details>
      <summary class="row">{title}</summary>
      <div class="stack">{children}</div>
    </details>
  );
}

interface RecentProps {
  readonly earthquakes: readonly LocalEarthquake[];
  readonly status: Status;
}

function Recent({ earthquakes, status }: RecentProps) {
  const t = texts.value.quake;
  const isComplete = status.page.value?.history_complete === true && status.network.value !== 'unavailable';
  const unwarned = selectUnwarned(status.page.value, place.value);
  if (earthquakes.length + unwarned.length === 0) return <p>{isComplete ? t.none : t.incomplete}</p>;
  return (
    <>
      {!isComplete && <p>{t.incomplete}</p>}
      <EarthquakeList earthquakes={[...earthquakes, ...unwarned]} status={status} />
    </>
  );
}
