import type { Channel, NotificationRouteListItem } from '../../../contracts/api/notifications.ts';
import { CALL_MUST_WAIT } from '../../../contracts/operations/channel-types/twilio.ts';
import { phonesApi } from '../../../contracts/api/endpoints/channels.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { currentUser } from '../../api/session.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Icon } from '../../components/icon.tsx';
import { useZones } from '../../components/use-zones.ts';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { sendChannelTest, type TestOutcome } from '../../components/send-channel-test.ts';
import { addPhoneTexts } from '../../i18n/notifications/add-phone.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { AllowAddress } from './allow-address.tsx';
import { channelLookOf } from './channel-look.ts';
import { hasFixedRecipients, isFailingChannel } from './channel-traits.ts';
import { SendTestButton } from './send-test-button.tsx';

interface ListProps {
  readonly channels: readonly Channel[];
  /** Undefined while they load. */
  readonly routes: readonly NotificationRouteListItem[] | undefined;
  /** Opens the edit dialog; undefined if the user may not edit channels. */
  readonly edit: ((channel: Channel) => void) | undefined;
  readonly reload: () => void;
}

export function ChannelList({ channels, routes, edit, reload }: ListProps) {
  const t = texts.value.channels;
  const used = routes?.flatMap((route) => [route, ...route.escalation]).flatMap(({ channels: ids = [] }) => ids);
  const zones = useZones().all;
  const nameOfZone = (id: string): string => zones.find((zone) => zone.id === id)?.name ?? id;
  const test = async (channel: Channel): Promise<TestOutcome> => {
    const outcome = await sendChannelTest(channel);
    showToast(outcome.text);
    reload();
    return outcome;
  };
  const toggle = withErrorToast(async ({ id, disabled }: Channel) => {
    await callApi(phonesApi.update, { params: { id }, body: { disabled: !disabled } });
    reload();
  });
  const renderChannel = (channel: Channel) => {
    const { name, icon } = channelLookOf(channel);
    const mayEdit = edit !== undefined && !channel.read_only;
    const isOwn = channel.owner !== undefined && channel.owner === currentUser.value?.handle;
    const owner = channel.owner && addPhoneTexts.value.ownedBy(channel.owner);
    const scope = channel.read_only ? t.shared : channel.zones && t.onlyZones(channel.zones.map(nameOfZone).join(', '));
    // Other channels also carry the emails of accounts, and the residents' pushes.
    const isIdle = used?.includes(channel.id) === false && hasFixedRecipients(channel) && !channel.read_only;
    return (
      <li key={channel.id}>
        <Icon name={icon} />
        <div>
          {mayEdit ? (
            <button class="link name" onClick={() => edit(channel)}>
              {channel.name}
            </button>
          ) : (
            <span class="name">{channel.name}</span>
          )}
          <small>{[name, channel.where, owner, scope].filter(Boolean).join(' · ')}</small>
          <LastDelivery channel={channel} />
          {isFailingChannel(channel) && (
            <AllowAddress failure={channel.failure ?? channel.last?.failure} onAllowed={() => test(channel)} />
          )}
          {channel.needs_review && <small class="bad">{t.needsReview}</small>}
          {isIdle && <small class="bad">{t.withoutRoute}</small>}
          {channel.recent.length > 1 && <RecentDeliveries channel={channel} />}
          {isOwn && (
            <div class="toolbar">
              <button class="link small" onClick={() => void toggle(channel)}>
                {channel.disabled ? addPhoneTexts.value.turnOn : addPhoneTexts.value.turnOff}
              </button>
              <ConfirmButton
                class="link small"
                label={addPhoneTexts.value.delete}
                title={addPhoneTexts.value.deleteTitle(channel.name)}
                submitLabel={addPhoneTexts.value.delete}
                onSubmit={() => callApi(phonesApi.delete, { params: { id: channel.id } }).then(reload)}
              />
            </div>
          )}
        </div>
        {(mayEdit || isOwn) && <SendTestButton channel={channel} routes={routes ?? []} reload={reload} />}
      </li>
    );
  };
  return <ul class="channel-list">{channels.map(renderChannel)}</ul>;
}

function describeState({ state, last, failing_since: since, unconfirmed }: Channel): string {
  const t = texts.value.channels;
  const clock = (at: string): string => formatDateTime(Date.parse(at), userLocale.value, now.value);
  if (state === 'disabled') return t.disabled;
  if (since !== null) return t.failingSince(clock(since));
  if (last === null) return t.unused;
  if (last.failure === CALL_MUST_WAIT) return `${t.callPostponed} ${clock(last.at)}`;
  if (last.failure !== null) return `${t.failed} ${clock(last.at)}`;
  return `${unconfirmed ? t.acceptedStatus : t.delivered} ${clock(last.at)}`;
}

function LastDelivery({ channel }: { readonly channel: Channel }) {
  const isFailing = isFailingChannel(channel);
  return (
    <>
      <small class={isFailing ? 'bad' : undefined}>{describeState(channel)}</small>
      {isFailing && <small>{channel.failure ?? channel.last?.failure}</small>}
    </>
  );
}

function RecentDeliveries({ channel: { recent, half_within_s: delayS } }: { readonly channel: Channel }) {
  const t = texts.value.channels;
  const failures = t.failures(recent.filter((isDelivered) => !isDelivered).length, recent.length);
  return (
    <small class="recent">
      <span class="recent-deliveries" role="img" aria-label={failures} title={failures}>
        {recent.map((isDelivered, index) => (
          <i key={index} class={isDelivered ? undefined : 'no'} />
        ))}
      </span>
      {delayS !== null && t.typicalDelay(formatNumber(delayS, userLocale.value.locale, 1))}
    </small>
  );
}
