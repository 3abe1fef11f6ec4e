/** The stage that decides, for every format, which values of a retained message are stored. Their age is unknown. */
import { drop, isPassed, type Candidate, type NormalizeContext, type ReadValue, type Verdict } from './verdict.ts';

const REASON = 'The message is retained, so its age is unknown. Only alarms and changed on/off values are taken.';

/** Many sensors send on and off as 1 and 0. */
export const isState = ({ value, unit }: ReadValue): boolean =>
  typeof value === 'boolean' || (unit === null && (value === 0 || value === 1));

export function judgeRetained(
  steps: readonly (Candidate | Verdict)[],
  context: NormalizeContext,
): readonly (Candidate | Verdict)[] {
  if (context.message.retained !== true) return steps;
  const leftOut = new Set(steps.filter((step) => isPassed(step) && !isNews(step, context)));
  if (leftOut.size > 0) drop(context, 'retained', REASON);
  return steps.map((step) => (leftOut.has(step) ? { code: 'retained' } : step));
}

function isNews(candidate: Candidate, context: NormalizeContext): boolean {
  if (!isState(candidate)) return false;
  const { named, value, time, timeSource } = candidate;
  const { message, device, table } = context;
  context.retainedStates.push(named.name);
  // The state of a waiting sensor is stored at its adoption.
  const isFirst = message.copy === 'new' || (message.copy === 'known' && !table.adopted.has(device.id));
  if (typeof value !== 'boolean') return isFirst;
  const stored = message.storedStateOf?.(device.id, named.name);
  if (stored !== undefined && timeSource === 'source' && time < stored.time) return false;
  if (value && named.given.isAlarm === true) return true;
  return stored === undefined ? isFirst : stored.value !== value;
}
