import type { Delivery } from '../../../contracts/api/notifications.ts';
import { channelIcon } from '../../components/channel-icon.ts';
import { Icon } from '../../components/icon.tsx';
import { Panel, Table } from '../../components/layout.tsx';
import {
  channelNameOf,
  formatDelay,
  isDeliveryDue,
  summariseDeliveries,
  useAlertDeliveries,
} from '../../components/use-deliveries.ts';
import { formatNumber } from '../../format/measures.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

/** How many of an earthquake's warnings arrived on each channel, and how fast. */
export function DeliveriesPanel({ alertId }: { readonly alertId: string }) {
  const due = useAlertDeliveries(alertId)?.filter(isDeliveryDue) ?? [];
  if (due.length === 0) return null;
  return (
    <Panel id="told" title={texts.value.deliveries.title(summariseDeliveries(due).arrived, due.length)}>
      <ByChannel deliveries={due} />
    </Panel>
  );
}

function ByChannel({ deliveries }: { readonly deliveries: readonly Delivery[] }) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const channels = Map.groupBy(deliveries, ({ channel }) => channel.id);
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
              {channel !== undefined && <Icon name={channelIcon(channel.kind)} />} {channel && channelNameOf(channel)}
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
