import { z } from 'zod';

const problemSchema = z.object({ code: z.string() });

/** Returns the `code` of an RFC 9457 problem document, or undefined if the text is not one. */
export function parseProblemCode(text: string): string | undefined {
  try {
    return problemSchema.safeParse(JSON.parse(text)).data?.code;
  } catch {
    return undefined;
  }
}
