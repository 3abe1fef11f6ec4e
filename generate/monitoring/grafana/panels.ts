import {
  FieldColorModeId,
  MappingType,
  ThresholdsMode,
  type FieldConfig,
  type Panel,
  type ThresholdsConfig,
} from '@grafana/schema';

export const PROMETHEUS_DATASOURCE = { type: 'prometheus', uid: 'telltale-prometheus' } as const;
export const POSTGIS_DATASOURCE = { type: 'grafana-postgresql-datasource', uid: 'telltale-postgis' } as const;

/**
 * Grafana unit ids: https://github.com/grafana/grafana/blob/main/packages/grafana-data/src/valueFormats/categories.ts
 */
export type GrafanaUnit =
  | 'none'
  | 'short'
  | 's'
  | 'ms'
  | 'bytes'
  | 'percentunit'
  | 'reqps'
  | 'cps'
  | 'ops'
  | 'dateTimeFromNow'
  | 'bool_yes_no';

interface PanelText {
  readonly title: string;
  /** Tooltip: what the panel shows and what is normal. */
  readonly description: string;
  /** Width out of 24 columns; by default, the panels in a line share it equally. */
  readonly width?: number;
}

export interface PromQuery {
  readonly expr: string;
  /** Legend format, with `{{label}}` placeholders. */
  readonly legend: string;
}

interface MetricPanel extends PanelText {
  readonly unit: GrafanaUnit;
  readonly queries: readonly PromQuery[];
}

interface SqlPanel extends PanelText {
  /** SQL query, which may use Grafana macros such as `$__timeFilter(column)`. */
  readonly sql: string;
  readonly unit?: GrafanaUnit;
}

/** Threshold steps at which a stat panel changes colour. */
export type ThresholdSteps = readonly (readonly [from: number | null, color: string])[];

/** Quantile queries for a histogram (p50 and p99 by default), optionally split by a label. */
export function quantileQueries(
  metric: string,
  by?: string,
  levels: readonly number[] = [0.5, 0.99],
): readonly PromQuery[] {
  const labels = by === undefined ? 'le' : `le, ${by}`;
  return levels.map((quantile) => ({
    expr: `histogram_quantile(${quantile}, sum by (${labels}) (rate(${metric}_bucket[$__rate_interval])))`,
    legend: `p${quantile * 100}${by === undefined ? '' : ` {{${by}}}`}`,
  }));
}

/** Grafana's default is 25. */
const MAX_TILES = 500;
const GOOD: ThresholdSteps = [[null, 'green']];

function promTargets(queries: readonly PromQuery[], isInstant: boolean): NonNullable<Panel['targets']> {
  return queries.map(({ expr, legend }, index) => ({
    datasource: PROMETHEUS_DATASOURCE,
    refId: String.fromCodePoint(65 + index),
    expr,
    legendFormat: legend,
    editorMode: 'code',
    range: !isInstant,
    instant: isInstant,
  }));
}

function sqlTargets(sql: string, format: 'table' | 'time_series'): NonNullable<Panel['targets']> {
  return [{ datasource: POSTGIS_DATASOURCE, refId: 'A', rawSql: sql, rawQuery: true, editorMode: 'code', format }];
}

function byThreshold(unit: GrafanaUnit, steps: ThresholdSteps): FieldConfig {
  const thresholds: ThresholdsConfig = {
    mode: ThresholdsMode.Absolute,
    steps: steps.map(([value, color]) => ({ value, color })),
  };
  return { unit, thresholds, color: { mode: FieldColorModeId.Thresholds } };
}

export function timeSeriesPanel({
  unit,
  queries,
  isStacked = false,
  ...text
}: MetricPanel & { readonly isStacked?: boolean }): Panel {
  return {
    ...text,
    type: 'timeseries',
    datasource: PROMETHEUS_DATASOURCE,
    targets: promTargets(queries, false),
    fieldConfig: { defaults: { unit, min: 0, custom: lineStyle(isStacked) }, overrides: [] },
    options: {
      legend: { showLegend: true, displayMode: 'list', placement: 'bottom' },
      tooltip: { mode: 'multi', sort: 'desc' },
    },
  };
}

/** Time series panel from SQL with the columns `time`, `metric` and `value`. */
export function sqlTimeSeriesPanel({ sql, unit = 'short', ...text }: SqlPanel): Panel {
  return {
    ...text,
    type: 'timeseries',
    datasource: POSTGIS_DATASOURCE,
    targets: sqlTargets(sql, 'time_series'),
    fieldConfig: { defaults: { unit, min: 0, custom: lineStyle(true) }, overrides: [] },
    options: {
      legend: { showLegend: true, displayMode: 'list', placement: 'bottom' },
      tooltip: { mode: 'multi', sort: 'desc' },
    },
  };
}

/**
 * Grafana puts all series on one time column, so a slow one has empty cells wherever another has a value. Its line spans
 * those. Ranges of over three days have one point an hour.
 */
const LONGEST_JOINED_GAP_MS = 75 * 60_000;

