import { useEffect, useRef, useState } from 'preact/hooks';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { PublicAlert, PublicPage as Page } from '../../../contracts/api/public.ts';
import type { Position } from '../../../core/geo/position.ts';
import { now } from '../../api/clock.ts';
import { Flag } from '../../app/flag.tsx';
import { switchTheme } from '../../app/theme.ts';
import { formatClock, formatMoment, formatZone, spanOf } from '../../format/times.ts';
import { boundsOf } from '../../map/bounds.ts';
import { Grip } from '../../map/grip.ts';
import { MapView } from '../../map/map-view.tsx';
import type { Scene } from '../../map/scene.ts';
import { agreementOf } from '../../pieces/alert-words.ts';
import { arrivalsOf, positionOf, secondsLeft } from '../../pieces/arrivals.ts';
import { Command } from '../../pieces/command.tsx';
import { Icon, severityIcon } from '../../pieces/icon.tsx';
import { PlaceCredit } from '../../pieces/place-credit.tsx';
import { language, languages, reader, speak, texts } from '../../texts/texts.ts';
import { areaOf, countMails, type Area, type Choice } from './area.ts';
import { Line } from './line.tsx';
import { nameOf } from './name-of.ts';
import { Subscribe } from './subscribe.tsx';
import { usePublicPage } from './use-public-page.ts';
import './public.css';

const MOST_ARRIVALS = 4;
const MOST_PLACES = 12;
const NONE: readonly MapDevice[] = [];
const PADDING = { top: 40, right: 40, bottom: 40, left: 40 };
const EMBED = `<iframe src="${location.origin}/embed" width="320" height="40" title="Earthquake alerts"></iframe>`;

/** Is it coming to me, and what do I do? */
export function PublicPage() {
  const t = texts.value;
  const { page: known, status } = usePublicPage();
  const { network, earthquake: current } = status;
  const title = current === undefined ? t.open[network] : nameOf(current, t);
  useEffect(() => {
    document.title = `${title} · Telltale`;
  }, [title]);
  const hint = {
    loading: '',
    unavailable: t.open.unavailableHint,
    offline: t.open.offlineHint,
    quiet: t.open.heard(known?.online ?? 0),
  }[network];
  const places = known?.places ?? [];
  const [choice, choose] = useState<Choice>({ radiusKm: 100 });
  const area = areaOf(choice, places, t.open.away);
  return (
    <>
      <header class="top">
        <span class="brand">
          <Flag /> Telltale
        </span>
        <div class="top-end">
          <time class="clock">
            {formatClock(now.value, reader.value)} <span>{formatZone(now.value, reader.value)}</span>
          </time>
          {languages
            .filter(({ id }) => id !== language.value)
            .map(({ id, name }) => (
              <button key={id} class="link" lang={id} onClick={() => speak(id)}>
                {name}
              </button>
            ))}
          <button class="btn bare square theme" aria-label={t.frame.theme} onClick={switchTheme}>
            <Icon name="theme" />
          </button>
        </div>
      </header>
      <main id="main" class="public page" tabIndex={-1}>
        <section class="panel hero" aria-label={t.frame.now}>
          <div>
            <div role="status">
              {current === undefined ? <State title={title} text={hint} /> : <Current alert={current} page={known} />}
              {current !== undefined && network !== 'quiet' && (
                <div class="state">
                  <p>
                    <b>{t.open[network]}.</b> {hint}
                  </p>
                </div>
              )}
            </div>
            {area !== undefined && (
              <Subscribe places={places} area={area} mails={countMails(known?.alerts ?? [], area)} choose={choose} />
            )}
          </div>
          {known !== undefined && (
            <Around
              alert={current}
              page={known}
              area={area}
              townId={choice.townId}
              move={(spot) => choose((before) => ({ ...before, spot }))}
            />
          )}
        </section>
        <div class="cols">
          {known !== undefined && (
            <Past alerts={known.alerts} isComplete={known.history_complete && network !== 'unavailable'} />
          )}
          <section class="panel" aria-labelledby="embed">
            <header>
              <h2 id="embed">{t.open.embed}</h2>
            </header>
            <div class="body embed">
              <Line status={status} />
              <Command text={EMBED} />
            </div>
          </section>
        </div>
        <p class="soft">{t.open.official}</p>
        <PlaceCredit />
      </main>
    </>
  );
}

function State({ title, text }: { readonly title: string; readonly text: string }) {
  return (
    <div class="state">
      <h1>{title}</h1>
      <p>{text}</p>
    </div>
  );
}

