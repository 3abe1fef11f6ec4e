/** Requests at the gateway's limits: what collectors send after an outage, and the content that costs most. */
import { MAX_BATCH_BYTES, MAX_LINES, MAX_VALUES } from '../../../services/gateway/sources/size-limits.ts';

export interface Batch {
  readonly path: string;
  /** The expected reply. */
  readonly status: number;
  readonly write: (host: string) => string;
}

const FIELDS = MAX_VALUES / MAX_LINES;
/** With this in each name, a batch of `MAX_LINES` nearly fills `MAX_BATCH_BYTES`. */
const STEM = 'usage_of_each_core';

const list = (count: number, write: (index: number) => string, separator = ','): string =>
  Array.from({ length: count }, (_, index) => write(index)).join(separator);
const timeOf = (index: number): number => Math.floor(Date.now() / 1000) - MAX_LINES - 60 + index;
const lines = (write: (index: number) => string): string => list(MAX_LINES, write, '\n');
const fields = (value: number | string, stem = STEM + STEM): string => list(FIELDS, (at) => `${stem}${at}=${value}`);
const point = (host: string, index: number, stem = STEM): string =>
  `{"fields":{${list(FIELDS, (at) => `"${stem}${at}":${index}.25`)}},"name":"cpu","tags":{"host":"${host}"},"timestamp":${timeOf(index)}}`;
const valueList = (host: string, index: number): string =>
  `{"values":[${index}],"dstypes":["gauge"],"dsnames":["value"],"time":${timeOf(index)},"host":"${host}","plugin":"a","type":"b"}`;
const toWrite = (status: number, write: Batch['write']): Batch => ({ path: '/write', status, write });
const toSensors = (status: number, write: Batch['write']): Batch => ({ path: '/sensors/a', status, write });

export const BATCHES: Readonly<Record<string, Batch>> = {
  lines: toWrite(204, (host) => lines((n) => `cpu,host=${host} ${fields(n)} ${timeOf(n)}000000000`)),
  lines_undated: toWrite(204, (host) => lines((n) => `cpu,host=${host} ${fields(n)}`)),
  lines_new_names: toWrite(400, (host) => lines((n) => `cpu,host=${host} ${fields(n, `${STEM}${n}${STEM}`)}`)),
  lines_new_devices: toWrite(204, (host) => lines((n) => `cpu,host=${host}${n} ${fields(n)}`)),
  lines_bad_values: toWrite(400, (host) => lines((n) => `cpu,host=${host} ${fields(`x${n}`)}`)),
  line_of_fields: toWrite(400, (host) => `cpu,host=${host} ${list(MAX_VALUES, (n) => `${STEM}${n}${STEM}=1`)}`),
  line_of_more_fields: toWrite(413, (host) => `cpu,host=${host} ${list(7 * MAX_VALUES, (n) => `${n.toString(36)}=1`)}`),
  line_of_tags: toWrite(400, (host) => `cpu,host=${host},${list(7 * MAX_VALUES, (n) => `${n.toString(36)}=1`)} a=1`),
  rtl_433: toWrite(204, () => lines((n) => `Acme-TH,id=${n} ${list(FIELDS, (at) => `${STEM}${at}_C=4`)}`)),
  telegraf: toSensors(202, (host) => `{"metrics":[${list(MAX_LINES, (n) => point(host, n))}]}`),
  telegraf_new_names: toSensors(
    202,
    (host) => `{"metrics":[${list(MAX_LINES, (n) => point(host, n, `usage_${n}_`))}]}`,
  ),
  telegraf_empty: toSensors(413, () => `{"metrics":[${list(MAX_LINES * 9, () => '{}')}]}`),
  telegraf_cut_off: toSensors(413, () => `{"metrics":["${'\\n'.repeat(3 * MAX_VALUES).padEnd(MAX_BATCH_BYTES - 20)}`),
  collectd: toSensors(202, (host) => `[${list(2000, (n) => valueList(host, n))}]`),
};
