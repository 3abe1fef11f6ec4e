import type { PreviewMessage } from '../../../contracts/api/channel-preview.ts';
import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { describeError } from '../../app/toast.tsx';
import { Icon, severityIcon, type IconName } from '../../components/icon.tsx';
import { Panel } from '../../components/layout.tsx';
import { formatDateTime } from '../../format/times.ts';
import { addPhoneTexts } from '../../i18n/notifications/add-phone.ts';
import { language, texts, userLocale } from '../../i18n/texts.ts';
import './phone-preview.css';

const REFRESH_INTERVAL_MS = 60_000;

/** The notifier's own messages, in a drawing of a phone. */
export function PhonePreview() {
  const t = addPhoneTexts.value.preview;
  const query = { language: language.value, time_zone: userLocale.value.timeZone };
  const { data, error } = useApi(channelsApi.preview, { query, intervalMs: REFRESH_INTERVAL_MS });
  const messages = data.value?.messages ?? [];
  const isTest = messages[0]?.severity === null;
  return (
    <Panel title={t.title} aside={messages.length > 0 && (isTest ? t.test : t.latest)}>
      {messages.length === 0 && error.value !== undefined ? (
        <p class="body small soft">{describeError(error.value)}</p>
      ) : (
        <div class="phone-preview">
          {messages.map((message, index) => (
            <Message key={index} message={message} />
          ))}
        </div>
      )}
    </Panel>
  );
}

function iconOf({ severity, is_over: isOver }: PreviewMessage): IconName {
  if (severity === null) return 'bell';
  return isOver ? 'check' : severityIcon(severity);
}

function Message({ message }: { readonly message: PreviewMessage }) {
  const { title, text, at, can_acknowledge: canAcknowledge } = message;
  return (
    <div class="message">
      <p>
        <Icon name={iconOf(message)} /> ntfy
        <time dateTime={at}>{formatDateTime(Date.parse(at), userLocale.value, now.value)}</time>
      </p>
      <b>{title}</b>
      <p>{text}</p>
      {canAcknowledge && <span class="action">{texts.value.alert.acknowledge}</span>}
    </div>
  );
}
