import { z } from 'zod';

/** Grafana asks for about one point per pixel. */
const PANEL_POINTS = 1000;

const targetSchema = z.object({
  expr: z.string().optional(),
  instant: z.boolean().optional(),
  rawSql: z.string().optional(),
});
const panelSchema = z.object({
  id: z.int(),
  type: z.string(),
  title: z.string().optional(),
  description: z.string().optional(),
  gridPos: z.object({ x: z.int(), y: z.int(), w: z.int(), h: z.int() }),
  datasource: z.object({ type: z.string(), uid: z.string() }).optional(),
  targets: z.array(targetSchema).default([]),
});
const variableSchema = z.object({
  name: z.string(),
  datasource: z.object({ type: z.string(), uid: z.string() }),
  query: z.union([z.string(), z.object({ query: z.string() })]),
});

/** A dashboard as Grafana is given it, as far as tests look at it. */
export const dashboardSchema = z.object({
  uid: z.string(),
  title: z.string(),
  templating: z.object({ list: z.array(variableSchema) }),
  annotations: z.object({ list: z.array(z.object({ target: targetSchema })) }).default({ list: [] }),
  panels: z.array(panelSchema),
});

/** The SQL of a dashboard's variables, annotations and panels. */
export function listStatements({ templating, annotations, panels }: z.infer<typeof dashboardSchema>): string[] {
  const targets = [...annotations.list.map(({ target }) => target), ...panels.flatMap((panel) => panel.targets)];
  const queries = [...templating.list.map(({ query }) => query), ...targets.map(({ rawSql }) => rawSql)];
  return queries.filter((query) => typeof query === 'string');
}

/** Values of a variable of which all are chosen. */
export type Variables = ReadonlyMap<string, readonly string[]>;

/** As Grafana fills in an expression of Prometheus. */
export function fillExpression(expr: string, variables: Variables, rangeS: number): string {
  let filled = expr
    .replaceAll('$__rate_interval', '10s')
    .replaceAll('$__interval', '1s')
    .replaceAll('$__range', `${rangeS}s`);
  for (const [name, values] of variables) {
    filled = filled.replaceAll(new RegExp(`\\$${name}\\b`, 'g'), () => `(${values.join('|')})`);
  }
  return filled;
}

/** Expands the macros as the server side of Grafana's data source for PostgreSQL does. */
export function expandMacros(sql: string, fromMs: number, toMs: number): string {
  const literal = (ms: number): string => `'${new Date(ms).toISOString()}'`;
  return sql
    .replaceAll(
      /\$__timeFilter\(([^)]+)\)/g,
      (_, column: string) => `${column} BETWEEN ${literal(fromMs)} AND ${literal(toMs)}`,
    )
    .replaceAll('$__interval_ms', String(Math.ceil((toMs - fromMs) / PANEL_POINTS)))
    .replaceAll('$__timeFrom()', literal(fromMs))
    .replaceAll('$__timeTo()', literal(toMs));
}

/** The one form in which SQL may use a variable. */
export const VARIABLE_ARRAY = /ARRAY\[\$\{(\w+):sqlstring\}\]::text\[\]/g;

/** Binds the variables as parameters. Grafana's own quoting is tested in integration/deploy/grafana-variables. */
export function bindStatement(sql: string, variables: Variables, fromMs: number, toMs: number) {
  const values: unknown[] = [];
  const text = expandMacros(sql, fromMs, toMs).replaceAll(
    VARIABLE_ARRAY,
    (_, name: string) => `$${values.push(variables.get(name))}::text[]`,
  );
  return { text, values };
}
