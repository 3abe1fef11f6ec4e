import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { promisify } from 'node:util';
import pg from 'pg';
import { z } from 'zod';
import { HOUR_MS } from '../../../core/time/units.ts';
import { DASHBOARDS } from '../../../generate/monitoring/grafana/dashboard-files.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { rowPack } from '../../../testbed/readings/waveforms.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { dashboardSchema, expandMacros, listStatements } from '../../support/panel-queries.ts';
import { becomeReader } from '../../support/reader-role.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const run = promisify(execFile);

/** With their peers, these take 500 MB, which is too much for the devDependencies that `npm start` installs. */
const PACKAGES = ['@grafana/scenes@9.2.2', 'jsdom@26.1.0'];
/** Pins the other packages too. */
const PUBLISHED_BEFORE = '2026-12-01';
const FOLDER = '.cache/grafana-scenes';

const DEVICES = ['a', 'b', 'c'];
const ODD_NAMES = ["o'clock", 'say "hi"', 'back\\slash', 'ends\\'];
/** What the variable `device` holds, and which devices that selects. A repeated panel gets a single string. */
const CASES = [
  { value: [], options: [], selected: [] },
  { value: '$__all', options: [], selected: [] },
  { value: 'a', options: DEVICES, selected: ['a'] },
  { value: ['a'], options: DEVICES, selected: ['a'] },
  { value: ['a', 'c'], options: DEVICES, selected: ['a', 'c'] },
  { value: '$__all', options: DEVICES, selected: DEVICES },
  { value: [...ODD_NAMES, 'b'], options: DEVICES, selected: ['b'] },
];

async function installScenes(): Promise<void> {
  const marker = `${FOLDER}/installed-${encodeURIComponent([...PACKAGES, PUBLISHED_BEFORE].join())}`;
  if (existsSync(marker)) return;
  await rm(FOLDER, { recursive: true, force: true });
  await mkdir(FOLDER, { recursive: true });
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', `--before=${PUBLISHED_BEFORE}`];
  await run('npm', ['install', '--prefix', FOLDER, ...flags, ...PACKAGES]);
  await writeFile(marker, '');
}

/** Returns the texts for each case. Every variable but `metric` holds the case's value. */
async function interpolate(texts: readonly string[], names: readonly string[]): Promise<string[][]> {
  const selections = CASES.map(({ value, options }) =>
    names.map((name) => ({
      name,
      isMulti: true,
      includeAll: true,
      value: name === 'metric' && options.length > 0 ? 'level' : value,
      options: options.map((option) => ({ value: option, label: option })),
    })),
  );
  const running = run(process.execPath, ['tests/support/grafana-scenes.mjs', FOLDER]);
  running.child.stdin?.end(JSON.stringify({ texts, selections }));
  return z.array(z.array(z.string())).parse(JSON.parse((await running).stdout));
}

test(
  "every statement runs as Grafana's role once Grafana's library has filled in no, one, several or odd values",
  { timeout: 600_000 },
  async () => {
    await installScenes();
    await using stores = await openWorkerStores();
    const nowMs = Date.now();
    await new Registry(stores.database).registerDevices(DEVICES.map((id) => deviceRegistration(id)));
    const packs = DEVICES.map((device) =>
      rowPack({ device, timesUs: [(nowMs - 1000) * 1000], metrics: { level: () => 1 } }),
    );
    await new ReadingsStore(stores.database, 1).store(packs);
    const reader = new pg.Client(stores.databaseUrl);
    await reader.connect();
    await using _reader = { [Symbol.asyncDispose]: () => reader.end() };
    await becomeReader(reader);

    const dashboards = Object.values(DASHBOARDS).map((dashboard) => dashboardSchema.parse(dashboard));
    const statements = dashboards.flatMap(listStatements);
    const names = new Set(dashboards.flatMap(({ templating }) => templating.list.map(({ name }) => name)));
    const filled = await interpolate(statements, [...names]);
    const valuePanels = statements.filter((sql) => sql.includes('calibrated_') && sql.includes('${device'));
    assert.equal(valuePanels.length, 2);
    for (const [index, { selected }] of CASES.entries()) {
      for (const [place, statement] of statements.entries()) {
        const sql = expandMacros(filled[index]?.[place] ?? assert.fail('not interpolated'), nowMs - HOUR_MS, nowMs);
        const { rows } = await reader
          .query<{ device?: string; metric: string }>(sql)
          .catch((error: unknown) => assert.fail(`${String(error)}: ${sql}`));
        if (!valuePanels.includes(statement)) continue;
        const shown = new Set(rows.map(({ device, metric }) => device ?? metric.split(' ')[0]));
        assert.deepEqual(shown, new Set(selected), sql);
      }
    }
  },
);
