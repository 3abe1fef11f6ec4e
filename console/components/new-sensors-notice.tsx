import { gatewayTexts } from '../i18n/gateways/texts.ts';
import { overview } from '../live/overview.ts';
import { Icon } from './icon.tsx';

/** The API counts new sensors only for those who can adopt them. */
export function NewSensorsNotice({ class: className = '' }: { readonly class?: string }) {
  const t = gatewayTexts.value.inbox;
  const count = overview.value?.new_sensors;
  if (count === undefined) return null;
  return (
    <div class={`row new-sensors ${className}`}>
      <Icon name="device" />
      <div>
        <a href="/new-sensors">{t.waiting(count)}</a>
        <p>{t.noticeHint}</p>
      </div>
    </div>
  );
}
