import { fetchText } from '../../platform/http/request-service.ts';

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
  const { text } = await fetchText(url, { signal: AbortSignal.timeout(timeoutMs) });
  return text;
}
