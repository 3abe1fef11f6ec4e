import { useEffect, useState } from 'preact/hooks';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { capitaliseClause } from '../../../core/text/capitalise-clause.ts';
import { mayCall } from '../../api/permissions.ts';
import { formatDateTime } from '../../format/times.ts';
import { storyTexts } from '../../i18n/story/texts.ts';
import { groupIdOf, withGroupState } from '../../live/causes.ts';
import { acknowledgeAlert } from '../acknowledge-alert.ts';
import { bandClassOf, describeAlertState, needsAcknowledgement } from '../alert-banner.tsx';
import { summariseAlertEvidence } from '../alert-text.ts';
import { AsyncContent, LoadFailure, Loading } from '../async-content.tsx';
import { CauseNote, formatHeading } from '../cause-parts.tsx';
import { Icon, severityIcon } from '../icon.tsx';
import { MuteNote } from '../mute.tsx';
import { AlertChart, useAlertReadings } from './alert-chart.tsx';
import { plottedMetricsOf } from './alert-plot.ts';
import { CommentForm } from './comment-form.tsx';
import { describeLimit, describePeriod, startedMsOfIncident, toPlottedAlert } from './incident-facts.ts';
import { StoryFooter } from './story-footer.tsx';
import { StoryList } from './story-list.tsx';
import { joinParts, type Incident } from './story-model.ts';
import { describeGroupOutcome, describeOutcome } from './story-summary.ts';
import { currentWording, useIncident } from './use-incident.ts';

const LANE_HEIGHT_PX = 150;
const SMALL_LANE_HEIGHT_PX = 64;

/** A panel that tells the story of the incident that an alert belongs to. A recurrence opens at its newest crossing. */
export function IncidentStory({ alertId }: { readonly alertId: string }) {
  const [crossingId, setCrossingId] = useState<string>();
  const { details, incident, isLoaded, refresh } = useIncident(crossingId ?? alertId);
  const lastId = details.current()?.last_crossing?.id;
  // Following later crossings would discard a comment that is being written.
  useEffect(() => setCrossingId((shown) => shown ?? lastId), [lastId]);
  const error = details.error.value;
  return (
    <section class="panel incident-story" aria-label={storyTexts.value.label}>
      {incident === undefined &&
        (error === undefined ? <Loading /> : <LoadFailure error={error} reload={details.reload} />)}
      {incident !== undefined && (
        <>
          <StoryBand incident={incident} />
          <div class="body story-body" key={alertId}>
            <StoryHeader incident={incident} onChange={refresh} />
            <StoryChart alert={toPlottedAlert(incident)} />
            <StoryList incident={incident} isLoaded={isLoaded} />
            <CommentForm alert={incident.newest} onSent={refresh} />
          </div>
          <StoryFooter incident={incident} isLoaded={isLoaded} />
        </>
      )}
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

function StoryHeader({ incident, onChange }: { readonly incident: Incident; readonly onChange: () => void }) {
  const wording = currentWording();
  const { t, settings, nowMs } = wording;
  const { alerts, newest } = incident;
  const period = describePeriod(incident, wording, formatDateTime(startedMsOfIncident(incident), settings, nowMs));
  // "Above 8 °C from … to …" holds only for a reading, and only if no other limit applied in between.
  const hasOneLimit = newest.excursion?.measure === 'value' && alerts.length === 1;
  const when = joinParts([hasOneLimit && describeLimit(newest, wording), period]) ?? '';
  const mayAcknowledge = needsAcknowledgement(newest) && mayCall(alertsApi.acknowledge) && !newest.warned_only;
  return (
    <header>
      <h2>
        <a href={`/alerts/${newest.id}`}>{formatHeading(newest)}</a>
      </h2>
      <MuteNote rule={newest.rule.id} device={newest.device?.id} until={newest.muted_until} />
      {groupIdOf(newest) !== undefined && <CauseNote alert={newest} />}
      <p class="soft">{newest.site === undefined ? capitaliseClause(when) : `${newest.site} · ${when}`}</p>
      {newest.device === null && <p class="soft">{summariseAlertEvidence(newest, t, settings.locale)}</p>}
      {newest.state === 'active' && !mayAcknowledge && <p>{describeAlertState(newest, t, settings)}</p>}
      {mayAcknowledge && (
        <button class="btn main" onClick={() => void acknowledgeAlert(newest, undefined, onChange)}>
          {t.alert.acknowledge}
        </button>
      )}
    </header>
  );
}

function StoryChart({ alert }: { readonly alert: AlertDetails }) {
  const loaded = useAlertReadings(alert);
  if (loaded === undefined) return null;
  const measure = alert.excursion?.measure;
  const isSmall = plottedMetricsOf(alert).length > 1 || measure === 'rate' || measure === 'boolean';
  return (
    <AsyncContent from={loaded} keepsPrevious>
      {(found) => (
        <AlertChart {...found} alert={alert} laneHeightPx={isSmall ? SMALL_LANE_HEIGHT_PX : LANE_HEIGHT_PX} />
      )}
    </AsyncContent>
  );
}
