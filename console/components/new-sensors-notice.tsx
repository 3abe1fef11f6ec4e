import { gatewayTexts } from '../i18n/gateways/texts.ts';
import { homeTexts } from '../i18n/home.ts';
import { overview } from '../live/overview.ts';
import { Icon } from './icon.tsx';

/** The API counts new sensors only for those who can adopt them. */
export function NewSensorsNotice() {
  const count = overview.value?.new_sensors;
  if (count === undefined) return null;
  return (
    <a class="pill" href="/new-sensors">
      <Icon name="device" />
      <span>{gatewayTexts.value.inbox.waiting(count)}</span>
      <b>{homeTexts.value.review}</b>
      <Icon name="next" />
    </a>
  );
}
