import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { GatewaySite } from '../../../testbed/stack/gateway-site.ts';
import { readResidentBytes } from '../process-cost.ts';
import { BATCHES, type Batch } from './batch-bodies.ts';
import { readPeakMemoryMb, type GatewayStage } from './gateway-stage.ts';

const MAX_RISE_MB = 100;
const SECRET = 'a-secret-of-20-chars';
const DRAIN_DEADLINE_MS = 120_000;

/** How far one batch at the limits raises the memory of a new gateway, until the platform has its readings. */
export async function measureBatches(stage: GatewayStage): Promise<Report> {
  const reports: Partial<Report>[] = [{ lines: ['Batches: one request at the limits, each on a new gateway'] }];
  for (const [index, [name, batch]] of Object.entries(BATCHES).entries()) {
    const figure = `batch_${name}_rise_mb`;
    const fields = { [figure]: await measureRiseMb(stage, `b${index}`, batch) };
    reports.push(withClasses({ fields }, { correctness: { [figure]: { atMost: MAX_RISE_MB } } }));
  }
  return mergeReports(reports);
}

async function measureRiseMb(stage: GatewayStage, sensor: string, { path, status, write }: Batch): Promise<number> {
  const port = await findFreePort();
  const secretPath = join(stage.folder, 'secret');
  await writeFile(secretPath, SECRET);
  const inputs = ['--webhook-port', `${port}`, '--webhook-secret-file', secretPath, '--ingest-url', stage.ingestUrl];
  await using site = await GatewaySite.open(stage, sensor, inputs);
  const post = (to: string, body: string) =>
    fetch(`http://127.0.0.1:${port}${to}?p=${SECRET}`, { method: 'POST', body });
  await site.adopt([{ sensor }], () => post('/write', `m,host=${sensor} up=1`));
  const { pid } = site.running;
  const beforeMb = Math.round(readResidentBytes(pid) / 1e6);
  const reply = await post(path, write(sensor));
  if (reply.status !== status) throw new Error(`The batch ${sensor} got ${reply.status}: ${await reply.text()}`);
  await site.reaches('gateway_queue_readings', 0, DRAIN_DEADLINE_MS);
  return readPeakMemoryMb(pid) - beforeMb;
}
