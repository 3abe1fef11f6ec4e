import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ManualClock } from '../../../support/manual-clock.ts';
import { seededBytes } from '../../../support/seeded.ts';

/** The delay at the end of the thermometers' loop. */
export const LOOP_MS = 10_000;
const REPLY_TIMEOUT_MS = 12_000;

export interface SketchSettings {
  readonly URL: string;
  readonly DEVICE: string;
  readonly TOKEN: string;
  readonly AUTHORITY?: string;
}

/** What happens once ingest has answered a request. A silent connection stays open. */
type ReplyFate = 'delivered' | 'lost' | 'silent' | 'reset';
const ANSWERS = { delivered: 'y', lost: 'n', silent: 's' };

/** Runs a sketch on esp32.cpp. Time stands still, for ingest too, except while the sketch waits or sleeps. */
export class HostBoard implements AsyncDisposable {
  settings: SketchSettings;
  canConnect: () => boolean = () => true;
  /** Wi-Fi that is lost stays so until the sketch reconnects, as after an error that the core does not retry. */
  wifi: 'connected' | 'lost' | 'out-of-range' = 'connected';
  /** When the sketch called WiFi.reconnect. */
  readonly reconnectsMs: number[] = [];
  fateOf: (path: string) => ReplyFate = () => 'delivered';
  /** Every value that the sketch has read, with the true time. */
  readonly measured: { readonly timeMs: number; readonly value: number }[] = [];
  readonly serial: string[] = [];
  stackBytes = 0;
  readonly #program: string;
  readonly #folder = mkdtempSync(join(tmpdir(), 'telltale-board-'));
  readonly #clock = new ManualClock('Date.now');
  #rtcMs = 0;
  #isSilent = false;
  #process: ReturnType<typeof startProgram> | undefined;

  constructor(program: string, settings: SketchSettings) {
    this.#program = program;
    this.settings = settings;
    mkdirSync(join(this.#folder, 'flash'));
  }

  /** @param rtcMs how much the board's timer advances, if it drifts */
  advance(ms: number, rtcMs = ms): void {
    this.#clock.advance(ms);
    this.#rtcMs += rtcMs;
  }

  /** Runs one loop or one wake-up for each value, and returns how long the sketch was busy in each. */
  async measure(...values: readonly number[]): Promise<number[]> {
    const busyMs: number[] = [];
    for (const value of values) {
      const startMs = Date.now();
      const restMs = await this.#runUntilRest(value);
      busyMs.push(Date.now() - startMs);
      this.advance(restMs);
    }
    return busyMs;
  }

  /** As after a crash or ESP.restart(): flash, RTC memory and the RTC timer remain. */
  async reset(): Promise<void> {
    this.#process?.child.kill('SIGKILL');
    await this.#process?.exited;
    this.#process = undefined;
  }

  async cutPower(): Promise<void> {
    await this.reset();
    writeFileSync(join(this.#folder, 'rtc'), seededBytes(8192));
    this.#rtcMs = 0;
  }

  async eraseFlash(): Promise<void> {
    await this.cutPower();
    rmSync(join(this.#folder, 'flash'), { recursive: true });
    mkdirSync(join(this.#folder, 'flash'));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.reset();
    this.#clock[Symbol.dispose]();
    rmSync(this.#folder, { recursive: true });
  }

  #answer(text: string): void {
    this.#process?.child.stdin.write(`${this.#rtcMs * 1000} ${text}\n`);
  }

  /** Returns the duration of the rest. */
  async #runUntilRest(value: number): Promise<number> {
    // A running sketch is blocked in the delay() at the end of loop(), so let it continue.
    this.#answer('');
    this.#process ??= startProgram(this.#program, this.#folder, this.settings);
    for (;;) {
      const next = await this.#process.lines.next();
      assert.ok(next.done !== true, `the sketch crashed after:\n${this.serial.join('\n')}`);
      const [, event, stackBytes, argument = ''] = /^@(\w+) (\d+) (.*)/.exec(next.value) ?? [];
      if (event === undefined) {
        this.serial.push(next.value);
        continue;
      }
      this.stackBytes = Math.max(this.stackBytes, Number(stackBytes));
      if (event === 'sleep') await this.reset();
      if (event === 'sleep' || (event === 'delay' && Number(argument) === LOOP_MS)) return Number(argument);
      const answer = this.#handle(event, argument, value);
      if (answer === undefined) return await this.reset().then(() => 1000);
      this.#answer(answer);
    }
  }

  /** Returns the answer, or undefined to reset the board. */
  #handle(event: string, argument: string, value: number): string | undefined {
    if (event === 'connect') return this.wifi === 'connected' && this.canConnect() ? 'y' : 'n';
    if (event === 'wifi') return this.wifi === 'connected' ? 'y' : 'n';
    if (event === 'reconnect') {
      this.reconnectsMs.push(Date.now());
      if (this.wifi === 'lost') this.wifi = 'connected';
      return 'y';
    }
    if (event === 'sensor') {
      this.measured.push({ timeMs: Date.now(), value });
      return String(value);
    }
    if (event === 'reply') {
      const path = /^(?:GET|POST) (\S+) HTTP\/1\.1$/.exec(argument)?.[1];
      const fate = this.fateOf(path ?? assert.fail(`the first write is not a whole request line: ${argument}`));
      this.#isSilent = fate === 'silent';
      return fate === 'reset' ? undefined : ANSWERS[fate];
    }
    if (event === 'delay') {
      // The library checks for a reply every millisecond, which would be slow to simulate.
      this.advance(this.#isSilent ? REPLY_TIMEOUT_MS : Number(argument));
      this.#isSilent = false;
    }
    return '';
  }
}

function startProgram(program: string, cwd: string, settings: SketchSettings) {
  const child = spawn(program, { cwd, env: { ...settings }, stdio: ['pipe', 'pipe', 'inherit'] });
  return {
    child,
    exited: once(child, 'exit'),
    lines: createInterface({ input: child.stdout })[Symbol.asyncIterator](),
  };
}
