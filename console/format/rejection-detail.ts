import type { Texts } from '../i18n/en.ts';

/** A record's index and field, and then its metric, if that is known. */
const RECORD_POINTER = /^\/(\d+)(?:\/(\w+))? (?:(\S+): )?/;

/** Replaces the JSON pointer that starts the detail of an invalid record: `/4/u t2: …` becomes `t2 (reading 5, unit): …`. */
export function formatRejectionDetail(detail: string, { lifeCycle: t }: Texts): string {
  return detail.replace(RECORD_POINTER, (_, index: string, field?: string, metric?: string) => {
    const place = [t.record(Number(index) + 1), field && (t.recordFields[field] ?? field)].filter(Boolean).join(', ');
    return metric === undefined ? `${place}: ` : `${metric} (${place.toLowerCase()}): `;
  });
}
