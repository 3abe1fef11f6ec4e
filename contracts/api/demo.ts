import { z } from 'zod';
import { timestampSchema } from './common.ts';

export const demoStateSchema = z.enum(['installed', 'removing', 'removed']);
export type DemoState = z.infer<typeof demoStateSchema>;

/** `GET /v1/demo` previews what `DELETE /v1/demo` deletes. */
export const demoRemovalSchema = z.object({
  state: demoStateSchema,
  devices: z.array(z.string()),
  /** Includes the limits that users have set for the demo's devices and sites. */
  rules: z.array(z.string()),
  /** The names of the sites that only the demo uses. Present if there are any. */
  sites: z.array(z.string()).optional(),
  /** Alerts to which only demo devices contributed. */
  alerts: z.int(),
  kept: z.object({
    /** Demo rules that are not deleted. `in-use`: one of the user's rules has it as a trigger. */
    rules: z.array(z.object({ rule: z.string(), reason: z.enum(['edited', 'in-use']) })),
    /** Alerts that are not deleted, because real devices contributed to them too. */
    alerts: z.int(),
  }),
});
export type DemoRemoval = z.infer<typeof demoRemovalSchema>;

/** Response of `POST /v1/demo/door-openings`. */
export const demoDoorOpeningSchema = z.object({ closes_at: timestampSchema });
