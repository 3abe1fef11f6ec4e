import { spawn, type ChildProcessByStdio } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { describeExit, waitForExit, type ExitStatus } from '../../../runtime/process/exit-status.ts';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import type { BenchContext } from '../bench.ts';
import { ByteReader } from './byte-reader.ts';

/** In the order of firmware/bridge.h. */
const CALLS = [
  ...(['nextCommand', 'deviceId', 'token', 'monotonic', 'unix', 'random', 'load', 'save'] as const),
  ...(['connect', 'write', 'read', 'disconnect', 'log', 'transfer', 'delay'] as const),
] as const;
/** In the order of firmware/main.c. */
const COMMANDS = ['boot', 'shutDown', 'addReading', 'sample', 'poll', 'rotateKey', 'calibrate'] as const;

/** `-icount` makes the instruction counter exact. The CPU traps on the extensions that an ESP32-C3 lacks. */
const QEMU_OPTIONS = [
  ...['-M', 'virt', '-cpu', 'rv32,a=false,f=false,d=false', '-bios', 'none', '-icount', 'shift=0,sleep=off'],
  ...['-nic', 'none', '-display', 'none', '-serial', 'none', '-monitor', 'none', '-semihosting-config', 'enable=on'],
];
/** Ends firmware that hangs. */
const TIMEOUT_MS = 240_000;

export type FirmwareCommand = (typeof COMMANDS)[number];

export interface CallReply {
  readonly result?: number;
  readonly output?: Buffer;
}

/** The host's side of the firmware's callbacks. */
export type HostCalls = Record<
  Exclude<(typeof CALLS)[number], 'nextCommand'>,
  (input: Buffer, capacity: number) => CallReply | undefined | Promise<CallReply | undefined>
>;

function parseReport(bytes: Buffer) {
  const field = (index: number) => bytes.readUInt32LE(index * 4);
  return {
    result: bytes.readInt32LE(0),
    instructions: field(1),
    stackBytes: field(2),
    heapBytes: field(3),
    queued: field(4),
    lost: field(5),
    sensorFaults: field(6),
  };
}

/** The cost of one command, and the library's counters after it. */
export type CommandReport = ReturnType<typeof parseReport>;

/** Firmware under QEMU, whose semihosting console is a pipe to this process. */
export class Emulator implements AsyncDisposable {
  readonly #qemu: ChildProcessByStdio<Writable, Readable, null>;
  readonly #exited: Promise<ExitStatus>;
  readonly #reader: ByteReader;
  readonly #host: HostCalls;
  #started = false;

  constructor(image: string, host: HostCalls, { guard, stop }: BenchContext) {
    this.#qemu = spawn('qemu-system-riscv32', [...QEMU_OPTIONS, '-kernel', image], {
      stdio: ['pipe', 'pipe', 'inherit'],
      signal: stop,
      timeout: TIMEOUT_MS,
      killSignal: 'SIGKILL',
    });
    const { pid } = this.#qemu;
    if (pid !== undefined) guard.watch(pid);
    this.#exited = waitForExit(this.#qemu)
      .catch(() => ({ code: null, signal: null }))
      .finally(() => pid !== undefined && guard.forget(pid));
    // A broken pipe is reported by the next read.
    this.#qemu.stdin.on('error', () => undefined);
    this.#reader = new ByteReader(this.#qemu.stdout);
    this.#host = host;
  }

  async run(command: FirmwareCommand): Promise<CommandReport> {
    if (!this.#started) await this.#serveCalls();
    this.#started = true;
    this.#reply({ result: COMMANDS.indexOf(command) });
    return parseReport(await this.#serveCalls());
  }

  /** Serves callbacks until the firmware asks for its next command, and returns its report on the last one. */
  async #serveCalls(): Promise<Buffer> {
    for (;;) {
      const header = await this.#reader.read(12);
      const call = header.length === 12 ? CALLS[header.readUInt32LE(0)] : undefined;
      if (call === undefined) {
        const output = Buffer.concat([header, await this.#reader.read(4096)]).toString();
        throw new CommandFailure(`The firmware stopped (${describeExit(await this.#exited)}). ${output}`);
      }
      const input = await this.#reader.read(header.readUInt32LE(8));
      if (call === 'nextCommand') return input;
      this.#reply((await this.#host[call](input, header.readUInt32LE(4))) ?? {});
    }
  }

  #reply({ result = 0, output = Buffer.alloc(0) }: CallReply): void {
    const header = Buffer.alloc(8);
    header.writeInt32LE(result, 0);
    header.writeInt32LE(output.length, 4);
    this.#qemu.stdin.write(Buffer.concat([header, output]));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#qemu.kill('SIGKILL');
    this.#qemu.stdout.destroy();
    await this.#exited;
  }
}
