import type { Alert } from '../../contracts/api/alerts.ts';
import { rulesApi } from '../../contracts/api/endpoints/rules.ts';
import { callApi } from '../api/api.ts';
import { now } from '../api/clock.ts';
import { mayCall } from '../api/permissions.ts';
import { useApi } from '../api/use-api.ts';
import { reloadAllResources } from '../api/use-resource.ts';
import { withErrorToast } from '../app/toast.tsx';
import { getFormText } from '../format/form-data.ts';
import { formatDateTime } from '../format/times.ts';
import { texts, userLocale } from '../i18n/texts.ts';
import { isCauseOpen } from '../live/active-alerts.ts';
import { Dialog } from './dialog.tsx';
import { SelectField } from './form.tsx';
import { Icon } from './icon.tsx';
import { metricTitleIn } from './excursion-text.ts';

const LENGTHS_H = [1, 8, 24];
const HOUR_S = 3600;

export const mayMute = ({ device }: Alert): boolean => device !== null && mayCall(rulesApi.mute);

/** Muting one device would not quieten an outage. */
export const offersMute = (alert: Alert): boolean =>
  mayMute(alert) && isCauseOpen(alert) && alert.outage === undefined && alert.muted_until === undefined;

export function MuteDialog({ alert, onClose }: { readonly alert: Alert; readonly onClose: () => void }) {
  const t = texts.value;
  const { device, rule, headline, excursion } = alert;
  const stored = useApi(rulesApi.get, { params: { id: rule.id } }).current();
  const isLimit = stored !== undefined && stored.kind !== 'absence' && 'limit_for' in stored.definition;
  const covered = isLimit && excursion?.metric ? t.causes.mutesLimit(metricTitleIn(excursion, t)) : t.causes.mutesRule;
  const hint = `${t.causes.muteHint} ${covered}`;
  if (device === null) return null;
  const mute = async (form: FormData): Promise<void> => {
    const body = { for_s: Number(getFormText(form, 'hours')) * HOUR_S, devices: [device.id] };
    await callApi(rulesApi.mute, { params: { id: rule.id }, body });
    reloadAllResources();
  };
  const title = t.causes.muteTitle(t.alert.headline(headline, excursion?.metric ?? ''), device.name);
  const options = LENGTHS_H.map((count) => [count, t.span({ count, unit: 'h' })] as const);
  return (
    <Dialog title={title} hint={hint} submitLabel={t.causes.mute} onSubmit={mute} onClose={onClose}>
      <SelectField label={t.causes.muteFor} name="hours" options={options} />
    </Dialog>
  );
}

export const describeMute = (until: string): string =>
  texts.value.causes.mutedUntil(formatDateTime(Date.parse(until), userLocale.value, now.peek()));

interface MuteNoteProps {
  readonly rule: string;
  readonly device: string | undefined;
  readonly until: string | undefined;
}

export function MuteNote({ rule, device, until }: MuteNoteProps) {
  if (device === undefined || until === undefined || Date.parse(until) <= now.value) return null;
  const unmute = withErrorToast(async () => {
    await callApi(rulesApi.unmute, { params: { id: rule }, query: { device } });
    reloadAllResources();
  });
  return (
    <p class="muted-until">
      <Icon name="clock" /> {describeMute(until)}
      {mayCall(rulesApi.unmute) && (
        <button type="button" class="btn" onClick={() => void unmute()}>
          {texts.value.causes.unmute}
        </button>
      )}
    </p>
  );
}
