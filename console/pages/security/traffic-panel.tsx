import { useMemo } from 'preact/hooks';
import { securityApi } from '../../../contracts/api/endpoints/security.ts';
import type { SecuritySummary, ClientTraffic, ClientBlock } from '../../../contracts/api/security.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { toBarLane } from '../../components/chart/bar-lane.ts';
import type { TimeRange } from '../../components/chart/chart-model.ts';
import { TimeChart } from '../../components/chart/time-chart.tsx';
import { Icon } from '../../components/icon.tsx';
import { Panel, Table } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { formatCountry } from './describe-anomaly.ts';

const LANE_HEIGHT_PX = 56;

/** Rejected requests have their own lane, so that a flood of them does not flatten the allowed ones. */
function HourlyRequestsChart({ hours }: Pick<SecuritySummary, 'hours'>) {
  const t = texts.value.security;
  const chart = useMemo(() => {
    const startsMs = hours.map(({ from }) => Date.parse(from));
    const toLane = (label: string, values: readonly number[]) =>
      toBarLane(label, { startsMs, bucketMs: HOUR_MS }, [{ label, values }]);
    const allowed = hours.map(({ answered }) => answered);
    const rejected = hours.map(({ refused }) => refused);
    const range: TimeRange = [startsMs[0] ?? 0, (startsMs.at(-1) ?? 0) + HOUR_MS];
    return { range, spans: [], lanes: [toLane(t.allowed, allowed), toLane(t.refused, rejected)] };
  }, [hours, t]);
  return <TimeChart {...chart} laneHeightPx={LANE_HEIGHT_PX} />;
}

interface Props {
  readonly security: SecuritySummary;
  readonly reload: () => void;
}

export function TrafficPanel({ security: { hours, visitors }, reload }: Props) {
  const t = texts.value.security;
  return (
    <Panel id="came" title={t.traffic} aside={t.trafficHint}>
      <div class="chart-frame">
        <HourlyRequestsChart hours={hours} />
      </div>
      <Table
        class="cards labelled inline traffic"
        columns={[t.from, t.who, [t.refused, 'num'], [t.blockStatusColumn, 'num']]}
      >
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
        <a class="mono" href={`/security?log=requests&address=${encodeURIComponent(address)}`}>
          {address}
        </a>
        <small>{placeOf(visitor, t, locale)}</small>
      </td>
      <td>{describeUsers(visitor, t)}</td>
      <td class="num" data-label={t.security.refused}>
        {t.security.rejectedOfTotal(formatNumber(refused, locale), formatNumber(requests, locale))}
      </td>
      <td class="num">
        {block === null ? (
          <span class="soft">{t.security.notBlocked}</span>
        ) : (
          <>
            <BlockedUntil block={block} />
            <small>
              <button class="link" onClick={() => void removeClientBlock(block).then(reload)}>
                {t.security.unblock}
              </button>
            </small>
          </>
        )}
      </td>
    </tr>
  );
}

function BlockedUntil({ block: { expires_at: expiresAt } }: { readonly block: ClientBlock }) {
  const t = texts.value.security;
  return (
    <span class="state">
      <Icon name="stop" />
      {expiresAt === null
        ? t.blockedPermanently
        : t.blockedUntil(formatDateTime(Date.parse(expiresAt), userLocale.value, now.value))}
    </span>
  );
}

async function removeClientBlock({ id, address, country }: ClientBlock): Promise<void> {
  try {
    await callApi(securityApi.unblock, { params: { id } });
    showToast(texts.value.security.unblocked(address ?? country ?? ''));
  } catch (error) {
    showErrorToast(error);
  }
}

function placeOf({ address, country, city }: ClientTraffic, { security: t }: Texts, locale: string): string {
  if (address === '127.0.0.1' || address === '::/64') return t.localhost;
  if (country === null) return t.unknownLocation;
  return [city, formatCountry(country, locale)].filter((part) => part !== null).join(', ');
}

function describeUsers({ people, people_count: count, tried }: ClientTraffic, { security: t, and }: Texts): string {
  if (people.length > 0)
    return count === people.length ? and(people) : t.people(people.join(', '), count - people.length);
  return tried.length > 0 ? t.attemptedUsernames(and(tried)) : t.unauthenticated;
}
