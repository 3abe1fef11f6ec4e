import { useEffect, useRef, useState } from 'preact/hooks';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { PublicAlert, PublicStatusPage as Page } from '../../../contracts/api/public.ts';
import type { Position } from '../../../core/geo/position.ts';
import { now } from '../../api/clock.ts';
import { Logo } from '../../app/logo.tsx';
import { toggleTheme } from '../../app/theme.ts';
import { describeQuorum } from '../../components/alert-text.ts';
import { SeverityBadge } from '../../components/badges.tsx';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { describeMagnitude, summariseEarthquake } from '../../components/earthquake.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { selectLandmarks } from '../../components/landmarks.ts';
import { useDocumentTitle, Panel, Table } from '../../components/layout.tsx';
import { PlaceAttribution } from '../../components/place-credit.tsx';
import { WarnedPlaces } from '../../components/warned-places.tsx';
import { formatTimeOfDay, formatDateTime, formatTimeZone, roundDuration } from '../../format/times.ts';
import { language, languages, userLocale, setLanguage, texts } from '../../i18n/texts.ts';
import { toScenePlaces } from '../../map/alert-scene.ts';
import { boundingBox, earthquakeBounds } from '../../map/bounds.ts';
import { DraggableMarker } from '../../map/draggable-marker.ts';
import { intensityAreas } from '../../map/intensity-rings.ts';
import { MapView } from '../../map/map-view.tsx';
import type { MapScene } from '../../map/scene.ts';
import { formatPublicAlertTitle } from './alert-title.ts';
import { toSubscriptionArea, type SubscriptionArea, type AreaSelection, warnedPlacesForSubscriber } from './area.ts';
import { findRecentAlertCancellation, rankActiveEarthquakes } from './public-status.ts';
import { PublicStatusLine } from './status-line.tsx';
import { SubscribeForm } from './subscribe-form.tsx';
import { usePublicStatus } from './use-public-page.ts';
import './public.css';

const MAX_PLACES = 6;
const MAX_OTHERS = 3;

interface EarthquakesProps {
  readonly leading: PublicAlert;
  /** Other active earthquakes, such as aftershocks. */
  readonly others: readonly PublicAlert[];
  /** The resident's area, once selected. */
  readonly own: SubscriptionArea | undefined;
}

function ActiveEarthquakes({ leading, others, own }: EarthquakesProps) {
  const t = texts.value;
  const localeSettings = userLocale.value;
  const beganMs = Date.parse(leading.began_at);
  const summarise = (alert: PublicAlert): string =>
    summariseEarthquake(alert, now.value, t, localeSettings.locale, own && warnedPlacesForSubscriber(alert, own)[0]);
  return (
    <>
      <div class={`band band-${leading.severity.toLowerCase()}`}>
        <Icon name={severityIcon(leading.severity)} /> {t.severity[leading.severity]}{' '}
        <time dateTime={leading.began_at} aria-live="off">
          {t.earthquake.beganAt} {formatTimeOfDay(beganMs, localeSettings)},{' '}
          {t.ago(roundDuration((now.value - beganMs) / 1000))}
        </time>
      </div>
      <div class="state">
        <h1>{formatPublicAlertTitle(leading, t)}</h1>
        {leading.shaking !== undefined && (
          <p class="summary" aria-live="off">
            {summarise(leading)}
          </p>
        )}
        <p class="advice">{t.publicPage.safetyAdvice}</p>
        <WarnedPlaces alert={leading} places={warnedPlacesForSubscriber(leading, own).slice(0, MAX_PLACES)} />
        {others.length > 0 && <h2>{t.earthquake.alsoActive}</h2>}
        {others.slice(0, MAX_OTHERS).map((alert) => (
          <p key={alert.id}>
            <b>{formatPublicAlertTitle(alert, t)}.</b> <span aria-live="off">{summarise(alert)}</span>
          </p>
        ))}
      </div>
    </>
  );
}

const NONE: readonly MapDevice[] = [];
const PADDING = { top: 40, right: 40, bottom: 40, left: 40 };
const EMBED = `<iframe src="${location.origin}/embed" width="320" height="40" title="Earthquake alerts"></iframe>`;

