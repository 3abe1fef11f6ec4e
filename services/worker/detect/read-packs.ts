import { parseLogEntry, type AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import type { StreamEntry } from '../../../platform/redis/stream-reply.ts';
import type { RegistryView } from './registry-view.ts';

export interface LoggedPack {
  /** Of the entry. */
  readonly id: string;
  /** Undefined for one that this version cannot read. */
  readonly pack: AdmittedPack | undefined;
}

const parse = ({ id, fields }: StreamEntry): LoggedPack => ({ id, pack: parseLogEntry(fields) });

/**
 * Parses each entry when its turn has come, as long as devices are known. After a change of the registry none is: with the first
 * one all that follow are asked for, or rules would wait for Redis once for each.
 */
export function* readPacks(
  entries: readonly StreamEntry[],
  registry: Pick<RegistryView, 'expect'>,
): Generator<LoggedPack> {
  for (const [index, entry] of entries.entries()) {
    const logged = parse(entry);
    if (logged.pack === undefined || registry.expect(logged.pack.device) === 'known') {
      yield logged;
      continue;
    }
    const rest = entries.slice(index + 1).map(parse);
    for (const { pack } of rest) if (pack !== undefined) registry.expect(pack.device);
    yield* [logged, ...rest];
    return;
  }
}
