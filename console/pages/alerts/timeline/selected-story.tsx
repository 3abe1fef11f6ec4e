import { useEffect, useState } from 'preact/hooks';
import { LoadFailure, Loading } from '../../../components/async-content.tsx';
import { IncidentStory } from '../../../components/story/incident-story.tsx';
import { useStory } from '../../../components/story/use-incident.ts';

/** The story of a bar. A recurrence has one bar, which opens at its newest crossing. */
export function SelectedStory({ alertId }: { readonly alertId: string }) {
  const [crossingId, setCrossingId] = useState<string>();
  const { story, error, reload } = useStory(crossingId ?? alertId);
  const lastId = story?.alert.last_crossing?.id;
  // Following later crossings would discard a comment that is being written.
  useEffect(() => setCrossingId((shown) => shown ?? lastId), [lastId]);
  if (story !== undefined) return <IncidentStory story={story} />;
  return error === undefined ? <Loading /> : <LoadFailure error={error} reload={reload} />;
}
