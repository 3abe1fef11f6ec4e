/** The fields of the hash `redisKeys.installation` in which `telltale start` reports the processes that it has restarted. */
import { z } from 'zod';
import { PART_NAMES, type PartName, type PartRestart } from '../../core/health/restarts.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

export const partExitSchema = z.object({
  part: z.enum(PART_NAMES),
  exit: z.string().optional(),
  logPath: z.string(),
  isDiskFull: z.boolean(),
});
const restartSchema = partExitSchema.extend({ atMs: z.number(), count: z.int() });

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
