import type { Alert } from '../../contracts/api/alerts.ts';
import { alertsApi } from '../../contracts/api/endpoints/alerts.ts';
import { outagesApi } from '../../contracts/api/endpoints/outages.ts';
import { callApi } from '../api/api.ts';
import { serverNowMs } from '../api/clock.ts';
import { currentUser } from '../api/session.ts';
import { showToast, showErrorToast } from '../app/toast.tsx';
import { texts } from '../i18n/texts.ts';
import { openOutageOf } from '../live/causes.ts';

/** Replaces the displayed alert with a newer version. */
export type AlertListener = (alert: Alert) => void;

/** @param durationMs undefined for as long as the alert lasts */
export function acknowledgedByMe(alert: Alert, durationMs: number | undefined) {
  const at = new Date(serverNowMs()).toISOString();
  const until = durationMs === undefined ? null : new Date(serverNowMs() + durationMs).toISOString();
  return { ...alert, acknowledged: { by: currentUser.value?.handle ?? '', at, until } };
}

export const isAcknowledgedByMe = ({ acknowledged }: Alert): boolean =>
  acknowledged !== null && acknowledged.by === currentUser.value?.handle;

/** Acknowledges an alert optimistically, and reverts the display if the request fails. */
export async function acknowledgeAlert(alert: Alert, onAlertChange: AlertListener): Promise<void> {
  const expected = acknowledgedByMe(alert, undefined);
  onAlertChange(expected);
  try {
    onAlertChange(await saveAcknowledgement(expected));
  } catch (error) {
    onAlertChange(alert);
    showErrorToast(error);
    return;
  }
  showToast(texts.value.alert.acknowledgedByYou, () => void unacknowledgeAlert(alert, onAlertChange));
}

export async function unacknowledgeAlert(alert: Alert, onAlertChange: AlertListener): Promise<void> {
  await saveAcknowledgement({ ...alert, acknowledged: null }).then(onAlertChange, showErrorToast);
}

/** Saves or withdraws `acknowledged`, for the whole outage if there is one. Returns the alert to display. */
export async function saveAcknowledgement(alert: Alert, note?: string): Promise<Alert> {
  const { acknowledged } = alert;
  const outage = openOutageOf(alert);
  const params = { id: outage?.id ?? alert.id };
  if (outage !== undefined) {
    await (acknowledged
      ? callApi(outagesApi.acknowledge, { params, body: { note } })
      : callApi(outagesApi.unacknowledge, { params }));
    return alert;
  }
  const saved = acknowledged
    ? await callApi(alertsApi.acknowledge, { params, body: { until: acknowledged.until ?? undefined, note } })
    : await callApi(alertsApi.unacknowledge, { params });
  // The reply describes only one crossing.
  return alert.recurrence === undefined ? saved : alert;
}
