import {
  VariableRefresh,
  type AnnotationQuery,
  type Dashboard,
  type Panel,
  type RowPanel,
  type VariableModel,
} from '@grafana/schema';
import { POSTGIS_DATASOURCE, PROMETHEUS_DATASOURCE } from './panels.ts';

const COLUMNS = 24;
const PANEL_HEIGHT = 8;
const STAT_HEIGHT = 4;
const MAP_HEIGHT = 14;
const SCHEMA_VERSION = 41;

/** A titled dashboard row; each inner list is one line of panels. */
export interface DashboardRow {
  readonly title: string;
  readonly lines: readonly (readonly PanelOfLine[])[];
}

type PanelOfLine = Panel & { readonly width?: number };

export interface DashboardDefinition {
  readonly uid: string;
  readonly title: string;
  readonly description: string;
  readonly variables?: readonly VariableModel[];
  readonly annotations?: readonly AnnotationQuery[];
  readonly from: string;
  /**
   * Auto-refresh interval. Dashboards with SQL panels refresh slowly, because their queries compete with storing
   * readings.
   */
  readonly refresh: '10s' | '1m';
  readonly rows: readonly DashboardRow[];
}

export function createDashboard({
  uid,
  title,
  description,
  variables = [],
  annotations,
  from,
  refresh,
  rows,
}: DashboardDefinition): Dashboard {
  const panels: (Panel | RowPanel)[] = [];
  let y = 0;
  const nextId = (): number => panels.length + 1;
  for (const row of rows) {
    panels.push({
      type: 'row',
      id: nextId(),
      title: row.title,
      collapsed: false,
      gridPos: { x: 0, y, w: COLUMNS, h: 1 },
      panels: [],
    });
    y += 1;
    for (const line of row.lines) {
      const height = Math.max(...line.map(heightOf));
      let x = 0;
      for (const { width, ...panel } of line) {
        const w = width ?? Math.floor(COLUMNS / line.length);
        panels.push({ ...panel, id: nextId(), gridPos: { x, y, w, h: height } });
        x += w;
      }
      if (x > COLUMNS) throw new Error(`${title}, ${row.title}: a line is ${x} columns wide`);
      y += height;
    }
  }
  return {
    uid,
    title,
    description,
    tags: ['telltale'],
    editable: false,
    schemaVersion: SCHEMA_VERSION,
    version: 1,
    refresh,
    time: { from, to: 'now' },
    timezone: 'browser',
    templating: { list: [...variables] },
    ...(annotations !== undefined && { annotations: { list: [...annotations] } }),
    links: [
      {
        type: 'dashboards',
        title: 'Telltale',
        tags: ['telltale'],
        asDropdown: true,
        icon: 'external link',
        includeVars: false,
        keepTime: true,
        targetBlank: false,
        tooltip: '',
        url: '',
      },
    ],
    panels,
  };
}

function heightOf({ type, options }: Panel): number {
  // Tiles, which are stats with a name each, need a full panel.
  if (type === 'stat' && options?.['textMode'] !== 'value_and_name') return STAT_HEIGHT;
  return type === 'geomap' ? MAP_HEIGHT : PANEL_HEIGHT;
}

/** Multi-value variable from a Prometheus label; defaults to All. */
export function labelVariable(name: string, label: string, metric: string): VariableModel {
  const query = `label_values(${metric}, ${name})`;
  return { ...multiValueVariable(name, label), datasource: PROMETHEUS_DATASOURCE, query: { query, refId: 'A' } };
}

/** Multi-value variable from the first column of an SQL query; defaults to All. */
export function sqlVariable(name: string, label: string, sql: string): VariableModel {
  return { ...multiValueVariable(name, label), datasource: POSTGIS_DATASOURCE, query: sql };
}

/** Annotations from SQL with the columns `time`, `timeend`, `text` and `tags`. */
export function sqlAnnotation(name: string, sql: string): AnnotationQuery {
  const query = { refId: 'A', rawSql: sql, rawQuery: true, editorMode: 'code', format: 'table' };
  // The schema's type has only the fields of Grafana's built-in annotations.
  const target = { ...query, limit: 0, matchAny: false, tags: [], type: '' };
  return { name, datasource: POSTGIS_DATASOURCE, enable: true, iconColor: 'red', target };
}

function multiValueVariable(name: string, label: string): VariableModel {
  return {
    type: 'query',
    name,
    label,
    multi: true,
    includeAll: true,
    current: { text: 'All', value: '$__all' },
    refresh: VariableRefresh.onTimeRangeChanged,
  };
}
