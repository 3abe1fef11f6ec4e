/** How `telltale start` reports failures of its processes. Restarts are fields of the hash `redisKeys.installation`. */
import { z } from 'zod';
import { PART_NAMES, type PartName, type PartRestart } from '../../core/health/restarts.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

const partExitSchema = z.object({
  part: z.enum(PART_NAMES),
  exit: z.string().optional(),
  logPath: z.string(),
  isDiskFull: z.boolean(),
});
const restartSchema = partExitSchema.extend({ atMs: z.number(), count: z.int(), isFailing: z.boolean().optional() });

/** What `telltale start` has sent to admins by a program of its own, which gets this as its argument. */
export const supervisorNoticeSchema = z.discriminatedUnion('kind', [
  partExitSchema.extend({ kind: z.literal('part-failed') }),
  z.object({ kind: z.literal('start-failed'), reason: z.string() }),
  z.object({ kind: z.literal('back'), stoppedMs: z.number(), backMs: z.number() }),
]);
export type SupervisorNotice = z.infer<typeof supervisorNoticeSchema>;

/** The supervisor writes the part's last restart here. */
export const restartField = (part: PartName): string => `restart:${part}`;
/** The notifier writes the time of the restart here once it has told admins. */
export const restartToldField = (part: PartName): string => `restartTold:${part}`;

export function parseRestarts(hash: Readonly<Record<string, string>>): PartRestart[] {
  return PART_NAMES.flatMap((part) => {
    const restart = parseJsonWithSchema(restartSchema, hash[restartField(part)] ?? '');
    const toldMs = parseJsonWithSchema(z.number(), hash[restartToldField(part)] ?? '');
    return restart === undefined ? [] : [{ ...restart, toldMs }];
  });
}
