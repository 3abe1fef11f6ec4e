import { now } from '../api/clock.ts';
import type { CapStatus, Severity } from '../../core/alerts/alert.ts';
import { formatDateTime } from '../format/times.ts';
import { userLocale, texts } from '../i18n/texts.ts';
import { Icon, severityIcon } from './icon.tsx';
import type { DeviceState } from '../../contracts/api/devices.ts';

export function SeverityBadge({ severity, status }: { readonly severity: Severity; readonly status?: CapStatus }) {
  return (
    <span class={`sev sev-${severity.toLowerCase()}`}>
      <Icon name={severityIcon(severity, status)} />
      {texts.value.severity[severity]}
    </span>
  );
}

/** An ISO timestamp in the user's time zone; the date is omitted if it is today. */
export function DateTime({ at }: { readonly at: string }) {
  return <time dateTime={at}>{formatDateTime(Date.parse(at), userLocale.value, now.value)}</time>;
}

interface DeviceStateProps {
  readonly state: DeviceState;
  /** Null for a device that has never connected, which is not called offline. */
  readonly heardAt?: string | null;
}

export function DeviceStateBadge({ state, heardAt }: DeviceStateProps) {
  if (state === 'silent' && heardAt === null) {
    return (
      <span class="state">
        <Icon name="clock" />
        {texts.value.awaitingFirstReading}
      </span>
    );
  }
  return (
    <span class={`state state-${state}`}>
      <Icon name={state} />
      {texts.value.state[state]}
    </span>
  );
}
