import { useEffect, useState } from 'preact/hooks';
import { MAX_SCOPE_QUERY_NAMES } from '../../contracts/api/device-scope.ts';
import { deviceIdSchema } from '../../contracts/api/devices.ts';
import { devicesApi } from '../../contracts/api/endpoints/devices.ts';
import { TAG_PATTERN } from '../../core/detection/rules/rule-parts.ts';
import { callApi } from '../api/api.ts';
import { useApi } from '../api/use-api.ts';
import { useResource } from '../api/use-resource.ts';
import { unitSymbol } from '../format/measures.ts';
import { pickerTexts } from '../i18n/pickers.ts';
import { titleOf } from './metric/metric-actions.ts';
import { MAX_PICKER_OPTIONS, Picker, type PickerFieldProps } from './picker.tsx';

interface FleetPickerProps extends PickerFieldProps {
  /** Also accepts a well-formed name that does not exist yet. */
  readonly allowsNew?: boolean;
}

const SEARCH_DEBOUNCE_MS = 150;
/** Further preselected devices are shown by id, because each name costs a request. */
const MAX_NAME_LOOKUPS = 12;

/** Chooses device ids. The server searches by name, id and tag, so the size of the fleet does not matter. */
export function DevicePicker({ allowsNew = false, ...props }: FleetPickerProps) {
  const [text, setText] = useState<string>();
  const [query, setQuery] = useState<string>();
  const [names] = useState(() => new Map<string, string>());
  useEffect(() => {
    const timer = setTimeout(() => setQuery(text), text === '' ? 0 : SEARCH_DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  const limit = Math.min(200, MAX_PICKER_OPTIONS + props.values.length + 1);
  const found = useResource(query, async (signal) => {
    return {
      query,
      items: (await callApi(devicesApi.list, { query: { text: query?.slice(0, 100), limit }, signal })).items,
    };
  });
  const items = found.data.value?.items;
  for (const { id, name } of items ?? []) names.set(id, name ?? id);

  const unnamed = props.values.slice(0, MAX_NAME_LOOKUPS).filter((id) => !names.has(id));
  const lookups = useResource(unnamed.length === 0 ? undefined : unnamed.join(' '), async (signal) => {
    const pairs: (readonly [string, string])[] = [];
    for (const id of unnamed) {
      const device = await callApi(devicesApi.get, { params: { id }, signal }).catch(() => undefined);
      pairs.push([id, device?.name ?? id]);
    }
    return pairs;
  });
  for (const [id, name] of lookups.data.value ?? []) names.set(id, name);

  const options = items?.map(({ id, name, tags }) => ({
    value: id,
    label: name ?? id,
    detail: [...(name === null ? [] : [id]), ...tags].join(' · '),
  }));
  const isCurrent = found.data.value?.query === text;
  return (
    <Picker
      {...props}
      options={isCurrent ? options : undefined}
      hasFailed={found.error.value !== undefined}
      labelOf={(id) => names.get(id)}
      acceptsText={(id) => allowsNew && isCurrent && options?.length === 0 && deviceIdSchema.safeParse(id).success}
      onSearch={setText}
    />
  );
}

export interface DeviceScope {
  readonly devices?: readonly string[] | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly zones?: readonly string[] | undefined;
  readonly metrics?: readonly string[] | undefined;
}

/** Loads the device count, metrics and tags of a scope. Loads nothing if a list is too long for a query. */
export function useDeviceScope({ devices, tags, zones, metrics }: DeviceScope = {}) {
  const query = { device: devices, tag: tags, zone: zones, metric: metrics };
  const fits = Object.values(query).every((list = []) => list.length <= MAX_SCOPE_QUERY_NAMES);
  const { data, error } = useApi(devicesApi.getScope, { query, enabled: fits });
  return { summary: fits ? data.value : undefined, hasFailed: !fits || error.value !== undefined };
}

export type ScopeMetric = NonNullable<ReturnType<typeof useDeviceScope>['summary']>['metrics'][number];

interface MetricPickerProps extends Omit<FleetPickerProps, 'onChange'> {
  readonly scope?: DeviceScope;
  /** `first` describes the first of the chosen metrics, unless no device has sent it. */
  readonly onChange: (names: readonly string[], first: ScopeMetric | undefined) => void;
}

/** Chooses among the metrics that the devices in `scope`, or all devices, have sent. */
export function MetricPicker({ scope, allowsNew = false, onChange, ...props }: MetricPickerProps) {
  const { summary, hasFailed } = useDeviceScope({ ...scope, metrics: undefined });
  const options = summary?.metrics.map(({ name, label, unit, devices }) => ({
    value: name,
    label: titleOf(name, label),
    detail: [name, unitSymbol(unit), pickerTexts.value.devices(devices)].filter((part) => part !== '').join(' · '),
  }));
  const findMetric = (name: string | undefined) => summary?.metrics.find((each) => each.name === name);
  // Metric names have the same form as tags.
  return (
    <Picker
      {...props}
      onChange={(names) => onChange(names, findMetric(names[0]))}
      options={options}
      hasFailed={hasFailed}
      acceptsText={(name) => allowsNew && TAG_PATTERN.test(name)}
    />
  );
}

export function TagPicker({ allowsNew = false, ...props }: FleetPickerProps) {
  const { summary, hasFailed } = useDeviceScope();
  const options = summary?.tags.map(({ name, devices }) => ({
    value: name,
    label: name,
    detail: pickerTexts.value.devices(devices),
  }));
  return (
    <Picker
      {...props}
      options={options}
      hasFailed={hasFailed}
      acceptsText={(name) => allowsNew && TAG_PATTERN.test(name)}
    />
  );
}
