import assert from 'node:assert/strict';
import { waitForSignInLink } from '../../testbed/stack/local-run.ts';
import { assertNoStack } from './assert-nothing-unusual.ts';
import { startProgram, type ServiceSettings } from './process.ts';

const STOP_DEADLINE_MS = 120_000;

/** Runs `npm start` until it has printed its sign-in link. */
export async function npmStart(args: readonly string[], settings: ServiceSettings) {
  const program = await startProgram('scripts/start.js', args, settings);
  const { running } = program;
  const output = () => running.lastLines(Infinity).join('\n');
  const stop = async () => {
    assert.equal((await running.stop(STOP_DEADLINE_MS, 'SIGINT')).code, 0, output());
    assertNoStack('start', running.lastLines(Infinity));
  };
  return { ...program, output, link: await waitForSignInLink(running), stop };
}
