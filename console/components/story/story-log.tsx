import { CauseForm } from './cause-form.tsx';
import { CommentForm } from './comment-form.tsx';
import { StoryList } from './story-list.tsx';
import type { Story } from './use-incident.ts';

/** What happened, in order of time, and the fields that add to it. */
export function StoryLog({ story }: { readonly story: Story }) {
  const { alert, incident, isLoaded, refresh, onAlertChange } = story;
  const explained = incident.alerts.findLast(({ cause }) => cause !== null) ?? incident.newest;
  return (
    <>
      <StoryList incident={incident} isLoaded={isLoaded} shownId={alert.id} />
      <CommentForm alert={incident.newest} onSent={refresh} />
      <CauseForm alert={explained} onAlertChange={onAlertChange} />
    </>
  );
}
