import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startOrphanProcessGuard } from '../../runtime/process/guard.ts';
import { runProcess, startProcess, type RunningProcess } from '../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../runtime/process/wait-until-ready.ts';
import type { ComposeFile } from './compose-file.ts';
import { allocatePorts, ComposeHost } from './compose-host.ts';
import type { DockerImage } from './docker-image.ts';
import { createEmptyDatabase, type TestDatabase } from './postgres.ts';

const DEADLINE_MS = 120_000;

/** Runs the services of docker-compose.yml as processes. An empty test database stands in for the `postgres` container. */
export class ComposeProject {
  readonly host: ComposeHost;
  readonly database: TestDatabase;
  /** Long-running services, in start order. */
  readonly running = new Map<string, RunningProcess>();
  readonly #started = new Set<string>();
  readonly #folder: string;
  readonly #guard = startOrphanProcessGuard();

  constructor(host: ComposeHost, database: TestDatabase, folder: string) {
    this.host = host;
    this.database = database;
    this.#folder = folder;
  }

  /** Like `docker compose up --wait`: dependencies first, then until the service is healthy or has completed. */
  async up(name: string): Promise<void> {
    if (this.#started.has(name)) return;
    this.#started.add(name);
    const { depends_on: dependencies, command = [], healthcheck } = this.host.service(name);
    for (const dependency of Object.keys(dependencies)) await this.up(dependency);
    if (name === 'postgres') return this.host.translateSecrets(this.database.url);
    this.host.createMounts(name);
    if (healthcheck === undefined) {
      await this.run(name, command);
      return;
    }
    const running = await startProcess(this.host.specOf(name, command), this.#guard);
    this.running.set(name, running);
    await waitUntilReady(running, () => this.#isHealthy(running, healthcheck.test.slice(1)), DEADLINE_MS);
  }

  /** Like `docker compose run`. Returns the output, and rejects if the command fails. */
  async run(name: string, command: readonly string[]): Promise<string> {
    return (await runProcess(this.host.specOf(name, command), this.#guard)).lastLines(Infinity).join('\n');
  }

  async #isHealthy(running: RunningProcess, check: readonly string[]): Promise<boolean> {
    // `nc` comes with Mosquitto's image.
    if (check[0] === 'nc') return running.lastLines().some((line) => line.endsWith(' running'));
    // Polling with the check itself would start Node for every attempt.
    const port = /:(\d+)\/readyz/.exec(check.join(' '))?.[1];
    if (port !== undefined && !(await fetch(`http://127.0.0.1:${this.host.port(port)}/readyz`)).ok) return false;
    await this.run(running.name, check);
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const running of [...this.running.values()].reverse()) await running.stop(DEADLINE_MS);
    await this.#guard[Symbol.asyncDispose]();
    await this.database[Symbol.asyncDispose]();
    await rm(this.#folder, { recursive: true });
  }
}

export async function openComposeProject(compose: ComposeFile, image: DockerImage): Promise<ComposeProject> {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-compose-'));
  await chmod(folder, 0o755);
  const host = new ComposeHost(compose, image, folder, await allocatePorts());
  return new ComposeProject(host, await createEmptyDatabase(), folder);
}
