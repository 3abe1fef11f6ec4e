import type { z } from 'zod';
import { alertSchema, type acknowledgeSchema, type Alert } from '../../contracts/api/alerts.ts';
import { ask } from '../api/api.ts';
import { nowMs } from '../api/clock.ts';
import { me } from '../api/session.ts';
import { tell, tellFailure } from '../app/toast.tsx';
import { formatClock } from '../format/times.ts';
import { reader, texts } from '../i18n/texts.ts';

/** Shows an alert as it is now. */
type Show = (alert: Alert) => void;

/** Somebody is on it: at once for who says so, and taken back when the API refuses. */
export async function takeAlert(alert: Alert, forMs: number | undefined, show: Show): Promise<void> {
  const until = forMs === undefined ? null : new Date(nowMs() + forMs).toISOString();
  const at = new Date(nowMs()).toISOString();
  show({ ...alert, acknowledged: { by: me.value?.handle ?? '', at, until } });
  const path = `/v1/alerts/${alert.id}/acknowledgement`;
  const body: z.input<typeof acknowledgeSchema> = until === null ? {} : { until };
  try {
    show(await ask(alertSchema, path, { method: 'PUT', body }));
  } catch (error) {
    show(alert);
    tellFailure(error);
    return;
  }
  const t = texts.value.alert;
  const told =
    until === null ? t.youAreOnIt : t.youAreOnItUntil(formatClock(Date.parse(until), reader.value, 'minute'));
  tell(told, () => void ask(alertSchema, path, { method: 'DELETE' }).then(show, tellFailure));
}
