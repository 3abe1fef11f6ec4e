import type { Delivery } from '../../../contracts/api/notifications.ts';
import { Panel, Table, ListRow } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { channelIcon } from '../../components/channel-icon.ts';
import { Icon } from '../../components/icon.tsx';
import {
  summariseDeliveries,
  formatDelay,
  isDeliveryScheduled,
  isDeliveryDue,
} from '../../components/use-deliveries.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

const MAX_LISTED_FAILURES = 10;

export function DeliveriesPanel({ deliveries: known }: { readonly deliveries: readonly Delivery[] | undefined }) {
  const t = texts.value.deliveries;
  if (known === undefined) return null;
  const all = known.filter(isDeliveryDue);
  const scheduled = known.filter(isDeliveryScheduled).length;
  const missed = known
    .filter((delivery) => !isDeliveryScheduled(delivery))
    .filter(
      ({ state, reason, attempts }) =>
        state === 'failed' ||
        (state === 'waiting' && reason !== null) ||
        // Another channel delivered the notification before this one was retried.
        (state === 'skipped' && attempts.length > 0),
    );
  return (
    <Panel id="told" title={all.length === 0 ? t.none : t.title(summariseDeliveries(all).arrived, all.length)}>
      {known.length === 0 && (
        <p class="body small soft">
          {t.noneHint} <a href="/settings/channels">{t.viewRoutes}</a>
        </p>
      )}
      {all.length > 0 && <ByChannel deliveries={all} />}
      {scheduled > 0 && <p class="body small soft">{t.scheduled(scheduled)}</p>}
      {missed.length > 0 && (
        <ul aria-label={t.failed}>
          {missed.slice(0, MAX_LISTED_FAILURES).map(({ id, recipient, channel, state, reason, attempts }) => (
            <ListRow
              key={id}
              icon={channelIcon(channel.kind)}
              title={recipient?.name ?? `${channel.name}, ${t.channelRecipients}`}
              description={
                state === 'waiting'
                  ? t.retrying(reason ?? '')
                  : state === 'skipped'
                    ? t.fallbackUsed(attempts[0]?.failure ?? '')
                    : reason
              }
            />
          ))}
        </ul>
      )}
    </Panel>
  );
}

function ByChannel({ deliveries }: { readonly deliveries: readonly Delivery[] }) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const channels = new Map<string, Delivery[]>();
  for (const delivery of deliveries) {
    channels.set(delivery.channel.id, [...(channels.get(delivery.channel.id) ?? []), delivery]);
  }
  return (
    <Table
      class="deliveries"
      columns={[t.deliveries.channel, [t.deliveries.deliveredColumn, 'num'], [t.deliveries.medianDelay, 'num']]}
    >
      {[...channels.values()].map((own) => {
        const channel = own[0]?.channel;
        const { arrived, medianS: halfS } = summariseDeliveries(own);
        return (
          <tr key={channel?.id}>
            <td>
              {channel !== undefined && <Icon name={channelIcon(channel.kind)} />} {channel?.name}
            </td>
            <td class="num">
              {t.deliveries.deliveredOfTotal(formatNumber(arrived, locale), formatNumber(own.length, locale))}
            </td>
            <td class="num">{halfS === undefined ? '–' : formatDelay(halfS, t, locale)}</td>
          </tr>
        );
      })}
    </Table>
  );
}
