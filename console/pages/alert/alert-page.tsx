import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { lazy } from '../../app/lazy.tsx';
import { formatAlertTitle } from '../../components/alert-text.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { IncidentStory } from '../../components/story/incident-story.tsx';
import { useStory } from '../../components/story/use-incident.ts';
import { texts } from '../../i18n/texts.ts';

const EarthquakePage = lazy(async () => (await import('./earthquake-page.tsx')).EarthquakePage);

/** The story of an alert's incident. Alerts of a network of stations have the earthquake page instead. */
export function AlertPage({ id }: { readonly id: string }) {
  const t = texts.value;
  const { story, error, reload } = useStory(id);
  useDocumentTitle(story ? formatAlertTitle(story.alert, t) : t.frame.alerts);
  if (story === undefined) return <LoadingPage error={error} reload={reload} />;
  if (isEarthquakeAlert(story.alert) || story.alert.rule.kind === 'quorum') return <EarthquakePage story={story} />;
  return (
    <main id="main" class="page story-page" tabIndex={-1}>
      <IncidentStory story={story} isPage />
    </main>
  );
}
