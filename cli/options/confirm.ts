import { createInterface } from 'node:readline/promises';
import { CommandFailure, UsageFailure } from '../../platform/lifecycle/command-failure.ts';

/**
 * Prompts on the terminal and resolves only if the user types "yes". Throws if stdin is not a TTY.
 * @param question the prompt, including its question mark
 * @param declinedMessage error message for any other answer, such as "nothing was deleted"
 */
export async function confirmOrThrow(question: string, declinedMessage: string): Promise<void> {
  if (!process.stdin.isTTY) throw new UsageFailure(`${question} Add --yes to confirm without a terminal`);
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  // Treat end of input as "no".
  const ended = new Promise<string>((resolve) => lines.once('close', () => resolve('')));
  try {
    const answer = await Promise.race([lines.question(`${question} Type "yes": `), ended]);
    if (answer.trim() !== 'yes') throw new CommandFailure(declinedMessage);
  } finally {
    lines.close();
  }
}
