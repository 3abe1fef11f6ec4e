import { MINUTE_MS } from '../../../core/time/units.ts';
import { useResource } from '../../api/use-resource.ts';
import { correctionTexts } from '../../i18n/corrections.ts';
import { userLocale } from '../../i18n/texts.ts';
import { rangeUntilNow } from '../chart/chart-controls.tsx';
import { extentOf, toChartLane, type ChartLane, type TimeRange } from '../chart/chart-model.ts';
import { loadReadings } from '../chart/load-chart-data.ts';
import { formatLaneValue } from '../chart/time-chart.tsx';

const SIDES = ['max', 'min'] as const;
type Side = (typeof SIDES)[number];

interface ExtremeButtonsProps {
  readonly device: string;
  readonly metric: string;
  /** Gets the time of the reading. */
  readonly onChoose: (atMs: number) => void;
}

/** Finds the highest and the lowest reading of the last day, because a wrong reading is usually one of them. */
export function ExtremeButtons({ device, metric, onChoose }: ExtremeButtonsProps) {
  const t = correctionTexts.value.extremes;
  const extremes = useResource(metric, (signal) => loadExtremes(device, metric, signal)).current() ?? [];
  if (extremes.length === 0) return null;
  return (
    <div class="toolbar">
      <span class="small soft">{t.title}</span>
      {extremes.map(({ side, text, atMs }) => (
        <button key={side} type="button" class="btn" onClick={() => onChoose(atMs)}>
          {t[side]}: {text}
        </button>
      ))}
    </div>
  );
}

async function loadExtremes(device: string, metric: string, signal: AbortSignal) {
  const loadLane = async (range: TimeRange): Promise<ChartLane | undefined> => {
    const readings = await loadReadings(device, range, metric, signal);
    const [series] = readings.series;
    return series && toChartLane([{ readings, series }]);
  };
  const day = await loadLane(rangeUntilNow('day'));
  if (day === undefined || day.isBoolean) return [];
  const bucketMs = day.lines[0]?.bucketMs ?? 0;
  const extremes = [];
  for (const side of SIDES) {
    const point = findExtreme(day, side);
    if (point === undefined) continue;
    // Deleting a whole bucket would take good readings with it.
    const closer = bucketMs > MINUTE_MS ? await loadLane([point.atMs, point.atMs + bucketMs]) : undefined;
    const { atMs } = (closer && findExtreme(closer, side)) ?? point;
    extremes.push({ side, atMs, text: formatLaneValue(day, point[side], userLocale.value.locale) });
  }
  return extremes;
}

function findExtreme({ lines }: ChartLane, side: Side) {
  const [min, max] = extentOf(lines);
  const extreme = { min, max }[side];
  return lines[0]?.points.findLast((point) => point[side] === extreme);
}
