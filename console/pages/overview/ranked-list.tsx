/** Parts shared by Home and the live traces. */
import { useEffect, useState } from 'preact/hooks';
import type { SensorTile } from '../../../contracts/api/overview.ts';
import { allSensorProblems } from '../../../contracts/api/sensor-health.ts';
import { nowInMinutes } from '../../api/clock.ts';
import { currentUrl } from '../../app/router.ts';
import { DeviceStateBadge } from '../../components/badges.tsx';
import { Icon } from '../../components/icon.tsx';
import { SearchFilter } from '../../components/search.tsx';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

interface Paging {
  readonly text: string;
  readonly limit: number;
  readonly offset: number;
  readonly setOffset: (offset: number) => void;
}

export function usePaging(limit: number): Paging {
  const text = (currentUrl.value.searchParams.get('text') ?? '').slice(0, 100);
  const [offset, setOffset] = useState(0);
  useEffect(() => setOffset(0), [text]);
  return { text, limit, offset, setOffset };
}

interface PagerProps {
  readonly paging: Paging;
  readonly total: number | undefined;
}

/** Search and page buttons; hidden while everything fits on one page, unless `offersSearch` is set. */
export function PagingControls({
  paging,
  total,
  offersSearch = false,
}: PagerProps & { readonly offersSearch?: boolean }) {
  const t = overviewTexts.value;
  const [hasSearch, setHasSearch] = useState(paging.text !== '');
  const needsSearch = offersSearch || (total ?? 0) > paging.limit;
  // It must not disappear once the search has shortened the list.
  useEffect(() => {
    if (needsSearch) setHasSearch(true);
  }, [needsSearch]);
  return (
    <>
      {(hasSearch || needsSearch) && <SearchFilter text={paging.text} label={t.search} hint={t.searchHint} />}
      <Pager paging={paging} total={total} />
    </>
  );
}

export function Pager({ paging: { limit, offset, setOffset }, total }: PagerProps) {
  const t = overviewTexts.value;
  useEffect(() => {
    if (total !== undefined && offset >= total) setOffset(0);
  }, [total, offset]);
  if (total === undefined || total <= limit) return null;
  const number = (value: number): string => formatNumber(value, userLocale.value.locale);
  return (
    <span class="pager end">
      {t.range(number(offset + 1), number(Math.min(total, offset + limit)), number(total))}
      <button class="btn" disabled={offset === 0} onClick={() => setOffset(Math.max(0, offset - limit))}>
        {t.previous}
      </button>
      <button class="btn" disabled={offset + limit >= total} onClick={() => setOffset(offset + limit)}>
        {t.next}
      </button>
    </span>
  );
}

/** Everything unusual about a device, each with an icon and a label; the most important first. */
export function deviceFlags(device: Pick<SensorTile, 'state' | 'maintenance' | 'problems' | 'low_battery'>) {
  const t = texts.value.sensorHealth;
  const { state, maintenance } = device;
  const problems = allSensorProblems(device);
  const labels = new Set(problems.map(({ kind }) => (kind === 'skipped' ? t.skipping : t.problems[kind].label)));
  const until =
    maintenance && formatDateTime(Date.parse(maintenance.ends_at), userLocale.value, nowInMinutes.value * 60_000);
  return [
    until !== null && (
      <span key="maintenance" class="flag">
        <Icon name="clock" /> {overviewTexts.value.maintenanceUntil(until)}
      </span>
    ),
    state !== 'online' && <DeviceStateBadge key="state" state={state} />,
    ...[...labels].map((label) => <WarningFlag key={label} label={label} />),
  ].filter((flag) => flag !== false);
}

export function WarningFlag({ label }: { readonly label: string }) {
  return (
    <span class="flag warning">
      <Icon name="moderate" /> {label}
    </span>
  );
}
