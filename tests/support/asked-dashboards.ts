import type pg from 'pg';
import { dashboardSchema, fillExpression, bindStatement, type Variables } from './panel-queries.ts';
import type { TestPrometheus } from './prometheus.ts';

/** Asks what the panels of dashboards ask, as Grafana does, and notes what has no answer. */
export class AskedDashboards {
  readonly failures: string[] = [];
  panels = 0;
  expressions = 0;
  statements = 0;
  readonly #prometheus: TestPrometheus;
  readonly #database: pg.Client;
  readonly #fromMs: number;
  readonly #toMs: number;

  constructor(prometheus: TestPrometheus, database: pg.Client, fromMs: number, toMs: number) {
    this.#prometheus = prometheus;
    this.#database = database;
    this.#fromMs = fromMs;
    this.#toMs = toMs;
  }

  async run(text: string): Promise<void> {
    const { title, panels, templating } = dashboardSchema.parse(JSON.parse(text));
    const variables = new Map<string, readonly string[]>();
    for (const { name, query } of templating.list) {
      const values =
        typeof query === 'string'
          ? await this.#column(bindStatement(query, variables, this.#fromMs, this.#toMs))
          : await this.#labelValues(query.query);
      if (values.length === 0) this.failures.push(`${title}, variable ${name}: no values`);
      variables.set(name, values);
    }
    for (const { type, title: panel = '', targets } of panels) {
      if (type === 'row') continue;
      this.panels += 1;
      for (const target of targets) {
        const what = target.expr ?? target.rawSql ?? '';
        try {
          const isAnswered =
            target.expr === undefined
              ? await this.#isAnswered(target.rawSql ?? '', type, variables)
              : await this.#isMeasured(target.expr, target.instant === true, variables);
          if (!isAnswered) this.failures.push(`${title}, ${panel}: an empty answer to ${what}`);
        } catch (error) {
          this.failures.push(`${title}, ${panel}: ${error instanceof Error ? error.message : String(error)}: ${what}`);
        }
      }
    }
  }

  async #labelValues(query: string): Promise<readonly string[]> {
    const [, metric = '', label = ''] = /^label_values\((\w+), (\w+)\)$/.exec(query) ?? [];
    return await this.#prometheus.labelValues(label, metric);
  }

  async #column(statement: pg.QueryConfig): Promise<readonly string[]> {
    const { rows } = await this.#database.query<string[]>({ ...statement, rowMode: 'array' });
    return rows.map(([value = '']) => value);
  }

  async #isMeasured(expr: string, isInstant: boolean, variables: Variables): Promise<boolean> {
    this.expressions += 1;
    const [fromS, toS] = [this.#fromMs / 1000, this.#toMs / 1000];
    const filled = fillExpression(expr, variables, Math.round(toS - fromS));
    const series = isInstant
      ? await this.#prometheus.instant(filled, toS)
      : await this.#prometheus.range(filled, fromS, toS);
    return series.some((values) => values.length > 0);
  }

  /** A time series has to have the columns that Grafana makes lines of, a map the places of its points. */
  async #isAnswered(sql: string, type: string, variables: Variables): Promise<boolean> {
    this.statements += 1;
    const filled = bindStatement(sql, variables, this.#fromMs, this.#toMs);
    const { rows, fields } = await this.#database.query<Record<string, unknown>>(filled);
    const names = fields.map(({ name }) => name);
    const required = { timeseries: ['time', 'metric', 'value'], geomap: ['lat', 'lon', 'state'] }[type] ?? [];
    const missing = required.filter((name) => !names.includes(name));
    if (missing.length > 0) throw new Error(`no column ${missing.join()}`);
    return rows.length > 0;
  }
}
