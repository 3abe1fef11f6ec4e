import { z } from 'zod';
import { demoStateSchema } from './demo.ts';
import { provedLinkSchema } from './proof.ts';
import { momentSchema, namedSchema } from './parts.ts';

/** `GET /v1/platform`: how all is, for the frame of each page and the first one. */
export const platformSchema = z.object({
  now: momentSchema,
  devices: z.object({
    /** Those that are not retired. */
    total: z.int(),
    online: z.int(),
    late: z.int(),
    silent: z.int(),
    disabled: z.int(),
  }),
  /** False while zones limit nobody, because subscribers need no token. */
  alerts_need_token: z.boolean(),
  /** Simulated devices that this platform runs itself; null where there are none. */
  demo: z
    .object({
      devices: z.int(),
      next_quake_at: momentSchema.nullable(),
    })
    .nullable(),
  /** For global admins, who can remove the demo; absent if it was never installed. */
  demo_state: demoStateSchema.optional(),
});
export type Platform = z.infer<typeof platformSchema>;

/** `POST /v1/demo/quakes` shakes the simulated devices now. */
export const demoQuakeSchema = z.object({ begins_at: momentSchema });

const trouble = { since: momentSchema.nullable() };
/** What is broken and needs somebody. */
export const troubleSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('silent-devices'),
    ...trouble,
    /** Null for devices that are in none. */
    zone: namedSchema.nullable(),
    /** Some of them. */
    devices: z.array(namedSchema),
    silent: z.int(),
    /** In the zone, those that are disabled left out. */
    total: z.int(),
    /** By how much later an earthquake there is noticed; null where nobody can tell. */
    delay_s: z.number().nullable(),
    /** Too few devices are left there for any quorum: none is noticed. */
    unnoticed: z.boolean(),
  }),
  z.object({
    kind: z.literal('clocks-off'),
    ...trouble,
    devices: z.array(namedSchema.extend({ behind_ms: z.number() })),
    total: z.int(),
    /** What they send is refused. */
    refused: z.boolean(),
  }),
  z.object({
    /** Storing or detection is behind. */
    kind: z.literal('behind'),
    ...trouble,
    part: z.enum(['storing', 'detection']),
    by_s: z.number(),
  }),
  z.object({
    /** Nobody is reached by it. */
    kind: z.literal('channel-fails'),
    ...trouble,
    channel: namedSchema,
    /** Why, in words for people. */
    failure: z.string(),
  }),
  z.object({
    /** A part of the way from a reading to a person does not work. */
    kind: z.literal('way-broken'),
    ...trouble,
    link: provedLinkSchema,
    failure: z.string(),
  }),
  z.object({
    /** Any other problem of `GET /v1/health`. */
    kind: z.literal('other'),
    ...trouble,
    code: z.string(),
    title: z.string(),
    cause: z.string(),
    fix: z.string(),
  }),
]);
export type Trouble = z.infer<typeof troubleSchema>;

/** `GET /v1/troubles`: the worst first. Clients pass over kinds that they do not know. */
export const troublesSchema = z.object({ items: z.array(troubleSchema) });
