/** The rules for every source's values, as stages. Each passes a value on, or ends its way with a verdict. */
import { dateValue } from './date-value.ts';
import { judgeRetained } from './judge-retained.ts';
import { keepValue, type Batch } from './keep-value.ts';
import { fingerprint } from './names.ts';
import { readValue } from './read-value.ts';
import { drop, isPassed, type Candidate, type NamedValue, type NormalizeContext, type Verdict } from './verdict.ts';

const REPEAT_WINDOW_S = 2;

type Step = Candidate | Verdict;

/** Returns a verdict for each value, in their order. */
export function normalizeValues(values: readonly NamedValue[], context: NormalizeContext): Verdict[] {
  const dated = values.map((named) => readAndDate(named, context));
  const current = judgeRetained(dated, context);
  const fresh = screenRepeat(current, context);
  return keepValues(fresh, context);
}

function readAndDate(named: NamedValue, context: NormalizeContext): Step {
  const read = readValue(named, context);
  return isPassed(read) ? dateValue(named, read, context) : read;
}

/** Radio sensors send each message several times. */
function screenRepeat(steps: readonly Step[], context: NormalizeContext): readonly Step[] {
  const { device } = context;
  const candidates = steps.filter(isPassed);
  const [first] = candidates;
  if (first === undefined) return steps;
  const signature = signatureOf(candidates);
  // The window starts at the last accepted message, or a sensor that sends one value every second would go silent.
  const sincePreviousS = first.time - (device.previous?.time ?? -Infinity);
  const isNearPrevious = Math.abs(sincePreviousS) <= REPEAT_WINDOW_S;
  if (isNearPrevious && device.previous?.values === signature) {
    drop(context, 'repeat', 'The message repeats the previous one.');
    return steps.map((step) => (isPassed(step) ? { code: 'repeat' } : step));
  }
  // A message that was overtaken must not make the next change look like a repeat.
  if (!isNearPrevious || sincePreviousS >= 0) device.previous = { values: signature, time: first.time };
  return steps;
}

function signatureOf(candidates: readonly Candidate[]): string {
  const lines = candidates.map(
    ({ named: { given }, value, unit }) => `${given.key} ${given.label?.text}=${value}${unit}`,
  );
  return fingerprint(lines.sort().join('\n'));
}

function keepValues(steps: readonly Step[], context: NormalizeContext): Verdict[] {
  const isDatedBySource = steps.find(isPassed)?.timeSource === 'source';
  const batch: Batch = { payload: isDatedBySource ? fingerprint(context.message.payload) : '', values: new Map() };
  return steps.map((step) => (isPassed(step) ? keepValue(step, batch, context) : step));
}
