import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { overviewApi } from '../../../contracts/api/endpoints/overview.ts';
import type { SensorGroup, SensorGroups, SensorGroupsQuery, SensorTile } from '../../../contracts/api/overview.ts';
import { groupNamesOf } from '../../../core/telemetry/sensor-groups.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { Icon } from '../../components/icon.tsx';
import { homeTexts } from '../../i18n/home.ts';
import { Pager, usePaging } from '../overview/ranked-list.tsx';
import { DeviceRow, type RowContext } from './device-row.tsx';
import { StatusBar, StatusKey, useHourLabels } from './status-bar.tsx';
import { describePresence } from './status-line.tsx';
import { POLL_INTERVAL_MS, useFreshness } from './freshness.ts';

/** Up to this many devices are all shown, from one request. A larger fleet loads only the sections that are open. */
export const MAX_OPEN_DEVICES = 100;
const PAGE_SIZE = 50;

/** Counts the changes that the user has made to values, which must show before the next poll. */
export const valueEdits = signal(0);

export type SensorFilter = Pick<SensorGroupsQuery, 'group_by' | 'zone' | 'text'>;

interface Props {
  readonly groups: SensorGroups;
  readonly filter: SensorFilter;
  readonly context: Omit<RowContext, 'hourLabels'>;
}

function useDevices(query: SensorFilter & { limit: number; offset?: number; group?: string; ungrouped?: 'true' }) {
  const answeredMs = useRef(performance.now());
  const load = async (abort: AbortSignal) => {
    // Open consoles share the replies to their polls. A request that comes sooner follows a change, and must show it.
    const isPoll = performance.now() - answeredMs.current >= POLL_INTERVAL_MS;
    const whole = { ...query, sort: 'name', all_metrics: 'true', recent: String(isPoll) } as const;
    const devices = await callApi(overviewApi.listSensors, { query: whole, signal: abort });
    answeredMs.current = performance.now();
    return devices;
  };
  const resource = useResource(JSON.stringify(query), load, POLL_INTERVAL_MS);
  useEffect(() => valueEdits.subscribe(() => resource.data.peek() && resource.reload()), []);
  useFreshness(resource);
  return { resource, hourLabels: useHourLabels(resource.data.value?.hours_from) };
}

export function OpenSections({ groups, filter, context }: Props) {
  const { resource, hourLabels } = useDevices({ ...filter, limit: MAX_OPEN_DEVICES });
  const isIn = (name: string | null) => (device: SensorTile) => groupNamesOf(device, filter.group_by).includes(name);
  return (
    <AsyncContent from={resource}>
      {({ items }) => (
        <>
          {groups.items.map((group) => (
            <Section
              key={group.name}
              heading={nameOf(group, groups, filter)}
              summary={context.isOutdated ? undefined : summarise(group)}
              end={<Scale />}
            >
              <Rows devices={items.filter(isIn(group.name))} context={{ ...context, hourLabels }} />
            </Section>
          ))}
          <StatusKey bars={items.map(({ hours }) => hours)} />
        </>
      )}
    </AsyncContent>
  );
}

export function FoldedSections(props: Props) {
  const hourLabels = useHourLabels(props.groups.hours_from);
  return (
    <>
      {props.groups.items.map((group) => (
        <FoldedSection key={group.name} {...props} group={group} hourLabels={hourLabels} />
      ))}
      <StatusKey bars={props.groups.items.map(({ hours }) => hours)} />
    </>
  );
}

type GroupProps = Props & { readonly group: SensorGroup };

function FoldedSection({ hourLabels, ...props }: GroupProps & Pick<RowContext, 'hourLabels'>) {
  const { group, groups, filter, context } = props;
  const [isOpen, setOpen] = useState(groups.total === 1);
  const heading = (
    <button class="fold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
      <Icon name="next" />
      {nameOf(group, groups, filter)}
    </button>
  );
  return (
    <Section
      heading={heading}
      summary={context.isOutdated ? undefined : summarise(group)}
      end={isOpen ? <Scale /> : <StatusBar hours={group.hours} labels={hourLabels} />}
    >
      {isOpen && <PagedRows {...props} />}
    </Section>
  );
}

function PagedRows({ group, filter, context }: GroupProps) {
  const paging = usePaging(PAGE_SIZE);
  const member = group.name === null ? ({ ungrouped: 'true' } as const) : { group: group.name };
  const page = { limit: paging.limit, offset: paging.offset };
  const { resource, hourLabels } = useDevices({ ...filter, ...member, ...page });
  return (
    <AsyncContent from={resource} keepsPrevious>
      {({ items, total }) => (
        <>
          <Rows devices={items} context={{ ...context, hourLabels }} />
          <Pager paging={paging} total={total} />
        </>
      )}
    </AsyncContent>
  );
}

/** Where no device has a site, "No site" would only puzzle. */
function nameOf({ name }: SensorGroup, { total }: SensorGroups, filter: SensorFilter): string {
  const t = homeTexts.value;
  return name ?? (total === 1 ? t.sensors : t.ungrouped[filter.group_by]);
}

function summarise(group: SensorGroup): string {
  const presence = describePresence(group);
  return group.alerts === 0 ? presence : `${presence} · ${homeTexts.value.alerts(group.alerts)}`;
}

interface SectionProps {
  readonly heading: ComponentChildren;
  readonly summary: string | undefined;
  /** What stands above the devices' status bars. */
  readonly end: ComponentChildren;
  readonly children: ComponentChildren;
}

function Section({ heading, summary, end, children }: SectionProps) {
  return (
    <section class="panel site">
      <header>
        <h2>{heading}</h2>
        <span>{summary}</span>
        {end}
      </header>
      {children}
    </section>
  );
}

function Scale() {
  const t = homeTexts.value;
  return (
    <>
      <span class="scale" aria-hidden="true">
        <span>{t.dayAgo}</span>
        <span>{t.now}</span>
      </span>
      <span class="seen">{t.lastSeen}</span>
    </>
  );
}

function Rows({ devices, context }: { readonly devices: readonly SensorTile[]; readonly context: RowContext }) {
  return (
    <ul>
      {devices.map((device) => (
        <DeviceRow key={device.id} device={device} context={context} />
      ))}
    </ul>
  );
}
