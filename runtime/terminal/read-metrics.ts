import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text as readText } from 'node:stream/consumers';

export function sumMetric(text: string, name: string): number {
  return text
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `))
    .map((line) => Number(line.slice(line.lastIndexOf(' ') + 1)))
    .filter((value) => Number.isFinite(value))
    .reduce((sum, value) => sum + value, 0);
}

/** @param name reads only this metric */
export async function scrapeMetricsText(adminPort: number, timeoutMs = 1000, name?: string): Promise<string> {
  const url = `http://127.0.0.1:${adminPort}/metrics${name === undefined ? '' : `/${name}`}`;
  // `fetch` takes several times the CPU, and the status line never stops asking.
  const request = get(url, { signal: AbortSignal.timeout(timeoutMs) }).on('error', () => undefined);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return await readText(response);
}
