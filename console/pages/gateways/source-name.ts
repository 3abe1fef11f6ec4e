const PLAIN_SOURCE_NAMES = new Map([
  ['flat-json', 'JSON'],
  ['json', 'JSON'],
  ['line-protocol', 'InfluxDB'],
]);

/** The ids of the other formats are the names of their products. */
export const nameOfSource = (source: string): string => PLAIN_SOURCE_NAMES.get(source) ?? source;
