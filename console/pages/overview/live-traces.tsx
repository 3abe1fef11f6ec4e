import { useEffect, useRef } from 'preact/hooks';
import { overviewApi } from '../../../contracts/api/endpoints/overview.ts';
import { TRACE_STEP_MS, type StationTrace } from '../../../contracts/api/overview.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { urlOf, type QueryOf } from '../../api/url.ts';
import { useResource, type AsyncResource } from '../../api/use-resource.ts';
import { resolveColour, theme } from '../../app/theme.ts';
import { AsyncList, EmptyState } from '../../components/async-content.tsx';
import { Icon } from '../../components/icon.tsx';
import { formatSignificant, withUnit } from '../../format/measures.ts';
import { roundDuration } from '../../format/times.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { deviceFlags, PagingControls, usePaging, WarningFlag } from './ranked-list.tsx';
import {
  commonScale,
  judgeTrace,
  measureTrace,
  mergeBuckets,
  visibleWindowMs,
  type TraceBuckets,
  type TraceLevels,
} from './trace-analysis.ts';

const PAGE_SIZE = 24;
const POLL_INTERVAL_MS = 300;
/** Without a response for this long, the view says that it is not live. */
const STALE_AFTER_MS = 2000;
/** A station whose newest sample is older than this shows its delay. */
const BEHIND_AFTER_MS = 3000;

interface Trace extends StationTrace {
  readonly buckets: TraceBuckets;
  readonly levels: TraceLevels;
}

interface Traces {
  readonly items: readonly Trace[];
  readonly total: number;
  readonly asOf: string;
  /** False if a station joined the page in an incremental response, and so lacks its older samples. */
  readonly isComplete: boolean;
}

async function loadTraces(
  page: QueryOf<typeof overviewApi.listTraces>,
  before: Traces | undefined,
  signal: AbortSignal,
): Promise<Traces> {
  const since = before?.isComplete === true ? before.asOf : undefined;
  const { items, total, as_of: asOf } = await callApi(overviewApi.listTraces, { query: { ...page, since }, signal });
  const known = new Map(before?.items.map(({ id, metric, buckets }) => [`${id} ${metric}`, buckets]));
  return {
    total,
    asOf,
    isComplete: since === undefined || items.every(({ id, metric }) => known.has(`${id} ${metric}`)),
    items: items.map((item) => {
      const buckets = mergeBuckets(known.get(`${item.id} ${item.metric}`), item, Date.parse(asOf));
      return { ...item, buckets, levels: measureTrace(buckets) };
    }),
  };
}

const formatAmplitude = (value: number, unit: string | null): string =>
  withUnit(formatSignificant(value, userLocale.value.locale, 2), unit);

/** The last minute of every station on one scale per unit: faulty stations first, offline ones last. */
export function LiveTraces() {
  const t = overviewTexts.value;
  const paging = usePaging(PAGE_SIZE);
  const { text, limit, offset } = paging;
  const query = { limit, offset, text, online_first: true };
  const traces: AsyncResource<Traces> = useResource(
    urlOf(overviewApi.listTraces, { query }),
    (signal) => loadTraces(query, traces.data.peek(), signal),
    POLL_INTERVAL_MS,
  );
  const { items = [], total, asOf } = traces.data.value ?? {};
  const asOfMs = Date.parse(asOf ?? '');
  const isStale = now.value - asOfMs > STALE_AFTER_MS;
  const windowMs = visibleWindowMs(
    items.map(({ buckets }) => buckets),
    asOfMs,
  );
  const units = [...new Set(items.map(({ unit }) => unit))];
  const peers = new Map(units.map((unit) => [unit, items.flatMap((each) => (each.unit === unit ? each.levels : []))]));
  const scales = units.map((unit) => formatAmplitude(commonScale(peers.get(unit) ?? []), unit));
  return (
    <section class="pane traces" aria-label={t.views.traces} data-stale={isStale}>
      <div class="toolbar">
        {asOf !== undefined && (
          <span class={isStale ? 'flag warning' : 'state state-online'} role="status">
            <Icon name={isStale ? 'moderate' : 'online'} />
            {isStale ? t.traces.stale(texts.value.ago(roundDuration((now.value - asOfMs) / 1000))) : t.traces.live}
          </span>
        )}
        {scales.length > 0 && <span class="small soft">{t.traces.scale(windowMs / 1000, scales.join(', ±'))}</span>}
        <PagingControls paging={paging} total={total} />
      </div>
      <AsyncList from={traces} empty={<EmptyState title={text === '' ? t.traces.none : t.noMatch} />}>
        {() => (
          <ul class="panel">
            {items.map((trace) => (
              <TraceRow
                key={trace.id}
                trace={trace}
                peers={peers.get(trace.unit) ?? []}
                endMs={asOfMs}
                windowMs={windowMs}
              />
            ))}
          </ul>
        )}
      </AsyncList>
    </section>
  );
}

