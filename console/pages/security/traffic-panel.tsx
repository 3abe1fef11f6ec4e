import { z } from 'zod';
import type { SecuritySummary, ClientTraffic, ClientBlock } from '../../../contracts/api/security.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { Panel, Table } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { formatCountry } from './describe-anomaly.ts';
import { HourlyRequestsPlot } from './hourly-requests-plot.tsx';

interface Props {
  readonly security: SecuritySummary;
  readonly reload: () => void;
}

export function TrafficPanel({ security: { hours, visitors }, reload }: Props) {
  const t = texts.value.security;
  return (
    <Panel id="came" title={t.traffic} aside={t.trafficHint}>
      <div class="hours">
        <HourlyRequestsPlot hours={hours} />
      </div>
      <Table class="cards traffic" columns={[t.from, t.who, [t.refused, 'num'], [t.action, 'num']]}>
        {visitors.map((visitor) => (
          <ClientRow key={visitor.address} visitor={visitor} reload={reload} />
        ))}
      </Table>
    </Panel>
  );
}

function ClientRow({ visitor, reload }: { readonly visitor: ClientTraffic; readonly reload: () => void }) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const { address, refused, requests, block } = visitor;
  return (
    <tr>
      <td>
        <a class="mono" href={`/security/requests?address=${encodeURIComponent(address)}`}>
          {address}
        </a>
        <small>{placeOf(visitor, t, locale)}</small>
      </td>
      <td>{describeUsers(visitor, t)}</td>
      <td class="num">{t.security.of(formatNumber(refused, locale), formatNumber(requests, locale))}</td>
      <td class="num">
        {block === null ? (
          <span class="soft">{t.security.allowed}</span>
        ) : (
          <>
            <BlockedUntil block={block} />
            <small>
              <button class="link" onClick={() => void unblock(block).then(reload)}>
                {t.security.unblock}
              </button>
            </small>
          </>
        )}
      </td>
    </tr>
  );
}

export function BlockedUntil({ block: { expires_at: expiresAt } }: { readonly block: ClientBlock }) {
  const t = texts.value.security;
  return (
    <span class="blocked">
      <Icon name="stop" />
      {expiresAt === null
        ? t.blockedPermanently
        : t.blockedUntil(formatDateTime(Date.parse(expiresAt), userLocale.value, now.value))}
    </span>
  );
}

export async function unblock({ id, address, country }: ClientBlock): Promise<void> {
  try {
    await callApi(z.unknown(), `/v1/blocks/${id}`, { method: 'DELETE' });
    showToast(texts.value.security.unblocked(address ?? country ?? ''));
  } catch (error) {
    showErrorToast(error);
  }
}

function placeOf({ address, country, city }: ClientTraffic, { security: t }: Texts, locale: string): string {
  if (address === '127.0.0.1' || address === '::/64') return t.localhost;
  if (country === null) return t.unknownPlace;
  return [city, formatCountry(country, locale)].filter((part) => part !== null).join(', ');
}

function describeUsers({ people, people_count: count, tried }: ClientTraffic, { security: t, and }: Texts): string {
  if (people.length > 0)
    return count === people.length ? and(people) : t.people(people.join(', '), count - people.length);
  return tried.length > 0 ? t.triedNames(and(tried)) : t.unauthenticated;
}
