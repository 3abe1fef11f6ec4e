import { execFileSync } from 'node:child_process';
import { copyFile, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { RELEASE_COMMITS } from '../../../testbed/releases/releases.ts';
import { buildOtherTime } from '../../../testbed/stack/other-time.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { openCertificates } from '../certificates.ts';
import { createDetecting } from '../detecting.ts';
import { giveToken } from '../give-token.ts';
import { openIngestPlatform } from '../ingest-platform.ts';
import { createPersisting, persistAll } from '../persisting.ts';
import { createProjector, projectNow } from '../projecting.ts';
import { startRegistryWorker } from '../registry-worker.ts';
import { DEFAULT_LIMITS } from '../running-ingest.ts';
import { startFaultyProxy } from './faulty-proxy.ts';
import { pythonTool, startInterpreter, type Python } from './interpreter.ts';

export const upTo = (count: number, from = 0): number[] =>
  Array.from({ length: count - from }, (_, index) => from + index);
export const countMatches = (log: readonly string[], pattern: RegExp): number =>
  log.filter((line) => pattern.test(line)).length;

/** Ingest with a limit on temperature and with certificates, to which boards with the Python client send. */
export async function openPythonBench() {
  const platform = await openIngestPlatform(DEFAULT_LIMITS);
  const { stores } = platform;
  let worker = startRegistryWorker(stores);
  const persisting = createPersisting(stores);
  const detecting = createDetecting({ reader: stores.openRedis('test-detect'), redis: stores.redis });
  await change((registry) => registry.applyRules([thresholdRule({ scope: { metrics: ['temperature'] }, limit: 20 })]));
  const certificates = await openCertificates();
  for (const name of ['server', 'renewed']) await certificates.issue(name, 'DNS:localhost');
  await certificates.issue('elsewhere', 'DNS:elsewhere.example');
  await certificates.issueBySelf('stranger');
  const otherTime = await buildOtherTime(0);
  let devices = 0;

  async function change(write: (registry: Registry) => Promise<unknown>): Promise<void> {
    await write(new Registry(platform.stores.database));
    await projectNow(platform.stores, createProjector(platform.stores));
  }

  async function readCertificate(name: string) {
    return {
      key: await readFile(certificates.path(`${name}.key`)),
      cert: await readFile(certificates.path(`${name}.pem`)),
    };
  }

  /** A device's folder, token and link to ingest. */
  async function openBoard(python: Python, certificate?: string) {
    devices += 1;
    const id = `py-${devices}`;
    const token = await giveToken(platform.stores);
    const folder = await openScratchFolder(tmpdir(), 'telltale-python-');
    const tls = certificate === undefined ? undefined : await readCertificate(certificate);
    const proxy = await startFaultyProxy(platform.port, tls);
    const start = (clockAheadS = 0) =>
      startInterpreter(python, folder.path, { ...otherTime.environment, OTHER_TIME_AHEAD_S: String(clockAheadS) });
    return {
      id,
      token,
      proxy,
      start,
      path: (name: string) => join(folder.path, name),
      async boot(clockAheadS = 0, options = '') {
        const device = start(clockAheadS);
        await device.run(`d = Device("${proxy.url}", "${id}", token="${token}"${options})`);
        return device;
      },
      /** Starts with a disk that the test can fill or make read-only, and that the next start finds as it was left. */
      async startWithDisk(clockAheadS = 0) {
        await copyFile('tests/support/python/disk.py', join(folder.path, 'disk.py'));
        const device = start(clockAheadS);
        await device.run('sys.path.append(__import__("os").getcwd()); import disk, os');
        return device;
      },
      /** Code that creates the device as `d`. */
      create: `d = Device("${proxy.url}", "${id}", token="${token}")`,
      /** Returns code that makes `Device` that of release 0.6.0. */
      async installOldClient() {
        const source = execFileSync('git', ['show', `${RELEASE_COMMITS['0.6.0']}:clients/python/telltale.py`]);
        await writeFile(join(folder.path, 'old.py'), source);
        if (python === 'MicroPython') {
          // Two clients do not fit the heap while one is being compiled.
          execFileSync(pythonTool('mpy-cross'), ['old.py'], { cwd: folder.path });
          await rm(join(folder.path, 'old.py'));
        }
        return 'import old; old.print = telltale.print; Device = old.Device';
      },
      async stored() {
        await persistAll(persisting.loop, platform.stores.redis);
        const { rows } = await platform.stores.database.query<{
          name: string;
          unit: string;
          value: unknown;
          ms: number;
        }>(
          `SELECT name, unit, coalesce(to_json(value), to_json(value_string), to_json(value_bool)) AS value,
                extract(epoch FROM time)::float8 * 1000 AS ms
         FROM all_readings JOIN metrics USING (device_id, metric_id) WHERE device_id = $1 ORDER BY time`,
          [id],
        );
        return rows;
      },
      async values(metric = 'n') {
        return (await this.stored()).filter(({ name }) => name === metric).map(({ value }) => value);
      },
      async [Symbol.asyncDispose]() {
        await proxy[Symbol.asyncDispose]();
        await folder[Symbol.asyncDispose]();
      },
    };
  }

  return {
    platform,
    certificates,
    detecting,
    change,
    readCertificate,
    openBoard,
    whileWorkerIsDown: async (act: () => Promise<void>): Promise<void> => {
      await worker[Symbol.asyncDispose]();
      try {
        await act();
      } finally {
        worker = startRegistryWorker(stores);
      }
    },
    async [Symbol.asyncDispose]() {
      for (const each of [otherTime, certificates, worker, platform]) await each[Symbol.asyncDispose]();
    },
  };
}

export type PythonBench = Awaited<ReturnType<typeof openPythonBench>>;
