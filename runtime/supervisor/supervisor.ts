import type { PartExit } from '../../core/health/restarts.ts';
import { englishPartTexts } from '../../core/health/texts/parts.ts';
import { capitaliseClause } from '../../core/text/capitalise-clause.ts';
import { readFreeBytes } from '../../platform/files/free-space.ts';
import { CommandFailure } from '../process/failure.ts';
import { describeReleasedReserve, isDiskFull, releaseReserve } from '../process/full-disk.ts';
import { RestartReporter } from './restart-reporter.ts';
import { SupervisedPart, type PartFailure, type PartSpec } from './supervised-part.ts';

/** The parts reconnect to each other within this time after a restart. */
const RECONNECT_MS = 5000;

/** Starts the platform's processes, restarts one that exits, and decides when a failure ends the platform. */
export class Supervisor {
  /** Resolves when a failure ends the platform. */
  readonly failed: Promise<CommandFailure>;
  readonly #fail: (failure: CommandFailure) => void;
  readonly #folder: string;
  readonly #print: (line: string) => void;
  readonly #parts: SupervisedPart[] = [];
  /** The first failure of each part that is waiting for its restart. */
  readonly #down = new Map<PartSpec, { readonly exit: PartExit; readonly atMs: number }>();
  #reporter: RestartReporter | undefined;
  #restartedMs = -Infinity;
  #fatalExit: Omit<PartExit, 'isDiskFull'> | undefined;

  constructor(folder: string, print: (line: string) => void) {
    this.#folder = folder;
    this.#print = print;
    ({ promise: this.failed, resolve: this.#fail } = Promise.withResolvers<CommandFailure>());
  }

  /** The part whose failure has ended the platform or its start. */
  get fatalExit(): Omit<PartExit, 'isDiskFull'> | undefined {
    return this.#fatalExit;
  }

  /** When the earliest of the parts that others depend on, and that are still down, went down. In Unix milliseconds. */
  get downSinceMs(): number | undefined {
    return this.#down.entries().find(([{ isOptional }]) => isOptional !== true)?.[1].atMs;
  }

  /** Whether a part has come back so recently that the others may not have reconnected yet. */
  get hasJustRestarted(): boolean {
    return performance.now() - this.#restartedMs < RECONNECT_MS;
  }

  /** Whether a part on which others depend is down, or has only just come back. */
  get hasOutage(): boolean {
    return this.hadOutageWithin(RECONNECT_MS);
  }

  hadOutageWithin(ms: number): boolean {
    const isDown = this.downSinceMs !== undefined;
    return this.#fatalExit !== undefined || isDown || performance.now() - this.#restartedMs < ms;
  }

  async start(spec: PartSpec): Promise<SupervisedPart> {
    const first = await spec.start().catch((error: unknown) => {
      this.#fatalExit ??= { part: spec.name, logPath: spec.logPath };
      throw error;
    });
    const part = new SupervisedPart(first, spec, {
      onFailure: (failure, hasRestartsLeft) => this.#handleFailure(failure, hasRestartsLeft),
      onRestart: () => this.#handleRestart(spec),
    });
    this.#parts.push(part);
    void part.watch();
    return part;
  }

  /** Whether the services have run, so that people rely on them. */
  get hasRun(): boolean {
    return this.#reporter !== undefined;
  }

  /** Until this is called, any exit ends the start at once, because its usual cause is a wrong setting. */
  beginRestarts(redisUrl: string): void {
    this.#reporter ??= new RestartReporter(redisUrl);
  }

  /** Call before the first part is stopped, so that none is restarted during the shutdown. */
  endRestarts(): void {
    for (const part of this.#parts) part.release();
  }

  /** Writes the restarts that Redis could not take when they happened. */
  async reportRestarts(): Promise<void> {
    await this.#reporter?.flush();
  }

  async #handleFailure(
    { spec, exit, error, inARow, endsBackoff }: PartFailure,
    hasRestartsLeft: boolean,
  ): Promise<boolean> {
    const atMs = Date.now();
    const { name: part, logPath } = spec;
    const name = capitaliseClause(englishPartTexts.names[part]);
    if (!this.hasRun || !hasRestartsLeft) {
      this.#fatalExit ??= { part, exit, logPath };
      const heading = inARow === 1 ? '' : `${name} has failed ${inARow} times in a row, so Telltale stops.\n`;
      this.#fail(new CommandFailure(`${heading}${error.message}`, { cause: error }));
      return false;
    }
    this.#print(
      `${name} ${exit === undefined ? 'did not start' : `exited unexpectedly (${exit})`}, and is restarted. See ${logPath}.`,
    );
    const freeBytes = await readFreeBytes(this.#folder);
    if (!this.#down.has(spec))
      this.#down.set(spec, { exit: { part, exit, logPath, isDiskFull: isDiskFull(freeBytes) }, atMs });
    // An optional part is tried for ever, and may never come back, so people are told now.
    if (endsBackoff)
      this.#reporter?.add({ part, exit, logPath, isDiskFull: isDiskFull(freeBytes), isFailing: true }, atMs);
    void this.reportRestarts();
    const isReleased = await releaseReserve(this.#folder, freeBytes).catch(() => false);
    if (isReleased) this.#print(describeReleasedReserve(this.#folder));
    return true;
  }

  #handleRestart(spec: PartSpec): void {
    const down = this.#down.get(spec);
    if (down !== undefined) this.#reporter?.add(down.exit, down.atMs);
    this.#down.delete(spec);
    if (spec.isOptional !== true) this.#restartedMs = performance.now();
    void this.reportRestarts();
  }
}
