import { z } from 'zod';

/** Schemas of path parameters that several resources share. */

export const idParams = z.object({ id: z.string().max(64) });
export const uuidParams = z.object({ id: z.uuid() });
export const handleParams = z.object({ handle: z.string().max(64) });
export const slugParams = z.object({
  id: z.string().regex(/^[a-z0-9][a-z0-9-]{0,63}$/, 'lower case letters, digits and hyphens'),
});
