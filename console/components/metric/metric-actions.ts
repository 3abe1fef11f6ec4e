import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { voidsApi } from '../../../contracts/api/endpoints/voids.ts';
import type { MetricChange } from '../../../contracts/api/metrics.ts';
import type { ReadingVoid } from '../../../contracts/api/voids.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { metricTitleOf } from '../../../core/text/metric-title.ts';
import { ApiError } from '../../api/api-error.ts';
import { callApi } from '../../api/api.ts';
import { serverNowMs } from '../../api/clock.ts';
import { hasRole } from '../../api/permissions.ts';
import { showErrorToast, showToast } from '../../app/toast.tsx';
import { formatDateTime } from '../../format/times.ts';
import { correctionTexts } from '../../i18n/corrections.ts';
import { language, userLocale } from '../../i18n/texts.ts';
import type { SelectOption } from '../form.tsx';

export interface MetricProps {
  readonly device: Device;
  /** The metric's name. */
  readonly metric: string;
  /** Called after each change, and after its Undo, which may come when the component is gone. */
  readonly onChanged: () => void;
}

export type MetricDialogProps = MetricProps & { readonly onClose: () => void };

export const mayChangeMetrics = (device: Device): boolean => hasRole('operator') && device.retired_at === null;
export const mayDeleteReadings = (): boolean => hasRole('admin');

export const findMetric = ({ metrics }: Device, metric: string) => metrics.find(({ name }) => name === metric);
/** A metric's heading, as on Home. */
export const titleOf = (metric: string, label: string | undefined): string =>
  label ?? metricTitleOf(metric, language.value);
export const labelOf = (device: Device, metric: string): string => titleOf(metric, findMetric(device, metric)?.label);

/** The options of a choice between metrics. Those with equal titles also show their names. */
export function metricOptions(device: Device, metrics: readonly string[]): readonly SelectOption[] {
  return metrics.map((metric) => {
    const title = labelOf(device, metric);
    const isShared = metrics.some((other) => other !== metric && labelOf(device, other) === title);
    return [metric, isShared ? `${title} (${metric})` : title];
  });
}

export async function changeMetric({ device, metric, onChanged }: MetricProps, body: MetricChange) {
  const changed = await callApi(devicesApi.changeMetric, { params: { id: devicePathParam(device.id), metric }, body });
  onChanged();
  return changed;
}

export function showWithUndo(text: string, undo: () => Promise<unknown>): void {
  showToast(text, () => void undo().catch(showErrorToast));
}

export async function undoVoid({ device, onChanged }: Omit<MetricProps, 'metric'>, id: number): Promise<void> {
  try {
    await callApi(voidsApi.undo, { params: { id: devicePathParam(device.id), void: String(id) } });
  } catch (error) {
    const isUndone = error instanceof ApiError && error.status === 404;
    if (!isUndone) throw error;
  }
  onChanged();
}

export const formatTime = (iso: string): string => formatDateTime(Date.parse(iso), userLocale.value, serverNowMs());

export function describeVoidPeriod({ from, to }: Pick<ReadingVoid, 'from' | 'to'>): string {
  const t = correctionTexts.value;
  return from === null ? t.allUpTo(formatTime(to)) : t.period(formatTime(from), formatTime(to));
}
