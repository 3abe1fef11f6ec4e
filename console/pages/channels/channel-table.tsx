import { useState } from 'preact/hooks';
import type { Channel } from '../../../contracts/api/notifications.ts';
import { isSirenChannel, offersEarthquakeTest } from '../../../contracts/operations/siren-channels.ts';
import { now } from '../../api/clock.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { sendChannelTest } from '../../components/send-channel-test.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { CHANNEL_FORMS } from './channel-forms.ts';

interface TableProps {
  readonly channels: readonly Channel[];
  /** Opens the edit dialog; undefined if the user may not edit channels. */
  readonly edit: ((channel: Channel) => void) | undefined;
  readonly reload: () => void;
}

export function ChannelTable({ channels, edit, reload }: TableProps) {
  const t = texts.value.channels;
  return (
    <table class="table cards list">
      <thead>
        <tr>
          <th>{t.name}</th>
          <th>{t.lastResultColumn}</th>
          <th class="last">{t.recent}</th>
          <th class="num used">{t.medianDelay}</th>
          <th>
            <span class="sr">{t.sendTest}</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {channels.map((channel) => (
          <tr key={channel.id}>
            <td>
              <Icon name={CHANNEL_FORMS[channel.kind].icon} />
              {edit === undefined || channel.read_only ? (
                <span class="name">{channel.name}</span>
              ) : (
                <button class="link name" onClick={() => edit(channel)}>
                  {channel.name}
                </button>
              )}
              <small>
                {[channel.where, channel.read_only ? t.shared : channel.zones && t.onlyZones(channel.zones.join(', '))]
                  .filter(Boolean)
                  .join(' · ')}
              </small>
              {channel.needs_review && (
                <small>
                  <span class="bad">{t.needsReview}</span>
                </small>
              )}
            </td>
            <td class="result">
              <LastDelivery channel={channel} />
            </td>
            <td class="last">
              <RecentDeliveries recent={channel.recent} />
            </td>
            <td class="num used">
              {channel.half_within_s === null
                ? '–'
                : `${formatNumber(channel.half_within_s, userLocale.value.locale, 1)} s`}
            </td>
            <td class="num">
              {edit !== undefined &&
                !channel.read_only &&
                (channel.state === 'failing' ? (
                  <button class="btn main" onClick={() => edit(channel)}>
                    {t.edit}
                  </button>
                ) : (
                  <SendTestButton channel={channel} reload={reload} />
                ))}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function LastDelivery({ channel }: { readonly channel: Channel }) {
  const t = texts.value.channels;
  const { state, last, failure, failing_since: since } = channel;
  const clock = (at: string): string => formatDateTime(Date.parse(at), userLocale.value, now.value);
  if (state === 'failing' && since !== null) {
    return (
      <>
        <span class="bad">{t.failingSince(clock(since))}</span>
        <small>{failure}</small>
      </>
    );
  }
  if (state === 'disabled') {
    return (
      <>
        <span class={failure === null ? undefined : 'bad'}>{t.disabled}</span>
        {failure !== null && <small>{failure}</small>}
      </>
    );
  }
  if (last === null) return <>{t.unused}</>;
  return (
    <>
      {last.failure !== null ? t.failed : channel.unconfirmed ? t.acceptedStatus : t.delivered}
      <small>{last.failure ?? clock(last.at)}</small>
    </>
  );
}

function RecentDeliveries({ recent }: { readonly recent: readonly boolean[] }) {
  const t = texts.value.channels;
  const failures = recent.filter((isDelivered) => !isDelivered).length;
  return (
    <span
      class="recent-deliveries"
      role="img"
      aria-label={recent.length === 0 ? t.noDeliveries : t.failures(failures, recent.length)}
    >
      {recent.map((isDelivered, index) => (
        <i key={index} class={isDelivered ? undefined : 'no'} />
      ))}
    </span>
  );
}

function SendTestButton({ channel, reload }: { readonly channel: Channel; readonly reload: () => void }) {
  const t = texts.value.channels;
  const [isBusy, setBusy] = useState(false);
  const type = { kind: channel.kind, preset: channel.settings.preset };
  const send = async (isEarthquake: boolean): Promise<void> => {
    setBusy(true);
    try {
      showToast(t.sendingTest);
      showToast(await sendChannelTest(channel, isEarthquake));
    } catch (error) {
      showErrorToast(error);
    } finally {
      setBusy(false);
      reload();
    }
  };
  return (
    <>
      <button class="btn" disabled={isBusy || channel.disabled} onClick={() => void send(false)}>
        {isSirenChannel(type) ? t.soundTest : t.sendTest}
      </button>
      {showsSeismic.value && offersEarthquakeTest(type) && (
        <small>
          <button class="link" disabled={isBusy || channel.disabled} onClick={() => void send(true)}>
            {t.sendEarthquakeTest}
          </button>
        </small>
      )}
    </>
  );
}
