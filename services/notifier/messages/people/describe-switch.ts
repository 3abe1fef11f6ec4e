/** An on/off value. */
import type { Excursion } from '../../../../contracts/api/alerts.ts';
import {
  BOOLEAN_WORDS,
  booleanSubjectOf,
  isOpening,
  isSwitched,
  SWITCHED_WORDS,
  wordForBoolean,
} from '../../../../core/text/boolean-words.ts';
import { STATE_WORDS, wordState } from '../../../../core/text/state-words.ts';
import { describePeriod, nameMetric, type Description, type Scene } from './scene.ts';

/** `door open`, `water leak`, `no smoke`, `pump on`, `not running`, `motion`. */
export function wordSwitch(metric: string, isOn: boolean, scene: Scene): string {
  const { measurement, context, texts } = scene;
  const name = nameMetric(metric, scene);
  const subject = booleanSubjectOf(metric);
  // A label may name the place, such as "Under the sink", and not what is detected.
  const isLabelled = measurement.metrics.labels?.has(metric) === true;
  const worded = wordState(isOn, metric, STATE_WORDS[context.language]);
  if (worded !== undefined) {
    const { state, thing } = worded;
    if (isLabelled) return `${state} (${name})`;
    return thing === '' ? state : `${nameMetric(thing, scene)} ${state}`;
  }
  if (subject === undefined) {
    const saysItAll = isOn && !isLabelled && !isSwitched(metric);
    return saysItAll ? name : `${name} ${SWITCHED_WORDS[context.language][isOn ? 'on' : 'off']}`;
  }
  const word = wordForBoolean(isOn, metric, BOOLEAN_WORDS[context.language]);
  if (isOpening(metric)) return metric === 'open' && !isLabelled ? word : `${name} ${word}`;
  if (isLabelled) return `${word} (${name})`;
  if (metric === subject) return word;
  return isOn ? name : texts.without(name);
}

export function describeSwitch({ metric, value }: Excursion, scene: Scene): Description {
  const { facts, context, texts, began } = scene;
  const name = metric ?? '';
  const state = wordSwitch(name, value === 1, scene);
  const needsAdvice = value === 1 && booleanSubjectOf(name) === 'leak' && facts.instruction === undefined;
  const advice = needsAdvice ? texts.leakAdvice : undefined;
  if (facts.end === undefined) return { statement: texts.since(state, began), sentences: [advice] };
  // "Running again" is a recovery, but "not running again" would read as a new fault.
  const isStateRestored = value !== 1 && wordState(true, name, STATE_WORDS[context.language]) !== undefined;
  const hasOpposite = isOpening(name) || isSwitched(name) || isStateRestored;
  return {
    statement: hasOpposite ? texts.again(wordSwitch(name, value !== 1, scene)) : texts.backToNormal,
    sentences: [describePeriod(state, scene)],
  };
}
