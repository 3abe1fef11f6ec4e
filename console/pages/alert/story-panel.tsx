import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { Panel } from '../../components/layout.tsx';
import { CommentForm } from '../../components/story/comment-form.tsx';
import { StoryFooter } from '../../components/story/story-footer.tsx';
import { StoryList } from '../../components/story/story-list.tsx';
import type { Incident } from '../../components/story/story-model.ts';
import { formatTimeZone } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

interface StoryPanelProps {
  readonly alert: AlertDetails;
  readonly incident: Incident;
  readonly isLoaded: boolean;
  readonly refresh: () => void;
}

export function StoryPanel({ alert, incident, isLoaded, refresh }: StoryPanelProps) {
  const timeZone = formatTimeZone(Date.parse(alert.began_at), userLocale.value);
  return (
    <Panel id="line" title={texts.value.alertPage.timeline} aside={timeZone}>
      <div class="body story-body">
        <StoryList incident={incident} isLoaded={isLoaded} shownId={alert.id} />
        <CommentForm alert={alert} onSent={refresh} />
      </div>
      <StoryFooter incident={incident} isLoaded={isLoaded} />
    </Panel>
  );
}
