import { existsSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { loadLocalRuntimeInfo, type LocalRuntimeInfo } from '../../../platform/config/run-file.ts';
import type { OrphanProcessGuard } from '../../../runtime/process/guard.ts';
import { killWithChildren } from '../../../testbed/stack/child.ts';
import {
  createLocalRun,
  createSignInLink,
  type LocalRun,
  type LocalRunOptions,
} from '../../../testbed/stack/local-run.ts';
import { Workload } from './workload.ts';

const KEY_FILES = ['key-ring', 'redis-password', 'mqtt-ingest-password', 'tokens/signing-key.json', 'tokens/jwks.json'];

/** `telltale start` on one data folder, with all that it must still have after a cut. */
export class Installation implements AsyncDisposable {
  readonly folder: string;
  workload = new Workload();
  /** Applies from the next start. */
  isSmall = false;
  readonly #keys = new Map<string, string>();
  readonly #guard: OrphanProcessGuard;
  #run: LocalRun | undefined;

  constructor(folder: string, guard: OrphanProcessGuard) {
    this.folder = folder;
    this.#guard = guard;
  }

  get isRunning(): boolean {
    return this.#run?.isRunning === true;
  }

  /** Stops the previous run cleanly, if it is still running. */
  async start(options?: Pick<LocalRunOptions, 'command'>): Promise<void> {
    await this.#run?.stop();
    const args = this.isSmall ? ['--no-sim', '--small'] : ['--no-sim'];
    this.#run = await createLocalRun(this.folder, { ...options, args, guard: this.#guard });
    const { ports } = await this.#run.start();
    await this.workload.connect(ports, await createSignInLink(this.folder));
  }

  async kill(): Promise<void> {
    if (this.#run?.isRunning === true) await killWithChildren(this.#run.running);
  }

  async erase(): Promise<void> {
    await this.kill();
    await rm(this.folder, { recursive: true, force: true, maxRetries: 3 });
    this.workload = new Workload();
    this.#keys.clear();
  }

  async loadAddresses(): Promise<LocalRuntimeInfo> {
    const info = await loadLocalRuntimeInfo(this.folder);
    if (info === undefined) throw new Error('telltale start wrote no run file');
    return info;
  }

  /** Records the content of the key files that are new. */
  rememberKeys(): void {
    const paths = KEY_FILES.map((name) => join(this.folder, name));
    for (const path of paths)
      if (existsSync(path) && !this.#keys.has(path)) this.#keys.set(path, readFileSync(path, 'utf8'));
  }

  findDamagedKeys(): string[] {
    const damaged = [...this.#keys].filter(([path, first]) => first === '' || readFileSync(path, 'utf8') !== first);
    return damaged.map(([path]) => path);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }
}
