/** The stage that decides, for every format, which values of a retained message are stored. Their age is unknown. */
import { drop, isPassed, type Candidate, type NormalizeContext, type Verdict } from './verdict.ts';

const REASON = 'The message is retained, so its age is unknown. Only alarms and changed on/off values are taken.';

export function judgeRetained(
  steps: readonly (Candidate | Verdict)[],
  context: NormalizeContext,
): readonly (Candidate | Verdict)[] {
  if (context.message.retained !== true) return steps;
  const leftOut = new Set(steps.filter((step) => isPassed(step) && !isNews(step, context)));
  if (leftOut.size > 0) drop(context, 'retained', REASON);
  return steps.map((step) => (leftOut.has(step) ? { code: 'retained' } : step));
}

function isNews({ named, value, time, timeSource }: Candidate, context: NormalizeContext): boolean {
  if (typeof value !== 'boolean') return false;
  const { message, device } = context;
  context.retainedStates.push(named.name);
  const stored = message.storedStateOf?.(device.id, named.name);
  if (stored !== undefined && timeSource === 'source' && time < stored.time) return false;
  if (value && named.given.isAlarm === true) return true;
  return stored === undefined ? message.isNewCopy === true : stored.value !== value;
}
