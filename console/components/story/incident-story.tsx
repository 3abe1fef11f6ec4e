import { useState } from 'preact/hooks';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { capitaliseClause } from '../../../core/text/capitalise-clause.ts';
import { lazy } from '../../app/lazy.tsx';
import { formatDateTime } from '../../format/times.ts';
import { storyTexts } from '../../i18n/story/texts.ts';
import { texts } from '../../i18n/texts.ts';
import { groupIdOf, withGroupState } from '../../live/causes.ts';
import { bandClassOf, describeAlertState } from '../alert-banner.tsx';
import { summariseAlertEvidence } from '../alert-text.ts';
import { Loading } from '../async-content.tsx';
import { CauseNote, formatHeading } from '../cause-parts.tsx';
import { Icon, severityIcon } from '../icon.tsx';
import { Instruction } from '../instruction.tsx';
import { MuteNote } from '../mute.tsx';
import { AlertChart } from './alert-chart.tsx';
import { describeLimit, describePeriod, startedMsOfIncident, toPlottedAlert } from './incident-facts.ts';
import { SourceLinks } from './source-links.tsx';
import { StoryActions } from './story-actions.tsx';
import { StoryFooter } from './story-footer.tsx';
import { StoryLog } from './story-log.tsx';
import { joinParts, type Incident } from './story-model.ts';
import { describeGroupOutcome, describeOutcome } from './story-summary.ts';
import { currentWording, type Story } from './use-incident.ts';

const AlertMap = lazy(
  async () => (await import('./alert-map.tsx')).AlertMap,
  () => <Loading />,
);

interface IncidentStoryProps {
  readonly story: Story;
  /** Whether the story is the whole page, or stands beside the timeline. */
  readonly isPage?: boolean;
}

/** The one view of an incident. */
export function IncidentStory({ story, isPage = false }: IncidentStoryProps) {
  const { alert, incident, isLoaded } = story;
  return (
    <section class="panel incident-story" aria-label={storyTexts.value.label}>
      <StoryBand incident={incident} />
      <div class="body story-body">
        <StoryHeader story={story} isPage={isPage} />
        <AlertChart alert={toPlottedAlert(incident)} />
        <StoryLog story={story} />
        <TechnicalDetails alert={alert} />
      </div>
      <StoryFooter incident={incident} isLoaded={isLoaded} />
    </section>
  );
}

function StoryBand({ incident }: { readonly incident: Incident }) {
  const wording = currentWording();
  const { t } = wording;
  const { newest } = incident;
  const { severity, status } = newest;
  return (
    <div class={bandClassOf(withGroupState(newest))}>
      <Icon name={severityIcon(severity, status)} /> {t.severity[severity]}
      <span class="story-outcome">{describeGroupOutcome(incident, wording) ?? describeOutcome(incident, wording)}</span>
    </div>
  );
}

function StoryHeader({ story: { incident, onAlertChange }, isPage }: Required<IncidentStoryProps>) {
  const wording = currentWording();
  const { t, settings, nowMs } = wording;
  const { alerts, newest } = incident;
  const grouped = withGroupState(newest);
  const period = describePeriod(incident, wording, formatDateTime(startedMsOfIncident(incident), settings, nowMs));
  // "Above 8 °C from … to …" holds only for a reading, and only if no other limit applied in between.
  const hasOneLimit = newest.excursion?.measure === 'value' && alerts.length === 1;
  const when = joinParts([hasOneLimit && describeLimit(newest, wording), period]) ?? '';
  return (
    <header>
      {isPage ? (
        <h1>{formatHeading(newest)}</h1>
      ) : (
        <h2>
          <a href={`/alerts/${newest.id}`}>{formatHeading(newest)}</a>
        </h2>
      )}
      <MuteNote rule={newest.rule.id} device={newest.device?.id} until={newest.muted_until} />
      {groupIdOf(newest) !== undefined && <CauseNote alert={newest} />}
      <p class="soft">
        {joinParts([capitaliseClause(when), newest.site && t.alertPage.currentSite(newest.site)], ' · ')}
      </p>
      {newest.device === null && <p class="soft">{summariseAlertEvidence(newest, t, settings.locale)}</p>}
      {newest.past === true && (
        <p class="soft">{t.sensorHealth[newest.rule.kind === 'quorum' ? 'pastEventHint' : 'pastAlertHint']}</p>
      )}
      <Instruction alert={newest} />
      {grouped.state === 'active' && <p>{describeAlertState(grouped, t, settings)}</p>}
      <StoryActions alert={newest} onAlertChange={onAlertChange} />
    </header>
  );
}

/** The map's code is large, so it loads only when this is open. It is from the start for an alert about a position. */
function TechnicalDetails({ alert }: { readonly alert: AlertDetails }) {
  const [isOpen, setOpen] = useState(alert.excursion?.measure === 'position');
  return (
    <details class="disclosure" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{texts.value.alertPage.technicalDetails}</summary>
      {isOpen && alert.position !== null && <AlertMap alert={alert} />}
      <SourceLinks alert={alert} />
    </details>
  );
}