/** Like `sqlTimeSeriesPanel`, for measured values: not stacked, and free to go below zero. */
export function sqlMeasurementPanel(panel: SqlPanel): Panel {
  const custom = { ...lineStyle(false), showPoints: 'auto', spanNulls: LONGEST_JOINED_GAP_MS };
  // Grafana gives each of its units an axis. A series' name ends with its SenML unit.
  const overrides = Object.entries({ Cel: 'celsius', '%RH': 'humidity', Pa: 'suffix: Pa' }).map(([senml, unit]) => ({
    matcher: { id: 'byRegexp', options: `/\\(${senml}\\)$/` },
    properties: [{ id: 'unit', value: unit }],
  }));
  return { ...sqlTimeSeriesPanel(panel), fieldConfig: { defaults: { unit: 'none', custom }, overrides } };
}

function lineStyle(isStacked: boolean): Record<string, unknown> {
  return {
    drawStyle: 'line',
    lineWidth: 1,
    fillOpacity: isStacked ? 30 : 0,
    showPoints: 'never',
    stacking: { mode: isStacked ? 'normal' : 'none', group: 'A' },
  };
}

export function statPanel({
  unit,
  queries,
  steps = GOOD,
  ...text
}: MetricPanel & { readonly steps?: ThresholdSteps }): Panel {
  return {
    ...text,
    type: 'stat',
    datasource: PROMETHEUS_DATASOURCE,
    targets: promTargets(queries, true),
    fieldConfig: { defaults: byThreshold(unit, steps), overrides: [] },
    options: statOptions(),
  };
}

export function sqlStatPanel({
  sql,
  unit = 'short',
  steps = GOOD,
  ...text
}: SqlPanel & { readonly steps?: ThresholdSteps }): Panel {
  return {
    ...text,
    type: 'stat',
    datasource: POSTGIS_DATASOURCE,
    targets: sqlTargets(sql, 'table'),
    fieldConfig: { defaults: byThreshold(unit, steps), overrides: [] },
    options: statOptions(),
  };
}

/** One tile for each row of a name and the text column `value`. A tile whose value is `warning` is orange. */
export function sqlTilesPanel({ warning, ...panel }: SqlPanel & { readonly warning: string }): Panel {
  const defaults: FieldConfig = {
    mappings: [{ type: MappingType.ValueToText, options: { [warning]: { color: 'orange', index: 0 } } }],
    color: { mode: FieldColorModeId.Fixed, fixedColor: 'dark-blue' },
  };
  const reduceOptions = { calcs: [], fields: '/^value$/', values: true, limit: MAX_TILES };
  const options = { ...statOptions(), reduceOptions, textMode: 'value_and_name' };
  return { ...sqlStatPanel(panel), fieldConfig: { defaults, overrides: [] }, options };
}

function statOptions(): Record<string, unknown> {
  return {
    reduceOptions: { calcs: ['lastNotNull'], fields: '', values: false },
    colorMode: 'background',
    graphMode: 'none',
    textMode: 'auto',
    justifyMode: 'auto',
    orientation: 'auto',
  };
}

export function sqlTablePanel({ sql, ...text }: SqlPanel): Panel {
  return {
    ...text,
    type: 'table',
    datasource: POSTGIS_DATASOURCE,
    targets: sqlTargets(sql, 'table'),
    fieldConfig: { defaults: { custom: { align: 'auto' } }, overrides: [] },
    options: { showHeader: true, cellHeight: 'sm' },
  };
}

/** Geomap panel from SQL with the columns `lat`, `lon` and `state`, which selects the colour. */
export function geomapPanel({
  sql,
  colors,
  ...text
}: SqlPanel & { readonly colors: Readonly<Record<string, string>> }): Panel {
  const options = Object.fromEntries(Object.entries(colors).map(([state, color], index) => [state, { color, index }]));
  return {
    ...text,
    type: 'geomap',
    datasource: POSTGIS_DATASOURCE,
    targets: sqlTargets(sql, 'table'),
    fieldConfig: {
      defaults: {
        mappings: [{ type: MappingType.ValueToText, options }],
        color: { mode: FieldColorModeId.Fixed, fixedColor: 'gray' },
      },
      overrides: [],
    },
    options: {
      view: { id: 'fit', allLayers: true, padding: 10, lat: 0, lon: 0, zoom: 2 },
      controls: { showZoom: true, mouseWheelZoom: false, showAttribution: true },
      // Grafana's default, CARTO, is watermarked without an API key.
      basemap: { type: 'osm-standard', name: 'Basemap' },
      layers: [
        {
          type: 'markers',
          name: 'Points',
          location: { mode: 'coords', latitude: 'lat', longitude: 'lon' },
          config: {
            showLegend: true,
            style: {
              size: { fixed: 6, min: 2, max: 15 },
              symbol: { mode: 'fixed', fixed: 'img/icons/marker/circle.svg' },
              color: { field: 'state', fixed: 'gray' },
              opacity: 0.8,
            },
          },
          tooltip: true,
        },
      ],
      tooltip: { mode: 'details' },
    },
  };
}