function Current({ alert, page }: { readonly alert: PublicAlert; readonly page: Page | undefined }) {
  const t = texts.value;
  const beganMs = Date.parse(alert.began_at);
  const arrivals = alert.wave === null ? [] : arrivalsOf(alert.wave, page?.places ?? []).slice(0, MOST_ARRIVALS);
  return (
    <>
      <div class={`band band-${alert.severity.toLowerCase()}`}>
        <Icon name={severityIcon(alert.severity)} /> {t.severity[alert.severity]}{' '}
        <time dateTime={alert.began_at}>
          {formatClock(beganMs, reader.value)}, {t.ago(spanOf((now.value - beganMs) / 1000))}
        </time>
      </div>
      <div class="state">
        <h1>{nameOf(alert, t)}</h1>
        <p class="do">{t.open.todo}</p>
        <div class="reach">
          <h2>{t.alert.shakingArrives}</h2>
          <ul>
            {arrivals.map(({ place, atMs }) => {
              const left = secondsLeft(atMs, now.value);
              return (
                <li key={place.id}>
                  <span>{place.name}</span>
                  <b>{left > 0 ? t.alert.in(left) : t.alert.passed}</b>
                </li>
              );
            })}
          </ul>
        </div>
      </div>
    </>
  );
}

interface AroundProps {
  readonly alert: PublicAlert | undefined;
  readonly page: Page;
  readonly area: Area | undefined;
  /** Chosen from the list: the map shows it. */
  readonly townId: string | undefined;
  readonly move: (spot: Position) => void;
}

function Around({ alert, page, area, townId, move }: AroundProps) {
  const t = texts.value;
  const wave = alert?.wave ?? null;
  const middle = page.places.find(({ id }) => id === townId);
  const places = [...new Set([...(middle === undefined ? [] : [middle]), ...page.places.slice(0, MOST_PLACES)])];
  const arrivals = new Map(wave === null ? [] : arrivalsOf(wave, places).map(({ place, atMs }) => [place.id, atMs]));
  const scene: Scene = {
    wave,
    isExercise: false,
    votes: [],
    alerts: [],
    places: places.map(({ id, name, position }) => ({
      ...{ id, name, position: positionOf(position) },
      shakingAtMs: arrivals.get(id) ?? null,
    })),
    devices: [],
    isSmall: false,
    area: area && { position: area.position, radiusM: area.radiusKm * 1000 },
  };
  const seen = [...places.map(({ position }) => position), ...(wave === null ? [] : [wave.origin])];
  const grip = useRef<Grip | undefined>(undefined);
  useEffect(() => {
    if (area !== undefined) grip.current?.show(area.position, t.open.middle(area.name));
  }, [area?.position.lat, area?.position.lon, area?.name, t]);
  return (
    <MapView
      devices={NONE}
      scene={scene}
      view={boundsOf(seen)}
      padding={PADDING}
      label={t.open.map}
      onReady={(map) => {
        if (area === undefined) return;
        grip.current = new Grip(map, area.position, move);
        grip.current.show(area.position, t.open.middle(area.name));
      }}
    />
  );
}

function Past({ alerts, isComplete }: { readonly alerts: readonly PublicAlert[]; readonly isComplete: boolean }) {
  const t = texts.value;
  return (
    <section class="panel" aria-labelledby="past">
      <header>
        <h2 id="past">{t.open.past}</h2>
        <span class="end">{t.open.days}</span>
      </header>
      {!isComplete && <p class="body soft">{t.open.incomplete}</p>}
      {alerts.length === 0 ? (
        isComplete && <p class="body soft">{t.open.none}</p>
      ) : (
        <table class="table cards past">
          <thead>
            <tr>
              <th>{t.open.when}</th>
              <th>{t.open.severity}</th>
              <th>{t.open.alert}</th>
              <th>{t.open.what}</th>
            </tr>
          </thead>
          <tbody>
            {alerts.map((alert) => (
              <tr key={alert.id}>
                <td>{formatMoment(Date.parse(alert.began_at), reader.value, now.value)}</td>
                <td>
                  <span class={`sev sev-${alert.severity.toLowerCase()}`}>
                    <Icon name={severityIcon(alert.severity)} /> {t.severity[alert.severity]}
                  </span>
                </td>
                <td>
                  {nameOf(alert, t)}
                  <small>{agreementOf({ ...alert, device: null, strongest: null }, t, reader.value.locale)}</small>
                </td>
                <td>
                  {alert.state === 'active'
                    ? t.open.goesOn
                    : alert.state === 'cancelled'
                      ? t.open.wrong(alert.reason)
                      : t.open.over}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}
