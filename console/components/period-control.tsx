import { useState } from 'preact/hooks';
import { serverNowMs } from '../api/clock.ts';
import { isValidPeriod, periodParams, readPeriod, type Period } from '../app/period-link.ts';
import { currentUrl, updateQueryParams } from '../app/router.ts';
import { formatDateTime, toLocalInput } from '../format/times.ts';
import { periodTexts } from '../i18n/period.ts';
import { texts, userLocale } from '../i18n/texts.ts';
import { Dialog } from './dialog.tsx';
import { TextField } from './form.tsx';
import { SegmentedControl } from './segmented-control.tsx';

const CUSTOM = 'custom';

/**
 * The period in the address: `from` and `to`, or else the preset in `range`, which ends now.
 * @param presets the start of each preset
 */
export function periodInAddress<Preset extends string>(
  presets: Readonly<Record<Preset, (nowMs: number) => number>>,
  initial: NoInfer<Preset>,
) {
  const query = currentUrl.value.searchParams;
  const isCustom = readPeriod(query, serverNowMs()) !== undefined;
  const preset = (Object.keys(presets) as Preset[]).find((name) => name === query.get('range')) ?? initial;
  return {
    preset,
    isCustom,
    isInvalid: !isCustom && (query.has('from') || query.has('to')),
    endsNow: !isCustom || !query.has('to'),
    key: isCustom ? `${query.get('from')} ${query.get('to')}` : preset,
    resolve: (): Period => {
      const nowMs = Math.ceil(serverNowMs());
      return readPeriod(query, nowMs) ?? { fromMs: presets[preset](nowMs), toMs: nowMs };
    },
  };
}

export type ChosenPeriod<Preset extends string = string> = ReturnType<typeof periodInAddress<Preset>>;

/** Fixes the period, as a step that the browser's Back button undoes. */
export const showPeriod = (period: Period): void =>
  updateQueryParams({ ...periodParams(period), pages: undefined }, 'push');

/** `2 Jan, 18:00 to 3 Jan, 07:42`. The end has a date unless it is on the day of the start. */
export function describePeriod({ fromMs, toMs }: Period, nowMs: number): string {
  const settings = userLocale.value;
  return periodTexts.value.range(formatDateTime(fromMs, settings, nowMs), formatDateTime(toMs, settings, fromMs));
}

interface PeriodControlProps<Preset extends string> {
  readonly period: ChosenPeriod<Preset>;
  readonly names: Readonly<Record<Preset, string>>;
}

/** Chooses a preset or any other period, and keeps it in the address. */
export function PeriodControl<Preset extends string>({ period, names }: PeriodControlProps<Preset>) {
  const t = periodTexts.value;
  const [edited, setEdited] = useState<Period>();
  const presets = Object.entries<string>(names).map(([value, text]) => ({ value, text }));
  const choose = (range: string): void => {
    if (range === CUSTOM) setEdited(period.resolve());
    else updateQueryParams({ ...periodParams(undefined), range, pages: undefined });
  };
  return (
    <>
      {period.isInvalid && (
        <span class="small soft" role="alert">
          {t.invalidAddress}
        </span>
      )}
      <SegmentedControl
        label={texts.value.device.timeRange}
        className="periods"
        value={period.isCustom ? CUSTOM : period.preset}
        choices={[...presets, { value: CUSTOM, text: t.custom }]}
        onChange={choose}
      />
      {edited && <PeriodDialog initial={edited} onClose={() => setEdited(undefined)} />}
    </>
  );
}

function PeriodDialog({ initial, onClose }: { readonly initial: Period; readonly onClose: () => void }) {
  const t = periodTexts.value;
  const [from, setFrom] = useState(toLocalInput(initial.fromMs));
  const [to, setTo] = useState(toLocalInput(initial.toMs));
  const submit = (): void => {
    const period = { fromMs: Date.parse(from), toMs: Date.parse(to) };
    if (period.fromMs >= period.toMs) throw new Error(t.endsBeforeStart);
    if (period.fromMs > serverNowMs() || !isValidPeriod(period)) throw new Error(t.outOfRange);
    showPeriod(period);
  };
  return (
    <Dialog title={t.title} submitLabel={t.show} onSubmit={submit} onClose={onClose}>
      <TextField label={t.from} type="datetime-local" required value={from} onValueChange={setFrom} />
      <TextField label={t.to} type="datetime-local" required value={to} onValueChange={setTo} />
    </Dialog>
  );
}
