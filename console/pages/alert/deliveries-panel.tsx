import type { Delivery } from '../../../contracts/api/notifications.ts';
import { hasRole } from '../../api/permissions.ts';
import { Panel, Table, ListRow } from '../../components/layout.tsx';
import { serverNowMs } from '../../api/clock.ts';
import { formatDateTime } from '../../format/times.ts';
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
import { showsSeismic } from '../../live/overview.ts';

const MAX_LISTED_FAILURES = 10;

interface Props {
  readonly deliveries: readonly Delivery[] | undefined;
  /** Another alert has taken over. This one's cancellation then waits for its end, whatever the due time says. */
  readonly isHandedOver: boolean;
}

export function DeliveriesPanel({ deliveries: known, isHandedOver }: Props) {
  const t = texts.value.deliveries;
  if (known === undefined) return null;
  const all = known.filter(isDeliveryDue);
  const scheduled = known.filter(isDeliveryScheduled);
  const held = scheduled.filter(
    ({ alert, purpose }) => isHandedOver && alert?.kind === 'cancelled' && purpose !== 'summary',
  );
  const missed = known
    .filter((delivery) => !isDeliveryScheduled(delivery))
    .filter(
      ({ state, reason, attempts }) =>
        state === 'failed' ||
        (state === 'waiting' && reason !== null) ||
        // Another channel delivered the notification before this one was retried.
        (state === 'skipped' && attempts.length > 0),
    );
  // The updates of an alert fail for the same reason as its first notification.
  const failures = new Map(
    missed.map((each) => [[each.recipient_key, each.channel.id, each.state, each.reason].join(), each]),
  );
  return (
    <Panel id="told" title={all.length === 0 ? t.none : t.title(summariseDeliveries(all).arrived, all.length)}>
      {known.length === 0 && (
        <p class="body small soft">
          {t.noneHint} {hasRole('operator') && <a href="/settings/channels">{t.viewRoutes}</a>}
        </p>
      )}
      {all.length > 0 && <ByChannel deliveries={all} />}
      <Scheduled deliveries={scheduled.filter((delivery) => !held.includes(delivery))} />
      {held.length > 0 && <p class="body small soft">{t.heldCancellation}</p>}
      {missed.length > 0 && (
        <ul aria-label={t.failed}>
          {[...failures.values()]
            .slice(0, MAX_LISTED_FAILURES)
            .map(({ id, recipient, channel, state, reason, attempts }) => (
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

/** One line per kind of notification and minute, earliest first. */
function Scheduled({ deliveries }: { readonly deliveries: readonly Delivery[] }) {
  const t = texts.value.deliveries;
  const lines = new Map<string, { what: string; when: string; recipients: Set<string> }>();
  const dueMs = ({ due_at: dueAt }: Delivery): number => Date.parse(dueAt ?? '');
  for (const delivery of deliveries.toSorted((a, b) => dueMs(a) - dueMs(b))) {
    const { purpose, recipient_key: recipient } = delivery;
    const what =
      t.scheduledKinds[purpose === 'escalation' || purpose === 'reminder' || purpose === 'summary' ? purpose : 'other'];
    const when = formatDateTime(dueMs(delivery), userLocale.value, serverNowMs());
    const line = lines.get(what + when) ?? { what, when, recipients: new Set<string>() };
    line.recipients.add(recipient);
    lines.set(what + when, line);
  }
  return (
    <>
      {[...lines].map(([key, { what, when, recipients }]) => (
        <p key={key} class="body small soft">
          {t.scheduled(recipients.size, what, when)}
        </p>
      ))}
    </>
  );
}

function ByChannel({ deliveries }: { readonly deliveries: readonly Delivery[] }) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const delay = showsSeismic.value ? t.deliveries.medianDelay : t.deliveries.typicalDelay;
  const channels = new Map<string, Delivery[]>();
  for (const delivery of deliveries) {
    channels.set(delivery.channel.id, [...(channels.get(delivery.channel.id) ?? []), delivery]);
  }
  return (
    <Table class="deliveries" columns={[t.deliveries.channel, [t.deliveries.deliveredColumn, 'num'], [delay, 'num']]}>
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
