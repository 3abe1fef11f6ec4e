import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '../../../testbed/eventually.ts';
import { NONE } from '../../../testbed/report/figures.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { standBefore } from '../../../testbed/stack/cut-off-server.ts';
import { GatewaySite, publish } from '../../../testbed/stack/gateway-site.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { referenceSignatures } from '../calibration.ts';
import { reportFields } from '../report-fields.ts';
import { countStored, MAX_MEMORY_MB, openBroker, readPeakMemoryMb, type GatewayStage } from './gateway-stage.ts';

const SENSORS = 8;
const METRICS = ['m1', 'm2', 'm3', 'm4', 'm5'];
const MINUTES_PER_DAY = 1440;
/** Each of the three days also has messages without a timestamp, which a redelivery would store twice. */
const UNTIMED_EVERY = 10;
const MAX_ALARM_SIGNATURES = referenceSignatures(2000);

/** Three days of readings arrive while ingest is unreachable. The gateway is killed and the broker restarted meanwhile. */
export async function measureOutage(stage: GatewayStage): Promise<Report> {
  await using broker = await openBroker(stage, 'outage-broker');
  const uplink = await standBefore(stage.ingestUrl);
  await using link = uplink.server;
  const mappings = join(stage.folder, 'mappings.json');
  const fields = Object.fromEntries([...METRICS, 'm0', 'smoke'].map((metric) => [metric, [metric, null]]));
  await writeFile(mappings, JSON.stringify([{ topic: 'farm/+', timeField: 'time', fields }]));
  const args = ['--mqtt', broker.url, '--mappings', mappings, '--ingest-url', uplink.url];
  await using site = await GatewaySite.open(stage, 'farm', args);
  const sensors = Array.from({ length: SENSORS }, (_, index) => `silo-${index}`);
  const sendAll = (payloads: readonly object[]) =>
    publish(
      broker.url,
      payloads.flatMap((payload) => sensors.map((sensor) => [`farm/${sensor}`, payload] as const)),
    );
  await site.adopt(
    sensors.map((sensor) => ({ sensor })),
    () => sendAll([{ smoke: false }]),
  );

  const startS = Math.floor(Date.now() / 1000) - 3 * 86_400 - 120;
  const sendDay = (day: number) =>
    sendAll(
      Array.from({ length: MINUTES_PER_DAY }, (_, index) => day * MINUTES_PER_DAY + index).flatMap((minute) => [
        { time: startS + minute * 60, ...Object.fromEntries(METRICS.map((metric) => [metric, minute])) },
        ...(minute % UNTIMED_EVERY === 0 ? [{ m0: minute }] : []),
      ]),
    );
  const readingsPerDay = SENSORS * MINUTES_PER_DAY * (METRICS.length + 1 / UNTIMED_EVERY);
  const readings = Math.round(3 * readingsPerDay);
  link.cutOff = true;
  await sendDay(0);
  const secondDay = sendDay(1);
  await site.reaches('gateway_readings_received_total', readingsPerDay * 1.3, 60_000);
  await site.kill9();
  await secondDay;
  await sendDay(2);
  await broker.restart();
  await site.start();
  await site.reaches('gateway_queue_readings', readings, 60_000);
  const redelivered = await site.metric('gateway_redeliveries_total');
  await publish(broker.url, [['farm/silo-0', { smoke: true }]]);

  // The connections of the outage stay dead, as after a router's restart.
  link.cutOff = false;
  link.strand();
  const reconnectedMs = performance.now();
  const alarm = await eventually(() => stage.alerts.find(({ rule }) => rule === 'smoke') ?? assert.fail('no alarm'));
  const alarmMs = Math.round(alarm.atMs - reconnectedMs);
  await site.reaches('gateway_queue_readings', 0, 90_000);
  const drainS = Number(((performance.now() - reconnectedMs) / 1000).toFixed(1));
  const memoryMb = readPeakMemoryMb(site.running.pid);
  const count = () => countStored(stage, 'silo-', 'm_');
  await eventually(async () => assert.ok((await count()).distinct >= readings, 'incomplete')).catch(() => undefined);
  const stored = await count();
  const [lost, doubled] = [readings - stored.distinct, stored.readings - stored.distinct];
  const report = {
    fields: {
      outage_readings: readings,
      outage_lost: lost,
      outage_stored_twice: doubled,
      outage_redelivered: redelivered,
      outage_alarm_ms: alarmMs,
      outage_drain_s: drainS,
      outage_peak_mb: memoryMb,
    },
    problems: unless(lost >= 0, 'readings were stored that were never sent'),
  };
  const maxAlarmMs = Math.floor(stage.calibration.toMs(MAX_ALARM_SIGNATURES));
  return reportFields(report, {
    correctness: { outage_lost: NONE, outage_stored_twice: NONE },
    regression: { outage_peak_mb: { atMost: MAX_MEMORY_MB } },
    information: { outage_alarm_ms: { atMost: maxAlarmMs }, outage_drain_s: {} },
  });
}
