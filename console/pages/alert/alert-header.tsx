import { useState } from 'preact/hooks';
import type { Alert, AlertDetails } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { hasGlobalRole, mayCall } from '../../api/permissions.ts';
import { isAcknowledgeLink } from '../../app/acknowledge-link.ts';
import { currentUrl, navigate } from '../../app/router.ts';
import {
  acknowledgeAlert,
  acknowledgedByMe,
  saveAcknowledgement,
  isAcknowledgedByMe,
  unacknowledgeAlert,
} from '../../components/acknowledge-alert.ts';
import { needsAcknowledgement } from '../../components/alert-banner.tsx';
import { describeQuorum, describePeakReading } from '../../components/alert-text.ts';
import { CauseNote, formatHeading } from '../../components/cause-parts.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { describeMagnitude, summariseEarthquake } from '../../components/earthquake.ts';
import { Select, SelectField, TextField, type SelectOption } from '../../components/form.tsx';
import { Instruction } from '../../components/instruction.tsx';
import { mayMute, MuteDialog, MuteNote, offersMute } from '../../components/mute.tsx';
import { getFormText } from '../../format/form-data.ts';
import { formatExactDuration } from '../../format/times.ts';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { isCauseOpen } from '../../live/active-alerts.ts';
import { groupIdOf, openOutageOf } from '../../live/causes.ts';
import { IncidentLinks } from './incident.tsx';
import { findDetectionDelayS, findFirstWarningForPlace, formatWarningTime } from './warning-times.ts';

interface CancelDialogProps {
  readonly alert: Alert;
  readonly onAlertChange: (alert: Alert) => void;
  readonly onClose: () => void;
}

const MAX_REASON_LENGTH = 200;

const dropHash = (): void => navigate(location.pathname + location.search, 'replace');

/** Cancels an alert as a false alarm; its recipients are notified with the reason. */
function CancelAlertDialog({ alert, onAlertChange, onClose }: CancelDialogProps) {
  const t = texts.value.alertPage;
  const cancel = async (form: FormData): Promise<void> => {
    const body = { reason: getFormText(form, 'reason') };
    onAlertChange(await callApi(alertsApi.cancel, { params: { id: alert.id }, body }));
  };
  return (
    <Dialog
      title={t.cancelTitle}
      hint={alert.device === null ? t.cancelHint : t.cancelDeviceHint}
      submitLabel={t.cancelConfirm}
      cancelLabel={t.dismissCancelDialog}
      onSubmit={cancel}
      onClose={onClose}
    >
      <TextField label={t.cancelReason} name="reason" required maxLength={MAX_REASON_LENGTH} autofocus />
    </Dialog>
  );
}

interface AlertHeaderProps {
  readonly alert: AlertDetails;
  readonly incident: readonly Alert[];
  /** The stations that did not trigger are final. */
  readonly hasAllStations: boolean;
  readonly onAlertChange: (alert: Alert) => void;
}

const durationsOf = ({ alertPage: t }: Texts): readonly SelectOption[] => [
  [HOUR_MS, t.acknowledgeFor1h],
  [8 * HOUR_MS, t.acknowledgeFor8h],
  ['', t.acknowledgeUntilResolved],
];

