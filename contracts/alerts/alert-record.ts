import { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { transitionSchema, type Transition } from './alert-transition.ts';

/** An alert's latest transition and history in Redis, retained for a while after the alert ends. */
const alertRecordSchema = z.object({
  transition: transitionSchema,
  /** Earlier transitions, oldest first. A long history is cut to the first and the most recent ones. */
  earlier: z.array(z.object({ version: z.int(), decided_us: z.int() })),
});
export type LatestAlertRecord = z.infer<typeof alertRecordSchema>;

const MAX_EARLIER_VERSIONS = 20;

/** Returns undefined if this release cannot parse the record. */
export function parseLatestAlertRecord(json: string): LatestAlertRecord | undefined {
  return parseJsonWithSchema(alertRecordSchema, json);
}

/** @param before the previous record for the same rule and subject, which may belong to an earlier alert */
export function serialiseNextAlertRecord(before: LatestAlertRecord | undefined, transition: Transition): string {
  const isSame = before?.transition.alert_id === transition.alert_id;
  const { version, decided_us } = before?.transition ?? transition;
  const earlier = isSame ? [...before.earlier, { version, decided_us }] : [];
  const retained =
    earlier.length > MAX_EARLIER_VERSIONS
      ? [...earlier.slice(0, 1), ...earlier.slice(1 - MAX_EARLIER_VERSIONS)]
      : earlier;
  return JSON.stringify({ transition, earlier: retained } satisfies LatestAlertRecord);
}

export function hasAlertEnded({ transition: { kind } }: LatestAlertRecord): boolean {
  return kind === 'cleared' || kind === 'cancelled';
}
