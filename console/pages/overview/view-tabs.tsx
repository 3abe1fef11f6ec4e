import { overviewTexts } from '../../i18n/overview.ts';
import { fleetViews, overview } from '../../live/overview.ts';

const VIEWS = ['map', 'traces'] as const;

export function ViewTabs({ view }: { readonly view: (typeof VIEWS)[number] }) {
  const t = overviewTexts.value;
  if (view === 'map' && fleetViews.value?.includes('traces') !== true) return null;
  return (
    <nav class="section-nav views" aria-label={t.view}>
      {VIEWS.map((each) => (
        <a key={each} href={`/#${each}`} aria-current={each === view ? 'true' : undefined}>
          {t.views[each]}
        </a>
      ))}
      {overview.value?.detects_earthquakes === true && (
        <a class="end" href="/devices/blind-spots">
          {t.warningTime}
        </a>
      )}
    </nav>
  );
}
