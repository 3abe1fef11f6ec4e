import { isAlertEndNotification } from '../../../core/notifications/delivery.ts';
import type { Released } from './send-job-tracker.ts';

const MAX_MESSAGES_IN_JOB = 100;

/**
 * A job's messages are composed together, and an all-clear may wait seconds for its readings. The ends of alerts therefore
 * get jobs of their own.
 */
export function splitIntoJobs(messages: readonly Released[]): Released[][] {
  const ends = messages.filter(reportsOnlyEnds);
  const others = messages.filter((message) => !reportsOnlyEnds(message));
  return [...inBatches(others), ...inBatches(ends)];
}

function reportsOnlyEnds(message: Released): boolean {
  return message.every((entry) => 'send' in entry && isAlertEndNotification(entry.send));
}

function* inBatches(messages: readonly Released[]): Generator<Released[]> {
  for (let start = 0; start < messages.length; start += MAX_MESSAGES_IN_JOB)
    yield messages.slice(start, start + MAX_MESSAGES_IN_JOB);
}
