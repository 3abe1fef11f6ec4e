import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { z } from 'zod';
import { shakingSchema, warningHistorySchema } from '../seismology/shaking-schema.ts';

/** CAP 1.2 severities, most severe first. */
export const severitySchema = z.enum(['Extreme', 'Severe', 'Moderate', 'Minor', 'Unknown']);
export type Severity = z.infer<typeof severitySchema>;

/** CAP 1.2 status. Only `Actual` alerts call for action. */
export const capStatusSchema = z.enum(['Actual', 'Exercise', 'Test']);
export type CapStatus = z.infer<typeof capStatusSchema>;

/** Most serious first. */
const STATUSES: readonly CapStatus[] = ['Actual', 'Exercise', 'Test'];

/** Combines statuses by taking the least serious: if any input is an exercise, the alert is at most an exercise. */
export function leastSeriousStatus(...statuses: readonly CapStatus[]): CapStatus {
  return STATUSES[Math.max(0, ...statuses.map((status) => STATUSES.indexOf(status)))] ?? 'Actual';
}

/** The most serious status that `minCount` devices support, so a few test devices cannot downgrade an alert. */
export function mostSeriousStatusWithQuorum(statuses: readonly CapStatus[], minCount: number): CapStatus {
  const found = STATUSES.find(
    (_, rank) => statuses.filter((status) => STATUSES.indexOf(status) <= rank).length >= minCount,
  );
  return found ?? 'Test';
}

export const transitionKindSchema = z.enum(['raised', 'updated', 'cleared', 'cancelled']);
export type TransitionKind = z.infer<typeof transitionKindSchema>;

/** `unwatched`: the alert's rule was removed or changed. Only a false alarm takes a warning back. */
export const endCauseSchema = z.enum(['resolved', 'false-alarm', 'unwatched']);

/**
 * Why an alert ended.
 * - `recovered`: its condition ended.
 * - `false_alarm`: an operator cancelled it, or a quorum's recount fell short.
 * - `replaced`: the alert of another rule took it over, so the condition still holds.
 * - `limits_changed`: wider limits, of its own rule or of another, allow the value.
 * - `calibrated`: a calibration moved the value within the limits.
 * - `maintenance`: its device went into maintenance.
 * - `unwatched`: its rule or device was disabled or removed, or the rule no longer covers the device.
 * - `lost`: its true end is unknown, as after a restore.
 */
export const endReasonSchema = z.enum([
  'recovered',
  'false_alarm',
  'replaced',
  'limits_changed',
  'calibrated',
  'maintenance',
  'unwatched',
  'lost',
]);
export type EndReason = z.infer<typeof endReasonSchema>;

export const evidenceReadingSchema = z.object({
  device: z.string(),
  metric: z.string(),
  time_us: z.int(),
  value: z.number(),
});

const originSchema = z.object({
  lat: z.number(),
  lon: z.number(),
  depth_m: z.number(),
  time_us: z.int(),
  /** Standard deviation of the position, metres. */
  error_m: z.number(),
});

const formulaEvidenceSchema = z.object({
  text: z.string(),
  /** `measure` is 1 for true, and 0 for false. */
  is_condition: z.boolean(),
  /** The rule's label for `measure` and `limit`. */
  unit: z.string().optional(),
  /** The result is unknown at this transition. `measure` and the inputs are the last known ones. */
  is_outdated: z.literal(true).optional(),
  /** On a raise: when the result crossed the limit. On a clear: when it recovered, if that was earlier. */
  since_us: z.int().optional(),
  /** Each input as the formula saw it, in order of appearance. Its value is null if it was unknown. */
  inputs: z.array(
    z.object({ name: z.string(), metric: z.string(), value: z.number().nullable(), unit: z.string().optional() }),
  ),
});
export type FormulaEvidence = z.infer<typeof formulaEvidenceSchema>;

export const evidenceSchema = z.object({
  rule_version: z.int(),
  /** The rule's threshold, if it has one. */
  limit: z.number().optional(),
  /** The zone of a geofence rule. */
  zone: z.string().optional(),
  /** The value that was compared with the threshold, if it is not a raw reading. */
  measure: z.number().optional(),
  /** Unit of the threshold and values (per second for a rate). If absent, each metric's primary unit applies. */
  unit: z.string().optional(),
  /** Of a limit on consumption: its sliding window. A rate times the window's seconds is the amount used in it. */
  per: z.enum(['hour', 'day']).optional(),
  /** When the condition began, which a delay, an edit or a mute can put long before the raise. */
  since_us: z.int().optional(),
  /** The side of the limit that raised the alert. */
  side: z.enum(['above', 'below']).optional(),
  /** The worst value since the condition began, in the unit of `limit`. A formula's peak names its first input's metric. */
  peak: z.object({ metric: z.string(), value: z.number(), time_us: z.int() }).optional(),
  /** For a formula rule. Its result is `measure`, and `readings` are its inputs, in their primary units. */
  formula: formulaEvidenceSchema.optional(),
  /** The silent probes of an absence rule with `per_metric`, longest first. */
  silent_metrics: z.array(z.object({ metric: z.string(), since_us: z.number() })).optional(),
  /** Of an offline switch: the device is offline, and this is the arrival of its last message. */
  offline_since_us: z.number().optional(),
  /** Of an offline switch: the device goes on without the values in `silent_metrics`. */
  still_reporting: z.literal(true).optional(),
  /** Share of the eligible stations that triggered. */
  fraction: z.number().optional(),
  /** Hypocentre and origin time, estimated from arrival times. */
  origin: originSchema.optional(),
  shaking: shakingSchema.optional(),
  warning_history: warningHistorySchema.optional(),
  /** The alert that maintenance cancelled and this one continues, and whether the condition ended during maintenance. */
  continues: z.object({ alert: z.string(), recovered: z.boolean() }).optional(),
  /** On a raise: the rule whose alert of the same series this one takes over. That alert is cancelled right afterwards. */
  replaces: z.string().optional(),
  /** On a cancellation: the rule whose alert has just taken this one over, so the condition still holds. */
  replaced_by: z.string().optional(),
  /** On a cancellation: the rule that watches the series from now on, and whose wider limit allows its value. */
  allowed_by: z.string().optional(),
  readings: z.array(evidenceReadingSchema),
});
export type Evidence = z.infer<typeof evidenceSchema>;

/**
 * Derives the alert id, a version 8 UUID (RFC 9562), from rule, subject and the log entry that raised the alert.
 * Replaying the entry yields the same id.
 */
export function alertIdOf(ruleId: string, subject: string, raisedBy: string): string {
  const hash = bytesToHex(sha256(utf8ToBytes(JSON.stringify([ruleId, subject, raisedBy]))));
  const variant = ((Number.parseInt(hash.charAt(16), 16) & 0x3) | 0x8).toString(16);
  return `${hash.slice(0, 8)}-${hash.slice(8, 12)}-8${hash.slice(13, 16)}-${variant}${hash.slice(17, 20)}-${hash.slice(20, 32)}`;
}
