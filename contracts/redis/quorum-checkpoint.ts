import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';
import type { QuorumState } from '../../core/detection/quorum/quorum-state.ts';
import { shakingSchema } from '../../core/seismology/shaking-schema.ts';
import { peakGroundMotionSchema } from './motion.ts';
import { fromStoredEvent, toStoredEvent } from './stored-renewal.ts';

/**
 * Fields of the association checkpoint hash: `position` is the last processed trigger, and `state:<rule>` a quorum
 * rule's state.
 */
export const QUORUM_CURSOR_FIELD = 'position';
const STATE_PREFIX = 'state:';

const positionSchema = z.object({ lat: z.number(), lon: z.number() });

const triggerSchema = z.object({
  id: z.string(),
  rule: z.string(),
  device: z.string(),
  site: z.string().nullable(),
  owner: z.string().nullable(),
  position: positionSchema,
  zones: z.array(z.string()),
  status: capStatusSchema.default('Actual'),
  metric: z.string(),
  onsetUs: z.int(),
  peak: z.number(),
  unit: z.string().optional(),
  isChange: z.literal(true).optional(),
  codaOf: z.string().optional(),
  isInCoda: z.literal(true).optional(),
  isEmergent: z.literal(true).optional(),
});

const measurementSchema = triggerSchema
  .pick({ device: true, site: true, owner: true, position: true, status: true })
  .extend({
    isFixed: z.boolean(),
    onset: z.object({ timeUs: z.int(), isSharp: z.boolean(), isInCoda: z.boolean().optional() }).optional(),
    resumedUs: z.number().optional(),
    laterOnsetUs: z.int().optional(),
    untilUs: z.int(),
    peak: peakGroundMotionSchema,
    peakUs: z.int().optional(),
    background: peakGroundMotionSchema,
    intensity: z.number(),
    isStrong: z.boolean(),
    isLowerBound: z.literal(true).optional(),
  });

const originSchema = z.object({
  position: positionSchema,
  timeUs: z.int(),
  depthM: z.number(),
  errorM: z.number(),
});

const sourceSchema = z.object({
  x: z.number(),
  y: z.number(),
  depthM: z.number(),
  timeS: z.number(),
  magnitude: z.number(),
  east: z.number(),
  north: z.number(),
  aheadM: z.number(),
  behindM: z.number(),
});

const eventFields = z.object({
  subject: z.string(),
  members: z.array(triggerSchema).min(1),
  pendingMembers: z.array(triggerSchema).optional(),
  origin: originSchema.optional(),
  posterior: z
    .object({
      centre: positionSchema,
      timeUs: z.number(),
      gain: z.number(),
      mainshock: z
        .object({ position: positionSchema, timeUs: z.number(), isInCoda: z.literal(true).optional() })
        .optional(),
      points: z.array(z.array(z.number())),
      sources: z.array(sourceSchema).min(1),
    })
    .optional(),
  staleness: z.number().optional(),
  locatedFrom: z.int(),
  raisedUs: z.int(),
  shookUs: z.int(),
  told: z.object({
    severity: severitySchema,
    status: capStatusSchema.optional(),
    voters: z.int(),
    position: positionSchema,
  }),
  required: z.int().optional(),
  strongMotionStatus: capStatusSchema.optional(),
  isRenewal: z.literal(true).optional(),
  renewedUs: z.int().optional(),
  measurements: z.array(measurementSchema).optional(),
  shaking: shakingSchema.optional(),
  severityIntensity: z.number().optional(),
  estimatedUs: z.number().optional(),
  publishedUs: z.number().optional(),
});

/** 0.3.0 kept the newest votes of a large event apart, and may have had a station in both lists. */
const eventSchema = eventFields.transform(({ pendingMembers = [], told: lastPublished, ...event }) => {
  const all = [...event.members, ...pendingMembers];
  return {
    ...event,
    lastPublished,
    members: all.filter(({ device }, at) => all.findIndex((one) => one.device === device) === at),
  };
});

const stateSchema = z.object({
  open: z.array(triggerSchema),
  events: z.array(eventSchema.transform(fromStoredEvent)),
  falseTriggers: z.record(z.string(), z.array(z.int())),
  unresponsive: z.array(z.string()).optional(),
  aftershockAreas: z.array(z.object({ position: positionSchema, untilUs: z.int() })).optional(),
});

export interface QuorumCheckpoint {
  /** Stream id of the last processed trigger; `0` before the first. */
  readonly position: string;
  /** Keyed by rule id. */
  readonly states: ReadonlyMap<string, QuorumState>;
  /** Ids of rules whose state is corrupt and was skipped. */
  readonly unreadable: readonly string[];
}

export function parseQuorumCheckpoint(hash: Readonly<Record<string, string>>): QuorumCheckpoint {
  const states = new Map<string, QuorumState>();
  const unreadable: string[] = [];
  for (const [field, json] of Object.entries(hash)) {
    if (!field.startsWith(STATE_PREFIX)) continue;
    const rule = field.slice(STATE_PREFIX.length);
    try {
      states.set(rule, stateSchema.parse(JSON.parse(json)));
    } catch {
      unreadable.push(rule);
    }
  }
  return { position: hash[QUORUM_CURSOR_FIELD] ?? '0', states, unreadable };
}

export function serialiseQuorumStates(states: ReadonlyMap<string, QuorumState>): Record<string, string> {
  return Object.fromEntries(
    [...states].map(([rule, state]) => {
      const events = state.events
        .map(toStoredEvent)
        .map(({ lastPublished, ...event }) => ({ ...event, told: lastPublished }));
      return [`${STATE_PREFIX}${rule}`, JSON.stringify({ ...state, events })];
    }),
  );
}
