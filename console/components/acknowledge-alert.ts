import type { Alert } from '../../contracts/api/alerts.ts';
import { alertsApi } from '../../contracts/api/endpoints/alerts.ts';
import { callApi } from '../api/api.ts';
import { serverNowMs } from '../api/clock.ts';
import { currentUser } from '../api/session.ts';
import { showToast, showErrorToast } from '../app/toast.tsx';
import { formatTimeOfDay } from '../format/times.ts';
import { userLocale, texts } from '../i18n/texts.ts';

/** Replaces the displayed alert with a newer version. */
export type AlertListener = (alert: Alert) => void;

/** Acknowledges an alert optimistically, and reverts the display if the request fails. */
export async function acknowledgeAlert(
  alert: Alert,
  durationMs: number | undefined,
  onAlertChange: AlertListener,
): Promise<void> {
  const until = durationMs === undefined ? null : new Date(serverNowMs() + durationMs).toISOString();
  const at = new Date(serverNowMs()).toISOString();
  onAlertChange({ ...alert, acknowledged: { by: currentUser.value?.handle ?? '', at, until } });
  const body = until === null ? {} : { until };
  try {
    onAlertChange(await callApi(alertsApi.acknowledge, { params: { id: alert.id }, body }));
  } catch (error) {
    onAlertChange(alert);
    showErrorToast(error);
    return;
  }
  const t = texts.value.alert;
  const message =
    until === null
      ? t.acknowledgedByYou
      : t.acknowledgedByYouUntil(formatTimeOfDay(Date.parse(until), userLocale.value, 'minute'));
  showToast(message, () => void unacknowledgeAlert(alert, onAlertChange));
}

export async function unacknowledgeAlert({ id }: Alert, onAlertChange: AlertListener): Promise<void> {
  await callApi(alertsApi.unacknowledge, { params: { id } }).then(onAlertChange, showErrorToast);
}
