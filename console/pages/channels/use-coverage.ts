import { useComputed } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { userLocale } from '../../i18n/texts.ts';
import { LocalWeek, type WeekRange } from './week-ranges.ts';

/** Coverage also changes with accounts, limits and failing channels. */
const REFRESH_INTERVAL_MS = 30_000;

export interface WeekCoverage {
  readonly timeZone: string;
  /** The present minute of the week. */
  readonly minute: number;
  readonly routes: ReadonlyMap<string, readonly WeekRange[]>;
  readonly nobody: readonly WeekRange[];
  readonly partly: readonly WeekRange[];
  readonly partlyRules: readonly string[];
}

/** Who is notified in the present week. `coverage` is undefined until it has loaded. */
export function useCoverage(): { readonly coverage: WeekCoverage | undefined; readonly reload: () => void } {
  const minuteMs = useComputed(() => Math.floor(now.value / MINUTE_MS) * MINUTE_MS).value;
  const { timeZone } = userLocale.value;
  const week = useMemo(() => new LocalWeek(minuteMs, timeZone), [minuteMs, timeZone]);
  const { data, reload } = useApi(routesApi.coverage, { query: week.period, intervalMs: REFRESH_INTERVAL_MS });
  const loaded = data.value;
  const coverage = useMemo(
    () =>
      loaded && {
        timeZone,
        minute: week.minuteAt(minuteMs),
        routes: new Map(loaded.routes.map(({ id, spans }) => [id, week.rangesOf(spans)])),
        nobody: week.rangesOf(loaded.nobody),
        partly: week.rangesOf(loaded.partly),
        partlyRules: loaded.partly_rules,
      },
    [loaded, week],
  );
  return { coverage, reload };
}
