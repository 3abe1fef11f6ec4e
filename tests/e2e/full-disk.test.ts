import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { HealthResponse } from '../../contracts/api/health.ts';
import { explainNoLoopDisk, openLoopDisk } from '../../measure/chaos/cuts/loop-disk.ts';
import { readFreeBytes } from '../../platform/files/free-space.ts';
import { auditReadings } from '../../testbed/load/audit-readings.ts';
import { createScratchFolder } from '../support/backups.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { SeismicNetwork } from '../support/compat/seismic-network.ts';
import { eventually } from '../support/eventually.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';

const skip = explainNoLoopDisk() ?? false;
const RESTART_DEADLINE_MS = 120_000;

test('on a disk that fills at once, Telltale goes on alerting, reports it, and loses nothing', { skip }, async () => {
  await using scratch = await createScratchFolder();
  await using disk = openLoopDisk(scratch.path);
  const ports = await findPlatformPorts();
  const data = join(disk.path, 'data');
  // Other tests turn the check of the disk off.
  const settings = { ...ports, TELLTALE_DEV_DIR: data, TELLTALE_NOTIFIER_DISK_DIR: '' };
  await using running = await npmStart(['--no-sim', '--small'], settings);
  const admin = await new ApiClient(`http://127.0.0.1:${ports['TELLTALE_API_PORT']}`).signInByLink(running.link);
  const network = new SeismicNetwork(Number(ports['TELLTALE_INGEST_PORT']));
  await network.register(admin, 'hall', 10);
  await admin.call('PUT', '/limits', { metric: 'heat', unit: 'm/s2', above: 8, duration_s: 0 });
  await network.send('before', [1]);
  await eventually(() => assert.ok(existsSync(join(data, 'reserve')), 'there is no reserve'));

  // Root can also use the file system's own reserve, so this takes more than is said to be free, and ends with an error.
  const bytes = 2 * ((await readFreeBytes(disk.path)) ?? 0);
  spawnSync('fallocate', ['-l', String(bytes), join(disk.path, 'video')]);
  await network.send('during', [1, 2, 3]);
  await eventually(() => assert.match(running.output(), /released its reserve/), RESTART_DEADLINE_MS);
  await network.send('heat', [9]);

  await eventually(async () => {
    assert.equal((await admin.call<{ items: unknown[] }>('GET', '/alerts?state=active')).items.length, 8);
    const { findings } = await admin.call<HealthResponse>('GET', '/health');
    assert.equal(findings.find(({ code }) => code === 'disk-low')?.level, 'problem');
    assert.match(findings.find(({ code }) => code === 'part-restarted')?.cause ?? '', /because the disk was full/);
    const url = `postgres://postgres@127.0.0.1:${ports['TELLTALE_DEV_POSTGRES_PORT']}/postgres`;
    const { lost, altered } = await auditReadings(url, network.acknowledged);
    assert.deepEqual({ lost, altered }, { lost: 0, altered: 0 });
  });
  await running.running.stop(RESTART_DEADLINE_MS, 'SIGINT');
});
