import { execFileSync } from 'node:child_process';
import { readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { OrphanProcessGuard } from '../../../runtime/process/guard.ts';
import { startProcess, type RunningProcess } from '../../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import type { UserIds } from '../../../scripts/postgres/unprivileged-user.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { signalAll } from '../../../testbed/stack/child.ts';

/** Each machine is on a subnet of its own, as in separate buildings. */
export const addressOf = (number: number): string => `10.63.${number}.1`;
export const gatewayOf = (number: number): string => `10.63.${number}.254`;
/** Where the devices and the siren are. */
export const TOWN_ADDRESS = addressOf(0);
/** No interface has this address, so frames to it vanish without an error. */
const UNUSED_MAC = '02:00:00:00:00:ff';
export const PATH = `${process.env.PATH}:/usr/sbin:/sbin`;

export interface Program {
  readonly name: string;
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly user?: UserIds | undefined;
}

const shell = (script: string): void => void execFileSync('sh', ['-ec', script], { env: { PATH } });

/** Makes this process's network namespace, which must be its own, the router between the machines. */
export function createRouter(): void {
  shell(`ip link set lo up; ip address add ${TOWN_ADDRESS} dev lo; echo 1 > /proc/sys/net/ipv4/ip_forward`);
}

/** A network namespace and the programs in it, which fail together. */
export class Machine implements AsyncDisposable {
  readonly number: number;
  readonly address: string;
  readonly folder: string;
  readonly #guard: OrphanProcessGuard;
  readonly #holder: RunningProcess;
  readonly #programs: Program[] = [];
  readonly #running = new Map<Program, RunningProcess>();

  private constructor(number: number, folder: string, guard: OrphanProcessGuard, holder: RunningProcess) {
    this.number = number;
    this.address = addressOf(number);
    this.folder = folder;
    this.#guard = guard;
    this.#holder = holder;
  }

  static async open(number: number, folder: string, guard: OrphanProcessGuard): Promise<Machine> {
    const script = `ip link set lo up; ip link add eth0 up type veth peer name port${number} netns ${process.pid}
      ip address add ${addressOf(number)}/24 dev eth0; ip route add default via ${gatewayOf(number)}
      echo ready; exec sleep infinity`;
    const spec = { name: 'machine', command: 'unshare', args: ['--net', 'sh', '-ec', script], env: { PATH } };
    const holder = await startProcess(spec, guard);
    await waitUntilReady(holder, () => Promise.resolve(holder.result === 'ready'), 10_000);
    shell(`ip address add ${gatewayOf(number)}/24 dev port${number}; ip link set port${number} up`);
    return new Machine(number, folder, guard, holder);
  }

  /** Restarts the services that refused to start, as systemd does. Throws if any other program has exited. */
  async supervise(): Promise<void> {
    for (const [program, running] of this.#running) {
      if (!running.hasExited) continue;
      if (!running.lastLines().some((line) => line.includes('refused to start'))) throw running.failure('exited');
      await this.#start([program]);
    }
  }

  /** Starts the programs now, and at every `powerOn`. */
  async install(programs: readonly Program[]): Promise<void> {
    this.#programs.push(...programs);
    await this.#start(programs);
  }

  /** Takes the link down first, because a machine without power closes no connection. */
  async powerOff(): Promise<void> {
    this.#setLinked(false);
    this.#running.clear();
    await waitUntil(() => this.signal('SIGKILL') === 0, { withinMs: 10_000, everyMs: 50 });
  }

  async powerOn(): Promise<void> {
    this.#setLinked(true);
    await this.#start(this.#programs);
  }

  /** Signals every process, including PostgreSQL's, which Patroni detaches. Returns their number. */
  signal(signal: NodeJS.Signals): number {
    const own = namespaceOf(this.#holder.pid);
    const pids = readdirSync('/proc')
      .map(Number)
      .filter((pid) => pid > 0 && pid !== this.#holder.pid && own !== undefined && namespaceOf(pid) === own);
    signalAll(pids, signal);
    return pids.length;
  }

  /** Drops, or stops dropping, what this machine sends to the others. */
  setReachable(others: readonly Machine[], isReachable: boolean): void {
    const change = isReachable ? 'delete' : 'add';
    shell(others.map(({ address }) => `ip rule ${change} from ${this.address} to ${address} blackhole`).join(';'));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.powerOff();
    await this.#holder.stop(1000);
  }

  get #namespace(): string {
    return `--net=/proc/${this.#holder.pid}/ns/net`;
  }

  #setLinked(isLinked: boolean): void {
    const change = (address: string, device: string): string =>
      `ip neighbour ${isLinked ? 'delete' : 'replace'} ${address} dev ${device} lladdr ${UNUSED_MAC}`;
    shell(`${change(this.address, `port${this.number}`)}
      nsenter ${this.#namespace} ${change(gatewayOf(this.number), 'eth0')}`);
  }

  async #start(programs: readonly Program[]): Promise<void> {
    for (const program of programs) {
      const { name, command, env, user } = program;
      const login = user === undefined ? [] : [`--setuid=${user.uid}`, `--setgid=${user.gid}`];
      const spec = {
        name: `${name} on machine ${this.number}`,
        cwd: this.folder,
        logPath: join(this.folder, `${name}.log`),
        command: 'nsenter',
        args: [this.#namespace, ...login, ...command],
        env: { PATH, ...env },
      };
      this.#running.set(program, await startProcess(spec, this.#guard));
    }
  }
}

function namespaceOf(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`);
  } catch {
    return undefined;
  }
}