/** The public page for residents: current earthquakes, safety advice, subscription form and history. */
export function PublicPage() {
  const t = texts.value;
  const { page, status } = usePublicStatus();
  const { network } = status;
  const places = page?.places ?? [];
  const [choice, choose] = useState<AreaSelection>({ radiusKm: 100 });
  const area = toSubscriptionArea(choice, places, t.publicPage.distanceFrom);
  const own = choice.townId === undefined && choice.spot === undefined ? undefined : area;
  const [current, ...others] = rankActiveEarthquakes(page?.alerts ?? [], now.value, own);
  const cancelled = findRecentAlertCancellation(page?.alerts ?? [], now.value);
  const title =
    current === undefined
      ? t.publicPage[cancelled === undefined ? network : 'cancelled']
      : formatPublicAlertTitle(current, t);
  useDocumentTitle(title);
  const hint = {
    loading: '',
    unavailable: t.publicPage.unavailableHint,
    offline: t.publicPage.offlineHint,
    undetected: t.publicPage.undetectedHint,
    unverified: t.publicPage.unverifiedHint,
    quiet: t.publicPage.sensorsOnline(page?.stations_online ?? 0),
  }[network];
  return (
    <>
      <header class="top">
        <span class="brand">
          <Logo /> Telltale
        </span>
        <div class="top-end">
          <time class="clock">
            {formatTimeOfDay(now.value, userLocale.value)} <span>{formatTimeZone(now.value, userLocale.value)}</span>
          </time>
          {languages
            .filter(({ id }) => id !== language.value)
            .map(({ id, name }) => (
              <button key={id} class="link" lang={id} onClick={() => setLanguage(id)}>
                {name}
              </button>
            ))}
          <button class="btn bare square theme" aria-label={t.frame.theme} onClick={toggleTheme}>
            <Icon name="theme" />
          </button>
        </div>
      </header>
      <main id="main" class="public page" tabIndex={-1}>
        <section class="panel hero" aria-label={t.frame.now}>
          <div>
            <div role="status">
              {current === undefined ? (
                <NetworkStatus
                  title={title}
                  text={
                    cancelled === undefined
                      ? hint
                      : t.publicPage.cancelledHint(formatTimeOfDay(cancelled.atMs, userLocale.value), cancelled.reason)
                  }
                />
              ) : (
                <ActiveEarthquakes leading={current} others={others} own={own} />
              )}
              {(cancelled !== undefined || (current !== undefined && network !== 'quiet' && network !== 'loading')) && (
                <div class="state">
                  <p>
                    <b>{t.publicPage[network]}.</b> {hint}
                  </p>
                </div>
              )}
            </div>
            <p class="unofficial">{t.publicPage.disclaimer}</p>
            {area !== undefined && (
              <SubscribeForm places={places} area={area} alerts={page?.alerts ?? []} choose={choose} />
            )}
          </div>
          {page !== undefined && (
            <AreaMap
              alert={current}
              page={page}
              area={area}
              townId={choice.townId}
              move={(spot) => choose((before) => ({ ...before, spot }))}
            />
          )}
        </section>
        <div class="cols">
          {page !== undefined && (
            <AlertHistory alerts={page.alerts} isComplete={page.history_complete && network !== 'unavailable'} />
          )}
          <Panel id="embed" title={t.publicPage.embed}>
            <div class="body embed">
              <PublicStatusLine status={status} />
              <CopyableCode text={EMBED} />
            </div>
          </Panel>
        </div>
        <PlaceAttribution />
      </main>
    </>
  );
}

function NetworkStatus({ title, text }: { readonly title: string; readonly text: string }) {
  return (
    <div class="state">
      <h1>{title}</h1>
      <p>{text}</p>
    </div>
  );
}

interface AreaMapProps {
  readonly alert: PublicAlert | undefined;
  readonly page: Page;
  readonly area: SubscriptionArea | undefined;
  /** The town selected in the list, which the map must show. */
  readonly townId: string | undefined;
  readonly move: (spot: Position) => void;
}

function AreaMap({ alert, page, area, townId, move }: AreaMapProps) {
  const t = texts.value;
  const wave = alert?.wave ?? null;
  const middle = page.places.find(({ id }) => id === townId);
  const places = [...new Set([...(middle === undefined ? [] : [middle]), ...selectLandmarks(page.places)])];
  const scene: MapScene = {
    wave,
    intensity: intensityAreas(alert?.shaking),
    isExercise: false,
    votes: [],
    alerts: [],
    places: toScenePlaces(alert, places),
    devices: [],
    isSmall: false,
    area: area && { position: area.position, radiusM: area.radiusKm * 1000 },
  };
  // Keep a selected town in view, because the resident can drag its area.
  const view =
    (townId === undefined && alert && earthquakeBounds(alert)) ||
    boundingBox([...places.map(({ position }) => position), ...(wave === null ? [] : [wave.origin])]);
  const marker = useRef<DraggableMarker | undefined>(undefined);
  useEffect(() => {
    if (area !== undefined) marker.current?.show(area.position, t.publicPage.centre(area.name));
  }, [area?.position.lat, area?.position.lon, area?.name, t]);
  return (
    <MapView
      devices={NONE}
      scene={scene}
      view={view}
      padding={PADDING}
      label={t.publicPage.map}
      onReady={(map) => {
        if (area === undefined) return;
        marker.current = new DraggableMarker(map, area.position, move);
        marker.current.show(area.position, t.publicPage.centre(area.name));
      }}
    />
  );
}

function AlertHistory({
  alerts,
  isComplete,
}: {
  readonly alerts: readonly PublicAlert[];
  readonly isComplete: boolean;
}) {
  const t = texts.value;
  return (
    <Panel id="past" title={t.publicPage.past} aside={t.publicPage.historyPeriod}>
      {!isComplete && <p class="body soft">{t.publicPage.incomplete}</p>}
      {alerts.length === 0 ? (
        isComplete && <p class="body soft">{t.publicPage.none}</p>
      ) : (
        <Table
          class="cards past"
          columns={[t.publicPage.when, t.publicPage.severity, t.publicPage.alert, t.publicPage.outcome]}
        >
          {alerts.map((alert) => (
            <tr key={alert.id}>
              <td>{formatDateTime(Date.parse(alert.began_at), userLocale.value, now.value)}</td>
              <td>
                <SeverityBadge severity={alert.severity} />
              </td>
              <td>
                {formatPublicAlertTitle(alert, t)}
                <small>
                  {describeMagnitude(alert, t, userLocale.value.locale)}{' '}
                  {describeQuorum(alert, t, userLocale.value.locale)}
                </small>
              </td>
              <td>
                {alert.state === 'active'
                  ? t.publicPage.ongoing
                  : alert.state === 'cancelled'
                    ? t.publicPage.falseAlarm(alert.reason)
                    : t.publicPage.earthquake}
              </td>
            </tr>
          ))}
        </Table>
      )}
    </Panel>
  );
}
