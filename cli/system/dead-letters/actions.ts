import { parseAdmittedPack, type AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { DEAD_LETTER_REASONS } from '../../../contracts/redis/dead-letter.ts';
import { expandChunks } from '../../../core/telemetry/chunk/pack-columns.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { formatTerminalSafeJson } from '../../../core/text/printable.ts';
import { openProgressBar } from '../../output/progress.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { requireRedisUrl } from '../../stores/find-stores.ts';
import { withRedis } from '../../stores/with-stores.ts';
import {
  DeadLetterQueue,
  formatDeadLetterId,
  parseDeadLetterId,
  type DeadLetterId,
  type StoredDeadLetter,
} from './dead-letter-queue.ts';

interface SelectionOptions extends OutputOptions {
  readonly reason?: string;
  readonly all: boolean;
}

const MAX_LIMIT = 100_000;

export async function listDeadLetters(
  options: OutputOptions & { readonly reason?: string; readonly limit: string },
): Promise<void> {
  const limit = Number(options.limit);
  if (!Number.isInteger(limit) || limit < 1 || limit > MAX_LIMIT) {
    throw new UsageFailure(`--limit is from 1 to ${MAX_LIMIT}`);
  }
  checkReason(options.reason);
  await withDeadLetters(async (letters) => {
    const listed: StoredDeadLetter[] = [];
    let total = 0;
    for await (const letter of letters.all()) {
      if (options.reason !== undefined && letter.reason !== options.reason) continue;
      total += 1;
      if (listed.length < limit) listed.push(letter);
    }
    printResult(options, describe(listed, total), formatLines(listed, total));
  });
}

export async function showDeadLetter(text: string, options: OutputOptions): Promise<void> {
  const name = parseDeadLetterId(text);
  await withDeadLetters(async (letters) => {
    const letter = await letters.find(name);
    if (letter === undefined) throw new CommandFailure(`there is no dead letter ${text}`);
    const { reason, entry, error, pack } = letter;
    const shown = {
      name: text,
      buried_at: timeOf(letter),
      reason,
      error,
      entry,
      pack: parsePack(pack) ?? pack,
    };
    printResult(options, shown, formatTerminalSafeJson(shown, 2).split('\n'));
  });
}

export async function replayDeadLetters(names: readonly string[], selection: SelectionOptions): Promise<void> {
  await applyToSelection(names, selection, {
    done: 'back in the log',
    change: (letters, name) => letters.replay(name),
  });
}

/** Asks for confirmation unless the dead letters were named explicitly. */
export async function discardDeadLetters(
  names: readonly string[],
  selection: SelectionOptions & { readonly yes: boolean },
): Promise<void> {
  await applyToSelection(names, selection, {
    done: 'discarded',
    change: (letters, name) => letters.discard(name),
    before: async (count) => {
      if (names.length > 0 || count === 0 || selection.yes) return;
      const question = `discard ${count} dead ${count === 1 ? 'letter' : 'letters'}? The readings will be lost.`;
      await confirmOrThrow(question, 'nothing is discarded');
    },
  });
}

interface DeadLetterAction {
  /** Result text for the summary line, such as "discarded". */
  readonly done: string;
  readonly change: (letters: DeadLetterQueue, name: DeadLetterId) => Promise<boolean>;
  /** Called with the number of selected dead letters before any is changed. */
  readonly before?: (count: number) => Promise<void>;
}

async function applyToSelection(
  texts: readonly string[],
  selection: SelectionOptions,
  { done, change, before }: DeadLetterAction,
): Promise<void> {
  const given = [texts.length > 0, selection.reason !== undefined, selection.all].filter(Boolean).length;
  if (given !== 1)
    throw new UsageFailure('select dead letters with exactly one of: their names, --reason <reason>, --all');
  checkReason(selection.reason);
  const names = texts.map(parseDeadLetterId);
  await withDeadLetters(async (letters) => {
    const selected = names.length > 0 ? names : await selectDeadLetters(letters, selection);
    await before?.(selected.length);
    const missing: string[] = [];
    let changed = 0;
    {
      using progress = openProgressBar('dead letters', selected.length);
      for (const name of selected) {
        if (await change(letters, name)) changed += 1;
        else missing.push(formatDeadLetterId(name));
        await progress.advance();
      }
    }
    printConfirmation(selection, { changed, missing }, `dead letters ${done}: ${changed}`);
    if (missing.length > 0) throw new CommandFailure(`no such dead letters: ${missing.join(', ')}`);
  });
}

/** Collects all ids up front: a replayed message may become a new dead letter while the command runs. */
async function selectDeadLetters(
  letters: DeadLetterQueue,
  { reason }: SelectionOptions,
): Promise<readonly DeadLetterId[]> {
  const selected: DeadLetterId[] = [];
  for await (const { shard, id, reason: own } of letters.all()) {
    if (reason === undefined || own === reason) selected.push({ shard, id });
  }
  return selected;
}

async function withDeadLetters(use: (letters: DeadLetterQueue) => Promise<void>): Promise<void> {
  await withRedis(await requireRedisUrl(), (redis) => use(new DeadLetterQueue(redis)));
}

function checkReason(reason: string | undefined): void {
  if (reason === undefined || DEAD_LETTER_REASONS.some((known) => known === reason)) return;
  throw new UsageFailure(`--reason is one of ${DEAD_LETTER_REASONS.join(', ')}`);
}

/** A dead letter has chunks only if a worker of an older release wrote it. */
function parsePack(json: string): AdmittedPack | undefined {
  const pack = parseAdmittedPack(json);
  return pack && expandChunks(pack);
}

function timeOf({ createdAtMs }: StoredDeadLetter): string {
  return new Date(createdAtMs).toISOString();
}

function describe(listed: readonly StoredDeadLetter[], total: number): object {
  const letters = listed.map((letter) => {
    const pack = parsePack(letter.pack);
    return {
      name: formatDeadLetterId(letter),
      buried_at: timeOf(letter),
      reason: letter.reason,
      error: letter.error,
      device: pack?.device ?? null,
      readings: pack?.metric.length ?? null,
    };
  });
  return { total, letters };
}

function formatLines(listed: readonly StoredDeadLetter[], total: number): readonly string[] {
  if (total === 0) return ['no dead letters'];
  const lines = listed.map((letter) => {
    const pack = parsePack(letter.pack);
    const what = pack === undefined ? '' : `  ${pack.device}, readings: ${pack.metric.length}`;
    const why = letter.error === '' ? '' : `  ${letter.error}`;
    return `${formatDeadLetterId(letter)}  ${timeOf(letter)}  ${letter.reason}${what}${why}`;
  });
  return total > listed.length ? [...lines, `and ${total - listed.length} more: see --limit`] : lines;
}
