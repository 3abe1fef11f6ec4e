import { useEffect, useRef } from 'preact/hooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { serverNowMs } from '../../api/clock.ts';
import { currentUrl, navigate } from '../../app/router.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { fleetViews, type OverviewView } from '../../live/overview.ts';

interface Views {
  readonly views: readonly OverviewView[];
  /** Undefined until the fleet is known. */
  readonly view: OverviewView | undefined;
}

/** The view in the URL's fragment, or the default. @param earthquakes the active alerts that are drawn on the map */
export function useOverviewView(earthquakes: readonly Alert[]): Views {
  const fitting = fleetViews.value ?? [];
  const views = earthquakes.length === 0 || fitting.includes('map') ? fitting : (['map', ...fitting] as const);
  const view = views.find((each) => `#${each}` === currentUrl.value.hash) ?? views[0];
  // A new actual earthquake returns to the map, once. One that was active when the page opened does not.
  const openedMs = useRef(serverNowMs());
  const newest = earthquakes.find(
    ({ status, raised_at: raisedAt }) => status === 'Actual' && Date.parse(raisedAt) > openedMs.current,
  );
  useEffect(() => {
    if (newest !== undefined && view !== 'map') navigate('/');
  }, [newest?.id]);
  return { views, view };
}

export function ViewTabs({ views, view, hasWarningTime }: Views & { readonly hasWarningTime: boolean }) {
  const t = overviewTexts.value;
  if (views.length < 2) return null;
  return (
    <nav class="views" aria-label={t.view}>
      {views.map((each) => (
        <a key={each} href={`/#${each}`} aria-current={each === view ? 'true' : undefined}>
          {t.views[each]}
        </a>
      ))}
      {hasWarningTime && (
        <a class="end" href="/devices/blind-spots">
          {t.warningTime}
        </a>
      )}
    </nav>
  );
}
