import { z } from 'zod';
import { capStatusSchema } from '../../core/alerts/alert.ts';
import type { TriggerMessage } from '../../core/detection/quorum/trigger.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { stationMotionSchema } from './motion.ts';

/** Field of a trigger stream entry: a single-device detection for quorum rules. The entry id is the trigger's id. */
export const TRIGGER_FIELD = 'trigger';

const triggerSchema = z.object({
  /** An entry that only reports `motion` has the kind `cleared`, which every release ignores. */
  kind: z.enum(['raised', 'updated', 'cleared']),
  motion: stationMotionSchema.optional(),
  rule: z.string(),
  device: z.string(),
  site: z.string().nullable(),
  owner: z.string().nullable(),
  position: z.object({ lat: z.number(), lon: z.number() }),
  zones: z.array(z.string()),
  status: capStatusSchema.default('Actual'),
  metric: z.string(),
  /** Unix microseconds by the device's clock. */
  onset_us: z.int(),
  /** Peak value, in the metric's unit. */
  peak: z.number(),
  unit: z.string().optional(),
  /** Set when `peak` is a change in value rather than a value. */
  is_change: z.literal(true).optional(),
  /** When ingest accepted the triggering reading, Unix microseconds. */
  received_us: z.int(),
});

export interface TriggerLogEntry {
  readonly news: TriggerMessage;
  readonly receivedUs: number;
}

export function serialiseTriggerLogEntry({ news: { kind, trigger, motion }, receivedUs }: TriggerLogEntry): string {
  const { id: _given, position, onsetUs, isChange, ...rest } = trigger;
  const { lat, lon } = position;
  const json: z.input<typeof triggerSchema> = {
    kind: kind === 'moving' ? 'cleared' : kind,
    ...(motion !== undefined && { motion }),
    ...rest,
    zones: [...rest.zones],
    position: { lat, lon },
    onset_us: onsetUs,
    received_us: receivedUs,
    ...(isChange === true && { is_change: isChange }),
  };
  return JSON.stringify(json);
}

/** Returns undefined if this version cannot read the entry. */
export function parseTriggerLogEntry(id: string, text: string): TriggerLogEntry | undefined {
  const parsed = parseJsonWithSchema(triggerSchema, text);
  if (parsed === undefined) return undefined;
  const { kind, motion, onset_us: onsetUs, received_us: receivedUs, is_change: isChange, ...trigger } = parsed;
  return {
    news: {
      kind,
      trigger: { id, ...trigger, onsetUs, ...(isChange === true && { isChange }) },
      ...(motion !== undefined && { motion }),
    },
    receivedUs,
  };
}
