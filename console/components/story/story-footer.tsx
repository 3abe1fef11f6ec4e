import type { Alert } from '../../../contracts/api/alerts.ts';
import { now } from '../../api/clock.ts';
import { deviceLinkFor } from '../../app/period-link.ts';
import { showToast } from '../../app/toast.tsx';
import { formatTimeOfDay } from '../../format/times.ts';
import { copyText } from '../copy-text.ts';
import { Icon } from '../icon.tsx';
import { plottedRangeOf } from './alert-plot.ts';
import { startedMsOfIncident, toPlottedAlert } from './incident-facts.ts';
import type { Incident } from './story-model.ts';
import { summariseIncident } from './story-summary.ts';
import { currentWording } from './use-incident.ts';

/** The device's page, with the period of the alert's chart. */
function deviceLinkOfAlert(deviceId: string, alert: Alert): string {
  const [fromMs, toMs] = plottedRangeOf(alert, now.value);
  return deviceLinkFor(deviceId, { fromMs, toMs: Math.min(toMs, Math.ceil(now.value)) });
}

export function StoryFooter({ incident, isLoaded }: { readonly incident: Incident; readonly isLoaded: boolean }) {
  const wording = currentWording();
  const { words, settings } = wording;
  const { device } = incident.newest;
  const copy = async (): Promise<void> => {
    const isCopied = await copyText(summariseIncident(incident, wording));
    showToast(isCopied ? words.copied : words.copyRefused);
  };
  return (
    <footer class="story-footer">
      <button class="btn" disabled={!isLoaded} onClick={() => void copy()}>
        <Icon name="copy" />
        {words.copySummary}
      </button>
      {device !== null && (
        <a href={deviceLinkOfAlert(device.id, toPlottedAlert(incident))}>
          {words.viewDevice(formatTimeOfDay(startedMsOfIncident(incident), settings, 'minute'))}
        </a>
      )}
    </footer>
  );
}