interface TraceRowProps {
  readonly trace: Trace;
  readonly peers: readonly TraceLevels[];
  readonly endMs: number;
  readonly windowMs: number;
}

function TraceRow({ trace, peers, endMs, windowMs }: TraceRowProps) {
  const t = overviewTexts.value.traces;
  const { id, name, metric, unit, problems, buckets, levels, newest_at: newestAt } = trace;
  const verdict = judgeTrace(levels, peers);
  const isReported = problems.some(({ kind }) => kind === (verdict === 'flat' ? 'stuck' : verdict));
  const isFaulty = verdict !== undefined || problems.length > 0;
  const behindMs = endMs - Date.parse(newestAt ?? '');
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    if (canvas.current !== null) drawTrace(canvas.current, trace, commonScale(peers), { endMs, windowMs }, isFaulty);
  }, [trace, theme.value]);
  return (
    <li class="trace-row" data-device={id} data-faulty={isFaulty} data-newest={newestAt}>
      <div class="about">
        <a href={`/devices/${encodeURIComponent(id)}`}>{name ?? id}</a>
        <span class="small soft">
          {metric}, {buckets.size === 0 ? t.noSamples.toLowerCase() : t.peak(formatAmplitude(levels.peak, unit))}
        </span>
        <div class="flags">
          {deviceFlags(trace)}
          {verdict !== undefined && !isReported && <WarningFlag label={t[verdict]} />}
          {buckets.size > 0 && behindMs > BEHIND_AFTER_MS && (
            <span class="flag">{t.behind(texts.value.span(roundDuration(behindMs / 1000)))}</span>
          )}
        </div>
      </div>
      <canvas ref={canvas} aria-hidden="true" />
    </li>
  );
}

/** Resolving a colour forces a style calculation, so it is done once per theme. */
const colours = new Map<string, string>();

function colourOf(token: string): string {
  const key = `${theme.peek()} ${token}`;
  const colour = colours.get(key) ?? resolveColour(token);
  colours.set(key, colour);
  return colour;
}

function drawTrace(
  canvas: HTMLCanvasElement,
  trace: Trace,
  scale: number,
  { endMs, windowMs }: Pick<TraceRowProps, 'endMs' | 'windowMs'>,
  isFaulty: boolean,
): void {
  const width = (canvas.width = Math.round(canvas.clientWidth * devicePixelRatio));
  const height = (canvas.height = Math.round(canvas.clientHeight * devicePixelRatio));
  const pen = canvas.getContext('2d');
  if (pen === null) return;
  const pixelsPerMs = width / windowMs;
  pen.fillStyle = colourOf('grid');
  for (let ageMs = 10_000; ageMs <= windowMs; ageMs += 10_000)
    pen.fillRect(Math.round(width - ageMs * pixelsPerMs), 0, 1, height);
  pen.fillStyle = colourOf(isFaulty ? 'moderate' : 'trace');
  const y = (value: number): number =>
    (height / 2) * (1 - Math.max(-1, Math.min(1, (value - trace.levels.baseline) / scale)));
  for (const [ms, [min, max]] of trace.buckets) {
    const left = Math.round(width - (endMs - ms) * pixelsPerMs);
    const right = Math.round(width - (endMs - ms - TRACE_STEP_MS) * pixelsPerMs);
    pen.fillRect(left, y(max), Math.max(1, right - left), Math.max(devicePixelRatio, y(min) - y(max)));
  }
}
