import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ExitStatus } from '../../../runtime/process/exit-status.ts';
import { startOrphanProcessGuard } from '../../../runtime/process/guard.ts';
import { runProcess, startProcess, type RunningProcess } from '../../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import { loadComposeModel, type ComposeModel, type Mount } from './compose-model.ts';
import { describeExec, describeRun, type Container } from './container.ts';
import { findImage } from './images.ts';
import { DEADLINE_MS, Networks } from './networks.ts';

export interface RunningContainer extends Container {
  readonly process: RunningProcess;
  /** This machine's id of the container's first process. */
  readonly pid: number;
}

const outputOf = (process: RunningProcess): string => process.lastLines(Infinity).join('\n');

/**
 * Runs docker-compose.yml without an engine, in Linux namespaces: commands, users, capabilities, read-only roots, volumes,
 * networks and health checks. It applies no resource limits, and restarts no service.
 */
export class ComposeProject implements AsyncDisposable {
  readonly networks: Networks;
  /** In start order. */
  readonly running = new Map<string, RunningContainer>();
  readonly #guard = startOrphanProcessGuard();
  readonly #folder: string;
  readonly #started = new Map<string, Promise<void>>();
  #model: ComposeModel;

  constructor(model: ComposeModel, folder: string) {
    this.#model = model;
    this.#folder = folder;
    this.networks = new Networks(model, this.#guard);
  }

  get model(): ComposeModel {
    return this.#model;
  }

  /** Like `docker compose up --wait` with these variables: starts what has no profile, and recreates what has changed. */
  async up(variables: Readonly<Record<string, string>> = {}): Promise<void> {
    this.#model = await loadComposeModel(variables);
    this.#started.clear();
    const services = Object.entries(this.#model.services).filter(
      ([, { profiles, deploy, image }]) => profiles.length === 0 && deploy.replicas > 0 && findImage(image),
    );
    const results = await Promise.allSettled(services.map(([name]) => this.start(name)));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  /** Starts the dependencies first, and waits until the service is healthy or has completed. */
  start(name: string): Promise<void> {
    const started = this.#started.get(name) ?? this.#start(name);
    this.#started.set(name, started);
    return started;
  }

  /** Like `docker compose run`. Returns the output, and rejects if the command fails. */
  async run(name: string, command: readonly string[], mounts: readonly Mount[] = []): Promise<string> {
    const container = await this.#create(name);
    const service = { ...container.service, volumes: [...container.service.volumes, ...mounts] };
    return outputOf(await runProcess(describeRun({ ...container, service }, command), this.#guard));
  }

  /** Like `docker compose exec`. */
  async exec(name: string, command: readonly string[]): Promise<string> {
    const container = this.container(name);
    return outputOf(await runProcess(describeExec(container, container.pid, command), this.#guard));
  }

  async stop(name: string): Promise<ExitStatus> {
    const { process: running, pid, service } = this.container(name);
    this.running.delete(name);
    this.#started.delete(name);
    // The postgres image sets this stop signal.
    if (!running.hasExited) process.kill(pid, service.image.includes('postgres') ? 'SIGINT' : 'SIGTERM');
    const timer = setTimeout(() => running.kill('SIGKILL'), DEADLINE_MS);
    return await running.exited.finally(() => clearTimeout(timer));
  }

  /** Like `docker compose down -v`, except for one volume that stands in for a folder of the host. */
  async destroy(keptVolume?: string): Promise<void> {
    for (const name of [...this.running.keys()].reverse()) await this.stop(name);
    this.#started.clear();
    const volumes = join(this.#folder, 'volumes');
    for (const name of await readdir(volumes))
      if (name !== keptVolume) await rm(join(volumes, name), { recursive: true });
  }

  container(name: string): RunningContainer {
    return this.running.get(name) ?? assert.fail(`${name} is not running`);
  }

  /** Returns a loopback port of this machine that stands in for a published port. */
  async published(port: number): Promise<number> {
    for (const { name, service } of this.running.values()) {
      const target = service.ports.find(({ published }) => published === port)?.target;
      if (target !== undefined) return await this.networks.forward(name, target);
    }
    assert.fail(`no running service publishes port ${port}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of [...this.running.keys()].reverse()) await this.stop(name);
    await this.networks[Symbol.asyncDispose]();
    await this.#guard[Symbol.asyncDispose]();
    await rm(this.#folder, { recursive: true });
  }

  async #create(name: string): Promise<Container> {
    const service = this.#model.services[name] ?? assert.fail(`there is no service ${name}`);
    const image = findImage(service.image) ?? assert.fail(`nothing stands in for ${service.image}`);
    const network = await this.networks.namespaceOf(name);
    return { name, service, image, network, folder: this.#folder, hosts: this.networks.hostsOf(name) };
  }

  async #start(name: string): Promise<void> {
    const container = await this.#create(name);
    const { depends_on: dependencies, command, healthcheck, restart } = container.service;
    await Promise.all(Object.keys(dependencies).map((dependency) => this.start(dependency)));
    if (healthcheck === undefined) {
      const run = () => this.run(name, command ?? []);
      await (restart === 'on-failure' ? run().catch(run) : run());
      return;
    }
    if (isDeepStrictEqual(this.running.get(name)?.service, container.service)) return;
    if (this.running.has(name)) await this.stop(name);
    let pid = NaN;
    const onDataLine = (line: string) => void (pid = Number(line));
    const running = await startProcess({ ...describeRun(container, command ?? []), onDataLine }, this.#guard);
    await waitUntilReady(running, () => Promise.resolve(pid > 0), DEADLINE_MS);
    this.running.set(name, { ...container, process: running, pid });
    await waitUntilReady(running, () => this.#isHealthy(name, healthcheck.test.slice(1)), DEADLINE_MS);
  }

  async #isHealthy(name: string, check: readonly string[]): Promise<boolean> {
    await this.exec(name, check);
    return true;
  }
}

export async function openComposeProject(): Promise<ComposeProject> {
  const model = await loadComposeModel();
  const folder = await mkdtemp(join(tmpdir(), 'telltale-compose-'));
  await mkdir(join(folder, 'root'));
  return new ComposeProject(model, folder);
}
