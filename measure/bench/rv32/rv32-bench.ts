import assert from 'node:assert/strict';
import type { Pool } from 'pg';
import { eventually } from '../../../testbed/eventually.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { openBenchStack, waitForRegistryVersion } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { queryNumber } from '../query-number.ts';
import { Board } from './board.ts';
import { buildFirmware, type Firmware } from './build-firmware.ts';
import { Emulator } from './emulator.ts';
import { obtainMbedTls } from './mbedtls-source.ts';
import { reportBuild, type Build } from './rv32-report.ts';
import { Scenario } from './scenario.ts';

const BUILDS: readonly Build[] = [
  { name: 'without_tables', title: 'Without fixed-point tables', tables: false, maxInstructions: 22e6 },
  { name: 'with_tables', title: 'With fixed-point tables', tables: true, maxInstructions: 12e6 },
];

export async function runRv32Bench(context: BenchContext): Promise<Report> {
  const mbedtls = await obtainMbedTls(context);
  context.progress(`Building for rv32imc with Mbed TLS ${mbedtls.version}…`);
  const builds = await Promise.all(
    BUILDS.map(async (build) => ({ build, firmware: await buildFirmware(context, mbedtls, build.tables) })),
  );
  const header = { fields: { mbedtls: mbedtls.version }, lines: [`rv32imc, -Os, Mbed TLS ${mbedtls.version}`] };
  return mergeReports([header, ...(await runOnPlatform(context, builds))]);
}

async function runOnPlatform(
  context: BenchContext,
  builds: readonly { readonly build: Build; readonly firmware: Firmware }[],
): Promise<Report[]> {
  await using stack = await openBenchStack(context, { services: ['worker', 'ingest'] });
  const { database, redis, ports } = stack;
  const reports: Report[] = [];
  for (const { build, firmware } of builds) {
    context.progress(`${build.title}: running under QEMU…`);
    const device = { id: `rv32-${build.name}`, ...(await new Registry(database).makeEnrolmentToken()) };
    await waitForRegistryVersion(redis, device.version, context.stop);
    using board = new Board(ports.ingest, device.id, device.text);
    await using emulator = new Emulator(firmware.image, board.calls, context);
    const scenario = new Scenario(emulator, board);
    await scenario.run();
    const accepted = scenario.messages.reduce((sum, { readings }) => sum + readings, 0);
    const stored = await waitUntilStored(database, device.id, accepted);
    reports.push(reportBuild(build, firmware, scenario, { accepted, stored }));
  }
  return reports;
}

/** Returns the number of stored readings, once it has reached `expected` or the wait has timed out. */
async function waitUntilStored(database: Pool, device: string, expected: number): Promise<number> {
  const count = () => queryNumber(database, 'SELECT count(*) FROM all_readings WHERE device_id = $1', [device]);
  await eventually(async () => assert.ok((await count()) >= expected, 'incomplete')).catch(() => undefined);
  return count();
}
