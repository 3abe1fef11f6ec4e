import { closeSync, fsyncSync, openSync } from 'node:fs';
import type { PGlite } from '@electric-sql/pglite';
import { NodeFS } from '@electric-sql/pglite/nodefs';

type ModuleOptions = Parameters<NodeFS['init']>[1];

/** The parts of Emscripten's NODEFS that are needed here; PGlite does not ship their types. */
interface NodeFileSystem {
  readonly stream_ops: { fsync?: (stream: OpenFile) => number };
  realPath(node: unknown): string;
}

interface OpenFile {
  readonly node: unknown;
  /** The real descriptor. A folder has none. */
  readonly nfd?: number;
}

/** EIO, as Emscripten numbers it. */
const IO_ERROR = 29;
const GRAVE_MESSAGE = /\b(FATAL|PANIC): .*/;

/** PGlite's files, with the `fsync` that its own file system lacks, and with PostgreSQL's last words. */
export class SyncingFiles extends NodeFS {
  syncs = 0;
  /** Why PostgreSQL last gave up. PGlite discards its log. */
  graveMessage: string | undefined;
  /** Called if PostgreSQL panics. PGlite would go on serving from a state that may not be on disk. */
  onPanic: ((reason: string) => void) | undefined;

  override async init(database: PGlite, options: ModuleOptions): Promise<{ emscriptenOpts: ModuleOptions }> {
    const { emscriptenOpts } = await super.init(database, options);
    emscriptenOpts.preRun?.push(({ FS }) => {
      const files = (FS as { filesystems: { NODEFS: NodeFileSystem } }).filesystems.NODEFS;
      files.stream_ops.fsync = (stream) => this.#sync(files, stream);
    });
    const printErr = (line: string): void => {
      this.graveMessage = GRAVE_MESSAGE.exec(line)?.[0].replaceAll(/ +/g, ' ') ?? this.graveMessage;
    };
    const onAbort = (): void => this.onPanic?.(this.graveMessage ?? 'it gave no reason');
    return { emscriptenOpts: { ...emscriptenOpts, printErr, onAbort } };
  }

  #sync(files: NodeFileSystem, { node, nfd }: OpenFile): number {
    let descriptor = nfd;
    try {
      descriptor ??= openSync(files.realPath(node), 'r');
      fsyncSync(descriptor);
      this.syncs += 1;
      return 0;
    } catch {
      return IO_ERROR;
    } finally {
      if (descriptor !== undefined && descriptor !== nfd) closeSync(descriptor);
    }
  }
}