export function AlertHeader({ alert, incident, hasAllStations, onAlertChange }: AlertHeaderProps) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const [duration, setDuration] = useState(String(HOUR_MS));
  const [isCancelling, setCancelling] = useState(false);
  // The preliminary stations are those around an early epicentre, so a total from them would change after the end.
  const witnesses = alert.state === 'active' || hasAllStations ? alert.witnesses : [];
  const evidence =
    describeQuorum({ ...alert, witnesses }, t, locale) ?? describePeakReading(alert, t, locale, now.value);
  const summary =
    alert.state === 'active' ? summariseEarthquake(alert, now.value, t, locale) : describeMagnitude(alert, t, locale);
  const delayS = findDetectionDelayS(alert);
  const late = delayS === undefined ? undefined : t.earthquake.raisedLate(formatExactDuration(delayS));
  const [first, ...rest] = [summary, evidence, late, describeWarningTime(alert, t)].filter(Boolean);
  const isViewer = !mayCall(alertsApi.acknowledge);
  const mayAct = isCauseOpen(alert) && !isViewer && !alert.warned_only;
  const wantsAcknowledge = isAcknowledgeLink() && needsAcknowledgement(alert);
  return (
    <header class="lead">
      <div>
        <h1>{formatHeading(alert)}</h1>
        <MuteNote rule={alert.rule.id} device={alert.device?.id} until={alert.muted_until} />
        {groupIdOf(alert) !== undefined && <CauseNote alert={alert} />}
        {alert.site !== undefined && <p class="soft">{t.alertPage.currentSite(alert.site)}</p>}
        <p class="why">
          <b>{first}</b> {rest.join(' ')}
        </p>
        <Instruction alert={alert} />
        {alert.state === 'active' && <p class="small soft">{t.alert.resolvesAutomatically}</p>}
        {alert.shaking && hasGlobalRole('viewer') && (
          <p>
            <a class="link" href={`/alerts/${alert.id}/report`}>
              {t.frame.earthquakeReport}
            </a>
          </p>
        )}
        {currentUrl.value.hash === '#mute' && mayMute(alert) && <MuteDialog alert={alert} onClose={dropHash} />}
        <IncidentLinks alert={alert} incident={incident} />
        {alert.past === true && (
          <p class="why">{t.sensorHealth[alert.rule.kind === 'quorum' ? 'pastEventHint' : 'pastAlertHint']}</p>
        )}
        {wantsAcknowledge && isViewer && (
          <p class="why" role="status">
            <b>{t.alert.needsOperator}</b>
          </p>
        )}
      </div>
      {mayAct && (
        <div class="actions">
          {alert.acknowledged === null && (
            <span class="take">
              <button
                class="btn main"
                onClick={() => void acknowledgeAlert(alert, Number(duration) || undefined, onAlertChange)}
              >
                {t.alert.acknowledge}
              </button>
              {openOutageOf(alert) === undefined && (
                <Select
                  aria-label={t.alertPage.duration}
                  options={durationsOf(t)}
                  value={duration}
                  onValueChange={setDuration}
                />
              )}
            </span>
          )}
          {needsAcknowledgement(alert) && (
            <a class="btn" href="#take">
              {t.alertPage.acknowledgeWithNote}
            </a>
          )}
          {isAcknowledgedByMe(alert) && (
            <button class="btn" onClick={() => void unacknowledgeAlert(alert, onAlertChange)}>
              {t.alert.unacknowledge}
            </button>
          )}
          {offersMute(alert) && (
            <a class="btn" href="#mute">
              {t.causes.mute}
            </a>
          )}
          {alert.state === 'active' && !alert.spans_other_zones && (
            <button class="btn" onClick={() => setCancelling(true)}>
              {t.alertPage.cancel}
            </button>
          )}
          {wantsAcknowledge && <AcknowledgeDialog alert={alert} onAlertChange={onAlertChange} />}
          {isCancelling && (
            <CancelAlertDialog alert={alert} onAlertChange={onAlertChange} onClose={() => setCancelling(false)} />
          )}
        </div>
      )}
    </header>
  );
}

/** Describes the warning time of the first named place or, without one, of the town with the longest warning. */
function describeWarningTime(alert: AlertDetails, t: Texts): string | undefined {
  const { places = [], state } = alert;
  const place = places.find(({ named }) => named) ?? places.at(-1);
  const warning = place && findFirstWarningForPlace(alert, place);
  if (place === undefined || warning === undefined || state === 'cancelled') return undefined;
  const { seconds, lowerClass } = warning;
  if (seconds <= 0) return t.earthquake.hadNoWarning(place.name);
  const time = formatWarningTime(seconds, t);
  if (lowerClass === undefined) return t.earthquake.hadWarning(place.name, time);
  return t.earthquake.hadWarningOf(place.name, time, lowerClass);
}

interface Props {
  readonly alert: Alert;
  readonly onAlertChange: (alert: Alert) => void;
}

/** A notification's acknowledge link opens it too. It asks for confirmation, because email scanners open links too. */
function AcknowledgeDialog({ alert, onAlertChange }: Props) {
  const t = texts.value;
  const acknowledge = async (form: FormData): Promise<void> => {
    const note = getFormText(form, 'note').trim() || undefined;
    const acknowledged = await saveAcknowledgement(
      acknowledgedByMe(alert, Number(getFormText(form, 'duration')) || undefined),
      note,
    );
    dropHash();
    onAlertChange(acknowledged);
  };
  return (
    <Dialog
      title={t.alert.acknowledgeTitle(formatHeading(alert))}
      hint={t.alert.acknowledgeHint}
      submitLabel={t.alert.acknowledge}
      onSubmit={acknowledge}
      onClose={dropHash}
    >
      <TextField label={t.alertPage.note} name="note" maxLength={200} autocomplete="off" />
      {openOutageOf(alert) === undefined && (
        <SelectField label={t.alertPage.duration} name="duration" options={durationsOf(t)} defaultValue="" />
      )}
    </Dialog>
  );
}
