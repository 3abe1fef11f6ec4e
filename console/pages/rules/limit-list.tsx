import { useState } from 'preact/hooks';
import type { Limit } from '../../../contracts/api/limits.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { levelOf } from '../../../core/detection/rules/plan-limits.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { hasGlobalRole, hasRole } from '../../api/permissions.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { Panel } from '../../components/layout.tsx';
import { useDevices } from '../../components/use-devices.ts';
import { describeLimit } from '../../components/value/limit-text.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { capitalise } from '../../live/health.ts';
import { LIMIT_PARAM, limitPath, OFFLINE_PARAM, offlineSwitchPath } from './addresses.ts';
import { LimitPanel } from './limit-panel.tsx';
import { isOfflineSwitchOf, joinLimits, probeOf, titleOfMetric, titleOfTarget } from './listed-limits.ts';
import type { ListedLimit, Names } from './listed-limits.ts';
import { RuleRow } from './rule-row.tsx';

/** Each device's name costs a request. */
const ROWS_PER_PAGE = 12;
const LEVELS = ['all', 'site', 'device'];

interface LimitListProps {
  readonly limits: readonly Limit[];
  readonly rules: readonly RuleResource[];
  readonly names: Names;
  readonly reload: () => void;
}

/** The widest offline switches that the user may set, unless they are set. No value on Home leads to them. */
function unsetOfflineSwitches(limits: readonly ListedLimit[], { sites }: Names): readonly ListedLimit[] {
  if (!hasRole('operator')) return [];
  const widest = hasGlobalRole('operator') ? [undefined] : sites.map(({ id }) => id);
  return widest
    .filter((site) => !limits.some((listed) => isOfflineSwitchOf(site, listed)))
    .map((site) => ({ metric: ANY_METRIC, site }));
}

function isInAddress(listed: ListedLimit): boolean {
  const { searchParams } = currentUrl.value;
  const site = searchParams.get(OFFLINE_PARAM);
  if (site !== null) return isOfflineSwitchOf(site || undefined, listed);
  return listed.limit?.rule === searchParams.get(LIMIT_PARAM);
}

/** The limits by value, and the panel of the one in the address. */
export function LimitList({ limits, rules, names, reload }: LimitListProps) {
  const saved = joinLimits(limits, rules);
  const all = [...saved, ...unsetOfflineSwitches(saved, names)];
  const groups = [...Map.groupBy(all, ({ metric }) => metric)]
    .map(([metric, listed]) => ({ metric, listed, title: titleOfMetric(metric, names) }))
    .toSorted((a, b) => a.title.localeCompare(b.title));
  const opened = all.find(isInAddress);
  return (
    <>
      {groups.map(({ metric, listed, title }) => (
        <ValueLimits key={metric} {...{ title, listed, names, reload }} />
      ))}
      {opened && (
        <LimitPanel
          key={currentUrl.value.search}
          listed={opened}
          names={names}
          onChange={reload}
          onClose={() => updateQueryParams({ [LIMIT_PARAM]: undefined, [OFFLINE_PARAM]: undefined })}
        />
      )}
    </>
  );
}

interface ValueLimitsProps extends Pick<LimitListProps, 'names' | 'reload'> {
  readonly title: string;
  readonly listed: readonly ListedLimit[];
}

/** The limit of one value for all devices, followed by those of sites and of devices. */
function ValueLimits({ title, listed, names, reload }: ValueLimitsProps) {
  const t = limitTexts.value;
  const [count, setCount] = useState(ROWS_PER_PAGE);
  const rows = listed.toSorted((a, b) => LEVELS.indexOf(levelOf(a)) - LEVELS.indexOf(levelOf(b))).slice(0, count);
  const devices = useDevices(rows.flatMap(({ device }) => device ?? []));
  return (
    <Panel title={title}>
      <ul>
        {rows.map((row) => {
          const { limit, rule } = row;
          const device = devices.find(row.device);
          const path = limit ? limitPath(limit.rule) : offlineSwitchPath(row.site);
          const unset = row.site === undefined ? t.notSet : t.inherits;
          return (
            <RuleRow
              key={path}
              {...{ rule, path, reload }}
              title={titleOfTarget(row, names, device)}
              condition={limit ? capitalise(describeLimit(limit, probeOf(row, names, device))) : unset}
            />
          );
        })}
      </ul>
      {listed.length > count && (
        <button class="link more" onClick={() => setCount(count + ROWS_PER_PAGE)}>
          {t.showMore(listed.length - count)}
        </button>
      )}
    </Panel>
  );
}
