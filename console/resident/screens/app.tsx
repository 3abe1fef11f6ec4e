import { useEffect, useState } from 'preact/hooks';
import { GEONAMES_ATTRIBUTION } from '../../../contracts/api/geonames-attribution.ts';
import {
  isAfterDrill,
  isAftermath,
  selectWarnings,
  type LocalEarthquake,
} from '../../../core/place-warning/briefing.ts';
import { toLocalWarning, wordWarning } from '../../../core/residents/wording.ts';
import type { Alarm } from '../seams.ts';
import { chooseLanguage, language, place, texts, town } from '../state/choices.ts';
import { request } from '../state/request.ts';
import { earthquakePath, linkTo, url } from '../state/route.ts';
import { recall, remember } from '../state/storage.ts';
import { Confirmation } from './confirmation.tsx';
import { EarthquakePage } from './earthquake-page.tsx';
import { Home, type AppProps } from './home.tsx';
import type { RecordPage } from './record-page.tsx';
import { WarningScreen } from './warning.tsx';

/** A closed warning returns when it is cancelled, or once the resident has chosen a place. */
const keyOf = ({ id, withdrawnMs }: LocalEarthquake): string => [id, withdrawnMs, place.value?.lat].join();

/** Once for each browser, also if the warning returns after a reload. */
function reportHeard(id: string): void {
  if (recall('heard') === id) return;
  void request(`/v1${earthquakePath(id)}/heard`, {}).then(({ ok }) => ok && remember('heard', id));
}

/** Loaded on demand, because no warning needs it. */
function LazyRecordPage({ path }: { readonly path: string }) {
  const [loaded, setLoaded] = useState<{ readonly RecordPage: typeof RecordPage } | 'failed'>();
  useEffect(() => void import('./record-page.tsx').then(setLoaded, () => setLoaded('failed')), []);
  return loaded === 'failed' ? <h1>{texts.value.failed}</h1> : loaded ? <loaded.RecordPage path={path} /> : null;
}

export function App(props: AppProps) {
  const { feed, alarm, status } = props;
  const [closed, setClosed] = useState<readonly string[]>([]);
  const earthquakes = feed.earthquakes.value;
  const nowMs = status.nowMs.value;
  const [shown, ...others] = selectWarnings(earthquakes, nowMs).filter((each) => !closed.includes(keyOf(each)));
  const name = town.value.name || texts.value.title;
  const title = shown ? wordWarning(toLocalWarning({ ...shown, announce: undefined }), language.value, 0).title : name;
  useEffect(() => void (document.title = title), [title]);

  if (shown !== undefined) {
    const close = (): void => {
      alarm.silence();
      if (shown.purpose === 'drill') reportHeard(shown.id);
      if (shown.purpose === 'test') feed.endTest();
      else setClosed([...closed, keyOf(shown)]);
    };
    return (
      <WarningScreen
        key={shown.id}
        warning={shown}
        others={others}
        isAfterDrill={isAfterDrill(earthquakes, nowMs)}
        isAftermath={isAftermath(earthquakes, nowMs)}
        status={status}
        alarm={alarm}
        close={close}
      />
    );
  }

  const { pathname, hash } = url.value;
  const id = /^\/public\/earthquakes\/([^/]+)/.exec(pathname)?.[1];
  const token = /^#confirm=(.+)/.exec(hash)?.[1];
  const { other } = texts.value;
  return (
    <div class="page">
      <header>
        <a {...linkTo('/public')}>{name}</a>
        <button class="link" lang={other.id} onClick={() => chooseLanguage(other.id)}>
          {other.name}
        </button>
      </header>
      <main id="main" tabIndex={-1}>
        <AlarmNotice alarm={alarm} />
        {token !== undefined ? (
          <Confirmation token={token} />
        ) : /^\/public\/(track-record|earthquakes\/[^/]+\/report)$/.test(pathname) ? (
          <LazyRecordPage key={pathname} path={pathname} />
        ) : id !== undefined ? (
          <EarthquakePage key={id} id={id} status={status} earthquakes={earthquakes} />
        ) : (
          <Home {...props} />
        )}
      </main>
      <Footer />
    </div>
  );
}

/** Without a warning, the alarm sounds only to say that it is disconnected. */
function AlarmNotice({ alarm }: { readonly alarm: Alarm }) {
  const t = texts.value.alarm;
  if (alarm.isSounding.value)
    return (
      <button class="button attention" onClick={() => alarm.silence()}>
        {t.silence}
      </button>
    );
  if (alarm.state.value !== 'needs-tap') return null;
  return (
    <button class="button attention" onClick={() => void alarm.enable()}>
      {t.needsTap}
    </button>
  );
}

function Footer() {
  const t = texts.value.footer;
  const { source, licence } = GEONAMES_ATTRIBUTION;
  return (
    <footer>
      {town.value.contact && (
        <p>
          {t.runBy} {town.value.contact}
        </p>
      )}
      <p>{t.disclaimer}</p>
      <p>
        {t.placeNames} <a href={source.url}>{source.name}</a>, <a href={licence.url}>{licence.name}</a>
      </p>
    </footer>
  );
}
