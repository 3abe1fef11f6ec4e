import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { z } from 'zod';
import { listMetricDescriptions } from '../../../generate/docs/metrics-page.ts';
import { DASHBOARDS, formatDashboardJson } from '../../../generate/monitoring/grafana/dashboard-files.ts';
import { dashboardSchema, expandMacros, listStatements, VARIABLE_ARRAY } from '../../support/panel-queries.ts';

const FOLDER = 'deploy/grafana/dashboards';
const files = readdirSync(FOLDER).map((name) => ({ name, text: readFileSync(`${FOLDER}/${name}`, 'utf8') }));
const dashboards = files.map(({ text }) => dashboardSchema.parse(JSON.parse(text)));

test('deploy/grafana/dashboards are what the code says; "npm run dashboards" writes them', () => {
  const expected = Object.entries(DASHBOARDS).map(([name, dashboard]) => [
    `${name}.json`,
    formatDashboardJson(dashboard),
  ]);
  assert.deepEqual(Object.fromEntries(files.map(({ name, text }) => [name, text])), Object.fromEntries(expected));
});

test('dashboards are told apart, and panels neither overlap nor stand outside, nor have one number', () => {
  assert.equal(new Set(dashboards.map(({ uid }) => uid)).size, dashboards.length);
  for (const { title, panels } of dashboards) {
    assert.equal(new Set(panels.map(({ id }) => id)).size, panels.length, title);
    const taken = new Set<string>();
    for (const { title: panel, gridPos } of panels) {
      assert.ok(gridPos.x + gridPos.w <= 24, `${title}, ${panel}`);
      for (let x = gridPos.x; x < gridPos.x + gridPos.w; x += 1) {
        for (let y = gridPos.y; y < gridPos.y + gridPos.h; y += 1) {
          assert.ok(!taken.has(`${x}/${y}`), `${title}, ${panel} overlaps another panel`);
          taken.add(`${x}/${y}`);
        }
      }
    }
  }
});

test('every panel says what it means, asks something, and asks a data source that is provisioned', () => {
  const provisioned = z
    .object({ datasources: z.array(z.object({ uid: z.string(), type: z.string() }).loose()) })
    .parse(parse(readFileSync('deploy/grafana/provisioning/datasources/telltale.yml', 'utf8')));
  const known = new Set(provisioned.datasources.map(({ uid, type }) => `${type}/${uid}`));
  for (const { title, panels, templating } of dashboards) {
    for (const { type, uid } of templating.list.map(({ datasource }) => datasource))
      assert.ok(known.has(`${type}/${uid}`));
    for (const panel of panels.filter(({ type }) => type !== 'row')) {
      const name = `${title}, ${panel.title ?? ''}`;
      assert.ok(panel.description !== undefined && panel.description.length > 5, name);
      assert.ok(panel.targets.length > 0, name);
      const { type, uid } = panel.datasource ?? { type: '', uid: '' };
      assert.ok(known.has(`${type}/${uid}`), name);
    }
  }
});

test('panels ask for metrics that there are, and use variables that the dashboard has', () => {
  const known = new Set(
    listMetricDescriptions().flatMap(({ name, type }) =>
      type === 'histogram' ? [name, `${name}_bucket`, `${name}_count`, `${name}_sum`] : [name],
    ),
  );
  for (const { title, panels, templating } of dashboards) {
    const variables = new Set(templating.list.map(({ name }) => name));
    for (const { title: panel, targets } of panels) {
      for (const { expr = '', rawSql = '' } of targets) {
        const asked = expr.replaceAll(/\{[^}]*\}|\bby \([^)]*\)/g, ' ').match(/\b[a-z][a-z0-9]*_[a-z0-9_]+\b/g) ?? [];
        for (const name of asked) {
          assert.ok(name === 'histogram_quantile' || known.has(name), `${title}, ${panel ?? ''}: ${name}`);
        }
        for (const [, name = ''] of `${expr} ${rawSql}`.matchAll(/\$([a-z]\w*)/g)) {
          assert.ok(variables.has(name), `${title}, ${panel ?? ''}: $${name}`);
        }
      }
    }
  }
});

test('SQL uses a variable only as an array with the format sqlstring', () => {
  for (const dashboard of dashboards) {
    const variables = new Set(dashboard.templating.list.map(({ name }) => name));
    for (const sql of listStatements(dashboard)) {
      const rest = expandMacros(sql, 0, 1).replaceAll(VARIABLE_ARRAY, (use, name: string) =>
        variables.has(name) ? '' : use,
      );
      assert.doesNotMatch(rest, /\$[\w{]|\[\[/, `${dashboard.title}: use anySelected() in ${sql}`);
    }
  }
});

test('the wall has no variables, so that Grafana can share it', () => {
  assert.deepEqual(DASHBOARDS['wall']?.templating?.list, []);
});

test('maps use a base layer that needs no API key', () => {
  const layers = files.flatMap(({ text }) => text.match(/(?<="basemap": \{\s*"type": ")[^"]+/g) ?? []);
  assert.deepEqual(new Set(layers), new Set(['osm-standard']));
});
