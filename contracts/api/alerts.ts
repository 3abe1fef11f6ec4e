import { z } from 'zod';
import { capStatusSchema, evidenceSchema, severitySchema, transitionKindSchema } from '../../core/alerts/alert.ts';
import { shakingSchema } from '../../core/seismology/shaking.ts';
import { lineSchema, momentSchema, namedSchema, pageOf, pageQuerySchema, pointSchema, severalOf } from './parts.ts';

/** `/v1/alerts` */

export const alertStateSchema = z.enum(['active', 'cleared', 'cancelled']);

/** `GET /v1/alerts`: the newest first. */
export const alertsQuerySchema = pageQuerySchema.extend({
  state: alertStateSchema.optional(),
  /** Whether somebody looks after it. */
  acknowledged: z.stringbool().optional(),
  /** `Actual`, `Exercise` and `Test` unless told. */
  status: severalOf(capStatusSchema, 3).optional(),
  severity: severalOf(severitySchema, 5).optional(),
  zone: z.string().optional(),
  rule: z.string().optional(),
  device: z.string().optional(),
  from: momentSchema.optional(),
  to: momentSchema.optional(),
  /** In what it is called, was and was found by, its device and the place next to it, whatever its case. */
  text: z.string().trim().max(100).optional(),
});

/** `GET /v1/alerts/days`: how many fit the same choice on each day. */
export const alertDaysQuerySchema = alertsQuerySchema.omit({ limit: true, after: true }).extend({
  /** IANA name: whose days are meant. */
  time_zone: z.string().max(64).default('UTC'),
});
export const alertDaysSchema = z.object({
  /** Those with alerts, the newest first. */
  items: z.array(z.object({ day: z.iso.date(), alerts: z.partialRecord(severitySchema, z.int()) })),
});
export type AlertDays = z.infer<typeof alertDaysSchema>;

/** What several devices agreed on, in the numbers of a sentence. */
export const agreementSchema = z.object({
  votes: z.int(),
  needed: z.int(),
  /** Devices that should have heard it and were online, those that voted among them. */
  listening: z.int().nullable(),
  /** How far away a vote may be, metres. */
  within_m: z.number(),
  /** From where it began to the vote that was enough; without an origin from the first vote. Whole seconds if a voter is hidden. */
  took_s: z.number().nullable(),
});

const warnedPlaceSchema = z.object({
  id: z.string(),
  name: z.string(),
  position: pointSchema,
  /** True if an operator has named it; otherwise it is a town of the gazetteer. */
  named: z.boolean(),
  /** Expected intensity (MMI) by the current estimate, which may have fallen below III since the warning. */
  intensity: z.number(),
  /** Of the S wave; null while there is no origin. */
  arrives_at: momentSchema.nullable(),
});
export type WarnedPlace = z.infer<typeof warnedPlaceSchema>;

export const alertSchema = z.object({
  id: z.string(),
  version: z.int(),
  state: alertStateSchema,
  severity: severitySchema,
  status: capStatusSchema,
  headline: z.string(),
  rule: z.object({ id: z.string(), kind: z.string(), version: z.int() }),
  /** The device that it is about; null for a quorum. */
  device: namedSchema.nullable(),
  position: pointSchema.nullable(),
  /** The nearby town or named place, which an earthquake keeps in all versions; null far out at sea. */
  near: z.object({ name: z.string(), distance_m: z.number() }).nullable(),
  zones: z.array(namedSchema),
  /** Event time. */
  began_at: momentSchema,
  /** When the platform told it. */
  raised_at: momentSchema,
  updated_at: momentSchema,
  ended_at: momentSchema.nullable(),
  acknowledged: z
    .object({
      /** Handle. */
      by: z.string(),
      at: momentSchema,
      /** From when on somebody is needed again; null when it holds to the end. */
      until: momentSchema.nullable(),
    })
    .nullable(),
  /** What it was, such as a lorry; null as long as nobody has said so. */
  cause: z.object({ text: z.string(), by: z.string(), at: momentSchema }).nullable(),
  agreement: agreementSchema.nullable(),
  /** The device that measured most, and what. */
  strongest: z.object({ device: namedSchema, value: z.number(), unit: z.string().nullable() }).nullable(),
  /** Of a resolved threshold alert: the reading with which it reached its worst severity. `strongest` is the one that resolved it. */
  peak: z.object({ value: z.number(), unit: z.string().nullable() }).optional(),
  /** Where and when it began, of a quorum with a wave; `slow_m_s` is how fast strong shaking travels. */
  wave: z
    .object({
      origin: pointSchema,
      at: momentSchema,
      depth_m: z.number(),
      error_m: z.number(),
      fast_m_s: z.number(),
      slow_m_s: z.number(),
    })
    .nullable(),
  /** Magnitude and intensity rings of an earthquake. Absent if they were not estimated. */
  shaking: shakingSchema.omit({ warned_zones: true }).optional(),
  /** With `shaking`: a selection of warned places. Named places first, then towns, each in order of arrival. */
  places: z.array(warnedPlaceSchema).optional(),
  /** An earthquake outside the reader's zones whose shaking reaches them: this is its public view, and it is read-only. */
  warned_only: z.literal(true).optional(),
  /** It was over when its readings arrived. People were notified; streams, CAP and machine webhooks were not. */
  past: z.literal(true).optional(),
});
export type Alert = z.infer<typeof alertSchema>;
export const alertsSchema = pageOf(alertSchema);

