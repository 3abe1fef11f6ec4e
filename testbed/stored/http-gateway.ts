import assert from 'node:assert/strict';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { waitUntilReady } from '../../runtime/process/wait-until-ready.ts';
import type { RunningProcess } from '../../runtime/process/running-process.ts';
import { startProgram, type ProgramOptions } from '../stack/program.ts';
import type { GatewayFacts } from './facts.ts';

const SECRET = 'a-secret-of-20-chars';
const READY_DEADLINE_MS = 60_000;

interface HttpGatewayOptions extends Pick<ProgramOptions, 'tree' | 'settings'> {
  readonly folder: string;
  readonly apiUrl: string;
  readonly ingestUrl: string;
  /** For the first start in this folder. Later starts have the webhook's secret and the mappings from there. */
  readonly setup?: { readonly token: string; readonly mappingsFile?: string };
}

export interface HttpGateway extends AsyncDisposable {
  post(messages: GatewayFacts['messages']): Promise<void>;
}

/** Starts a gateway of any release, which takes posts on a free port. */
export async function startHttpGateway(options: HttpGatewayOptions): Promise<HttpGateway> {
  const { folder, apiUrl, ingestUrl, setup, tree } = options;
  const port = await findFreePort();
  const args = [
    ...['--data', folder, '--url', apiUrl, '--ingest-url', ingestUrl],
    ...['--listen', '127.0.0.1', '--webhook-port', String(port)],
    ...(setup === undefined ? [] : ['--token', setup.token]),
    ...(setup?.mappingsFile === undefined ? [] : ['--mappings', setup.mappingsFile]),
  ];
  const settings = { ...options.settings, ...(setup && { TELLTALE_GATEWAY_WEBHOOK_SECRET: SECRET }) };
  const untilReady = (running: RunningProcess): Promise<void> => {
    const isReady = () => Promise.resolve(running.lastLines(Infinity).some((line) => line.includes(' ready ')));
    return waitUntilReady(running, isReady, READY_DEADLINE_MS);
  };
  const child = await startProgram('services/gateway/main.js', args, { tree, settings, untilReady });
  return {
    async post(messages) {
      for (const [path, body] of messages) {
        const headers = { authorization: `Bearer ${SECRET}` };
        const response = await fetch(`http://127.0.0.1:${port}${path}`, { method: 'POST', headers, body });
        assert.ok(response.ok, `${path}: ${response.status} ${await response.text()}`);
      }
    },
    [Symbol.asyncDispose]: () => child.stop(),
  };
}
