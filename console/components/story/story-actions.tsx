import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { currentUrl, navigate } from '../../app/router.ts';
import { getFormText } from '../../format/form-data.ts';
import { texts } from '../../i18n/texts.ts';
import { isCauseOpen } from '../../live/active-alerts.ts';
import { openOutageOf } from '../../live/causes.ts';
import {
  acknowledgeAlert,
  acknowledgedByMe,
  isAcknowledgedByMe,
  saveAcknowledgement,
  unacknowledgeAlert,
  type AlertListener,
} from '../acknowledge-alert.ts';
import { needsAcknowledgement } from '../alert-banner.tsx';
import { formatHeading } from '../cause-parts.tsx';
import { ConfirmButton, Dialog } from '../dialog.tsx';
import { SelectField, TextField, type SelectOption } from '../form.tsx';
import { mayMute, MuteDialog, offersMute } from '../mute.tsx';

const MAX_NOTE_LENGTH = 200;

interface StoryActionsProps {
  readonly alert: AlertDetails;
  readonly onAlertChange: AlertListener;
}

const dropHash = (): void => navigate(location.pathname + location.search, 'replace');

/** Acknowledge, mute and cancel. The links in messages open the dialogs by the fragments `#take` and `#mute`. */
export function StoryActions({ alert, onAlertChange }: StoryActionsProps) {
  const t = texts.value;
  const { hash } = currentUrl.value;
  const isUnacknowledged = needsAcknowledgement(alert);
  const wantsAcknowledge = hash === '#take' && isUnacknowledged;
  if (!mayCall(alertsApi.acknowledge)) return wantsAcknowledge ? <b role="status">{t.alert.needsOperator}</b> : null;
  const muteDialog = hash === '#mute' && mayMute(alert) && <MuteDialog alert={alert} onClose={dropHash} />;
  const mayAct = isCauseOpen(alert) && !alert.warned_only;
  return (
    <>
      {muteDialog}
      {mayAct && (
        <div class="toolbar story-actions">
          {isUnacknowledged && (
            <>
              <button class="btn main" onClick={() => void acknowledgeAlert(alert, onAlertChange)}>
                {t.alert.acknowledge}
              </button>
              <a class="btn" href="#take">
                {t.alertPage.acknowledgeWithNote}
              </a>
            </>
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
          {alert.state === 'active' && !alert.spans_other_zones && <CancelButton {...{ alert, onAlertChange }} />}
          {wantsAcknowledge && <AcknowledgeDialog {...{ alert, onAlertChange }} />}
        </div>
      )}
    </>
  );
}

/** Cancels an alert as a false alarm; its recipients are notified with the reason. */
function CancelButton({ alert, onAlertChange }: StoryActionsProps) {
  const t = texts.value.alertPage;
  const cancel = async (form: FormData): Promise<void> => {
    const body = { reason: getFormText(form, 'reason') };
    onAlertChange(await callApi(alertsApi.cancel, { params: { id: alert.id }, body }));
  };
  return (
    <ConfirmButton
      label={t.cancel}
      title={t.cancelTitle}
      hint={alert.device === null ? t.cancelHint : t.cancelDeviceHint}
      submitLabel={t.cancelConfirm}
      cancelLabel={t.dismissCancelDialog}
      onSubmit={cancel}
    >
      <TextField label={t.cancelReason} name="reason" required maxLength={MAX_NOTE_LENGTH} autofocus />
    </ConfirmButton>
  );
}

/** A message's link needs this confirmation, because email scanners open links too. */
function AcknowledgeDialog({ alert, onAlertChange }: StoryActionsProps) {
  const t = texts.value;
  const durations: readonly SelectOption[] = [
    [HOUR_MS, t.alertPage.acknowledgeFor1h],
    [8 * HOUR_MS, t.alertPage.acknowledgeFor8h],
    ['', t.alertPage.acknowledgeUntilResolved],
  ];
  const acknowledge = async (form: FormData): Promise<void> => {
    const note = getFormText(form, 'note').trim() || undefined;
    const durationMs = Number(getFormText(form, 'duration')) || undefined;
    const acknowledged = await saveAcknowledgement(acknowledgedByMe(alert, durationMs), note);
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
      <TextField label={t.alertPage.note} name="note" maxLength={MAX_NOTE_LENGTH} autocomplete="off" />
      {openOutageOf(alert) === undefined && (
        <SelectField label={t.alertPage.duration} name="duration" options={durations} defaultValue="" />
      )}
    </Dialog>
  );
}
