import { useState } from 'preact/hooks';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { serverNowMs } from '../../api/clock.ts';
import { toLocalInput } from '../../format/times.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { correctionTexts } from '../../i18n/corrections.ts';
import type { TimeRange } from '../chart/chart-model.ts';
import { SelectField, TextField } from '../form.tsx';
import { ExtremeButtons } from './extreme-buttons.tsx';
import { findMetric, labelOf, metricOptions, type MetricDialogProps } from './metric-actions.ts';
import { VoidDialog } from './void-dialog.tsx';

export function DeleteMetricDialog(props: MetricDialogProps) {
  const t = correctionTexts.value;
  const label = labelOf(props.device, props.metric);
  return <VoidDialog {...props} title={t.deleteMetricTitle(label)} submitLabel={t.deleteMetric} bounds={{}} />;
}

/** @param props.range defaults to the minute of the metric's latest reading */
export function DeleteReadingsDialog({ range, ...props }: MetricDialogProps & { readonly range?: TimeRange }) {
  const t = correctionTexts.value;
  const { device } = props;
  const [metric, setMetric] = useState(props.metric);
  const latestAt = findMetric(device, metric)?.at;
  const latestMs = latestAt ? Date.parse(latestAt) : serverNowMs();
  const [fromMs, toMs] = range ?? [latestMs, latestMs + 1];
  const [initial, setInitial] = useState({ from: toMinute(fromMs, Math.floor), to: toMinute(toMs, Math.ceil) });
  const [from, setFrom] = useState(toLocalInput(initial.from));
  const [to, setTo] = useState(toLocalInput(initial.to));
  const start = parseLocalInput(from, initial.from);
  const end = parseLocalInput(to, initial.to);
  const bounds = start <= end ? { from: new Date(start).toISOString(), to: new Date(end).toISOString() } : undefined;
  const chooseMinute = (atMs: number): void => {
    const minuteMs = toMinute(atMs, Math.floor);
    setInitial({ from: minuteMs, to: minuteMs + MINUTE_MS });
    setFrom(toLocalInput(minuteMs));
    setTo(toLocalInput(minuteMs + MINUTE_MS));
  };
  const names = new Set([
    ...device.metrics.map(({ name }) => name),
    ...(device.merges ?? []).map((each) => each.metric),
  ]);
  return (
    <VoidDialog {...props} {...{ metric, bounds }} title={t.deleteReadings} submitLabel={t.deleteReadings}>
      <SelectField
        label={chartTexts.value.metric}
        value={metric}
        options={metricOptions(device, [...names])}
        onValueChange={setMetric}
      />
      {range === undefined && <ExtremeButtons device={device.id} metric={metric} onChoose={chooseMinute} />}
      <div class="void-period">
        <TextField label={t.from} type="datetime-local" required value={from} onValueChange={setFrom} />
        <TextField label={t.to} type="datetime-local" required value={to} onValueChange={setTo} />
      </div>
    </VoidDialog>
  );
}

const toMinute = (ms: number, round: (minutes: number) => number): number => round(ms / MINUTE_MS) * MINUTE_MS;

/** An unchanged field keeps its time, because a local time occurs twice when the clocks go back. */
const parseLocalInput = (text: string, initialMs: number): number =>
  text === toLocalInput(initialMs) ? initialMs : Date.parse(text);
