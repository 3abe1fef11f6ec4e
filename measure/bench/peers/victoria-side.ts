import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { z } from 'zod';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { overHttp } from '../../../testbed/load/http-connection.ts';
import { ALERT_LIMIT, ALERT_METRICS } from './messages.ts';
import { readFileBytes, startPeer, unpackDebianPackage, waitForOutput } from './peer-programs.ts';
import { toRows, type Side, type SideContext } from './side.ts';

const alertsSchema = z.array(z.object({ labels: z.object({ device: z.string() }), endsAt: z.string() }));
const countSchema = z.object({ data: z.object({ result: z.array(z.object({ value: z.array(z.coerce.number()) })) }) });

/** Readings become visible to queries up to two seconds late, so the rule must look further back than its interval. */
const RULE = `max_over_time({__name__=~"${ALERT_METRICS.join('|')}"}[5s]) > ${ALERT_LIMIT}`;

/** VictoriaMetrics, and vmalert evaluating every second. Neither reports usage. */
export async function startVictoriaMetrics({ parts, onAlert }: SideContext): Promise<Side> {
  const programs = await unpackDebianPackage('victoria-metrics');
  const [port, alertPort, receiverPort] = [await findFreePort(), await findFreePort(), await findFreePort()];
  const [url, data, rules] = [`http://127.0.0.1:${port}`, join(parts.folder, 'data'), join(parts.folder, 'rules.yml')];
  // Takes the place of Alertmanager, whose cost and delay are therefore not counted.
  const receiver = createServer((request, response) => {
    void json(request).then((body) => {
      for (const { labels, endsAt } of alertsSchema.parse(body))
        if (Date.parse(endsAt) > Date.now()) onAlert(labels.device);
      response.end();
    }, response.destroy.bind(response));
  });
  await once(parts.use(receiver).listen(receiverPort, '127.0.0.1'), 'listening');
  const store = await startPeer(parts, {
    name: 'victoria-metrics',
    command: [
      ...[join(programs, 'victoria-metrics'), `-httpListenAddr=127.0.0.1:${port}`, `-storageDataPath=${data}`],
      ...['-influxSkipMeasurement', '-search.latencyOffset=0s', '-search.disableCache'],
    ],
    ready: `${url}/health`,
  });
  await writeFile(rules, JSON.stringify({ groups: [{ name: 'bench', rules: [{ alert: 'above', expr: RULE }] }] }));
  const vmalert = await startPeer(parts, {
    name: 'vmalert',
    command: [
      ...[join(programs, 'vmalert'), `-httpListenAddr=127.0.0.1:${alertPort}`, `-rule=${rules}`],
      ...[`-datasource.url=${url}`, `-notifier.url=http://127.0.0.1:${receiverPort}`],
      ...['-evaluationInterval=1s', '-datasource.queryTimeAlignment=false'],
    ],
    ready: `http://127.0.0.1:${alertPort}/health`,
  });
  return {
    pids: [store.pid, vmalert.pid],
    connect: (index, events) =>
      overHttp(port)(index, {
        ...events,
        replied: (reply, ...times) =>
          events.replied(reply.status === 204 ? { ...reply, status: 202 } : reply, ...times),
      }),
    encoderOf: () => (pack) => {
      const lines = toRows(pack).map(([timeMs, values]) => {
        const fields = Object.entries(values).map(([metric, value]) => `${metric}=${value}`);
        return `readings,device=${pack.deviceId} ${fields.join(',')} ${timeMs}\n`;
      });
      const body = lines.join('');
      const head = `POST /write?precision=ms HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: ${body.length}`;
      return Buffer.from(`${head}\r\n\r\n${body}`);
    },
    countStored: async () => {
      await fetch(`${url}/internal/force_flush`);
      const query = new URLSearchParams({
        query: 'sum(count_over_time({device!=""}[7d]) keep_metric_names)',
        time: String(Math.ceil(Date.now() / 1000)),
      });
      const { data } = countSchema.parse(await (await fetch(`${url}/api/v1/query?${query.toString()}`)).json());
      return data.result[0]?.value[1] ?? 0;
    },
    compact: async () => {
      await fetch(`${url}/internal/force_merge`);
      await waitForOutput(store, /forced merge.*finished/);
      await store.restart();
      return { readings: await readFileBytes(data, /^(data|indexdb)\//), rollups: 0 };
    },
  };
}
