import { securityApi } from '../../../contracts/api/endpoints/security.ts';
import type { SecuritySummary, ClientTraffic, ClientBlock } from '../../../contracts/api/security.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { Icon } from '../../components/icon.tsx';
import { Panel, Table } from '../../components/layout.tsx';
import { ResponsiveSvg } from '../../components/plot.tsx';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime, formatTimeOfDay } from '../../format/times.ts';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { formatCountry } from './describe-anomaly.ts';

const HEIGHT = 96;
const TOP = 16;
const BASE = HEIGHT - 20;
const TICK_INTERVAL_HOURS = 6;
/** Minimum rejected requests in an hour for its bar to be labelled. */
const MIN_LABELLED_COUNT = 100;
/** Minimum distance between the centres of two labels, in pixels. */
const LABEL_SPACING = 90;

/** Requests per hour: allowed ones as light bars, rejected ones as dark bars in front. */
function HourlyRequestsPlot({ hours }: Pick<SecuritySummary, 'hours'>) {
  const t = texts.value.security;
  const localeSettings = userLocale.value;
  const answers = hours.map(({ answered }) => answered).sort((a, b) => a - b);
  // Cap the scale, so that one flood of rejections does not flatten the other hours.
  const usual = (answers.at(-1) ?? 0) * 1.2;
  const fullScale = Math.max(10, usual, Math.min(Math.max(0, ...hours.map(({ refused }) => refused)), usual * 2));
  const height = (count: number): number => (Math.min(count, fullScale) / fullScale) * (BASE - TOP);
  return (
    <ResponsiveSvg label={t.hoursLabel} height={HEIGHT}>
      {(width) => {
        const x = (index: number): number => (index / hours.length) * width;
        const named = hours
          .map(({ refused }, index) => ({ refused, index }))
          .filter(({ refused }) => refused >= MIN_LABELLED_COUNT)
          .sort((a, b) => b.refused - a.refused)
          .filter(({ index }, at, all) =>
            all.slice(0, at).every((other) => Math.abs(x(other.index) - x(index)) > LABEL_SPACING),
          );
        return (
          <>
            <path class="axis" d={`M0 ${BASE}H${width}`} />
            {hours.map(({ from, answered, refused }, index) => (
              <g key={from}>
                <rect
                  class="answered"
                  x={x(index) + 1}
                  y={BASE - height(answered)}
                  width={x(1) - 2}
                  height={height(answered)}
                />
                {refused > 0 && (
                  <rect
                    class="refused"
                    x={x(index) + 1}
                    y={BASE - height(refused)}
                    width={x(1) / 2 - 1}
                    height={height(refused)}
                  />
                )}
                {index % TICK_INTERVAL_HOURS === 0 && (
                  <text x={x(index)} y={HEIGHT - 4}>
                    {formatTimeOfDay(Date.parse(from), localeSettings, 'minute')}
                  </text>
                )}
              </g>
            ))}
            {named.map(({ refused, index }) => (
              <text
                key={index}
                class="halo"
                x={Math.min(Math.max(x(index), LABEL_SPACING / 2), width - LABEL_SPACING / 2)}
                y={Math.max(TOP - 4, BASE - height(refused) - 4)}
                text-anchor="middle"
              >
                {t.rejectedCount(formatNumber(refused, localeSettings.locale))}
              </text>
            ))}
            <text x={width} y={HEIGHT - 4} text-anchor="end">
              {t.now}
            </text>
          </>
        );
      }}
    </ResponsiveSvg>
  );
}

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
      <Table class="cards traffic" columns={[t.from, t.who, [t.refused, 'num'], [t.blockStatusColumn, 'num']]}>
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
      <td class="num">{t.security.rejectedOfTotal(formatNumber(refused, locale), formatNumber(requests, locale))}</td>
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

export async function removeClientBlock({ id, address, country }: ClientBlock): Promise<void> {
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