/** Why a device that could have heard it has no vote. */
export const noVoteSchema = z.enum([
  /** Nothing was heard of it; `since` says from when on. */
  'silent',
  'disabled',
  /** What it sent came too late to count. */
  'late',
  /** Its clock is off by `behind_ms`. */
  'clock',
  /** The wave had not reached it, or it is farther away than votes may be. */
  'too-far',
  /** It heard the wave pass and measured too little. */
  'not-felt',
  /** It triggers too often. */
  'quarantined',
  /** Another one of its site or owner has voted. */
  'same-site',
  'same-owner',
  'no-position',
]);
export type NoVote = z.infer<typeof noVoteSchema>;

/**
 * A nearby device, nearest first. Devices outside the caller's zones come last and have only `vote.order` or `no_vote.reason`: their
 * `vote.at` is the alert's `began_at`, `vote.peak` is 0, and every other field is null.
 */
export const witnessSchema = z.object({
  id: z.string().nullable(),
  name: z.string().nullable(),
  position: pointSchema.nullable(),
  /** From where it began, or from the position of the alert. */
  distance_m: z.number().nullable(),
  /** Null for those without one. */
  vote: z.object({ order: z.int(), at: momentSchema, peak: z.number(), unit: z.string().nullable() }).nullable(),
  /** Null for those with a vote. */
  no_vote: z
    .object({ reason: noVoteSchema, since: momentSchema.nullable(), behind_ms: z.number().nullable() })
    .nullable(),
});
export type Witness = z.infer<typeof witnessSchema>;

/** Who did it: detection, or the handle of an operator. */
const actorSchema = z.union([
  z.object({ kind: z.literal('detection') }),
  z.object({ kind: z.literal('operator'), handle: z.string() }),
]);

export const alertTransitionSchema = z.object({
  version: z.int(),
  kind: transitionKindSchema,
  severity: severitySchema,
  at: momentSchema,
  decided_at: momentSchema,
  actor: actorSchema,
  /** What the operator had to say. */
  note: z.string().nullable(),
  /** An `updated` of an operator who looks after it from then on. */
  acknowledges: z.boolean(),
  evidence: evidenceSchema,
});
export type AlertTransition = z.infer<typeof alertTransitionSchema>;

export const commentSchema = z.object({
  id: z.string(),
  by: z.string(),
  at: momentSchema,
  text: z.string(),
});
export type Comment = z.infer<typeof commentSchema>;

/** `GET /v1/alerts/{id}`, with an `ETag` */
export const alertDetailsSchema = alertSchema.extend({
  transitions: z.array(alertTransitionSchema),
  witnesses: z.array(witnessSchema),
  comments: z.array(commentSchema),
  /** Present when the alert also concerns zones that the caller does not hold, so that the caller cannot cancel it. */
  spans_other_zones: z.literal(true).optional(),
  /** By how much sooner it would have come with those that were silent; null when nobody can tell. */
  delay: z.object({ devices: z.array(namedSchema), s: z.number() }).nullable(),
});
export type AlertDetails = z.infer<typeof alertDetailsSchema>;

/**
 * `GET /v1/alerts/{id}/waveforms`: readings around it, kept as long as the alert. Without what was constant before it, such as
 * gravity.
 */
export const waveformsSchema = z.object({
  /** False while what was measured after it is still being stored. */
  complete: z.boolean(),
  items: z.array(
    z.object({
      device: z.string(),
      unit: z.string().nullable(),
      /** All that was kept: the smallest and the largest value of any metric in each step; null where nothing came. */
      whole: z
        .object({
          from: momentSchema,
          step_ms: z.number().positive(),
          min: z.array(z.number().nullable()),
          max: z.array(z.number().nullable()),
        })
        .nullable(),
      /** Of a voter, some seconds around its trigger: each metric by itself, null where a reading is missing. */
      near: z
        .object({
          from: momentSchema,
          step_ms: z.number().positive(),
          traces: z.array(z.object({ metric: z.string(), values: z.array(z.number().nullable()) })),
        })
        .nullable(),
    }),
  ),
});
export type Waveforms = z.infer<typeof waveformsSchema>;
export type Waveform = Waveforms['items'][number];

/** `PUT /v1/alerts/{id}/acknowledgement`; `DELETE` takes one's own back. Both answer the alert. */
export const acknowledgeSchema = z.strictObject({
  /** Left out: until it ends. */
  until: momentSchema.optional(),
  note: lineSchema(200).optional(),
});
/** `POST /v1/alerts/{id}/comments` answers the comment. */
export const addCommentSchema = z.strictObject({ text: lineSchema(2000) });
/** `PUT /v1/alerts/{id}/cause` answers the alert. Null where it turned out to be something else, and nobody knows what. */
export const explainAlertSchema = z.strictObject({ text: lineSchema(100).nullable() });
/** `POST /v1/alerts/{id}/cancellation` answers the alert. The reason is told to all subscribers. */
export const cancelAlertSchema = z.strictObject({ reason: lineSchema(200) });
