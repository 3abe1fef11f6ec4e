import assert from 'node:assert/strict';
import { assertNoStack } from './assert-nothing-unusual.ts';
import { eventually } from './eventually.ts';
import { startProgram, type ServiceSettings } from './process.ts';

const DEADLINE_MS = 120_000;

/** Runs `npm start` until it has printed its sign-in link. */
export async function npmStart(args: readonly string[], settings: ServiceSettings) {
  const program = await startProgram('scripts/start.js', args, settings);
  const { running } = program;
  const output = () => running.lastLines(Infinity).join('\n');
  const findLink = () => /^Console {2}(\S+)$/m.exec(output())?.[1];
  await eventually(() => assert.ok(running.hasExited || findLink() !== undefined, output()), DEADLINE_MS);
  const link = findLink();
  assert.ok(link !== undefined, output());
  const stop = async () => {
    assert.equal((await running.stop(DEADLINE_MS, 'SIGINT')).code, 0, output());
    assertNoStack('start', running.lastLines(Infinity));
  };
  return { running, output, link, stop, [Symbol.asyncDispose]: () => program[Symbol.asyncDispose]() };
}
