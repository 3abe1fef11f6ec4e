/** The stage that turns what a source sent into a number in its primary unit, into on or off, or into a text. */
import {
  KEEP_AS_TEXT,
  namesStateTexts,
  parseStateTexts,
  STATE_TEXTS_SYNTAX,
  stateOfText,
} from '../../../core/telemetry/state-texts.ts';
import { parseScalar, parseStateWord } from './scalar.ts';
import { quote, textOf, truncate } from './source.ts';
import { UnreadValue } from './unread-value.ts';
import { drop, type NamedValue, type NormalizeContext, type ReadValue, type Verdict } from './verdict.ts';

const MAX_TEXT_LENGTH = 128;

export function readValue(named: NamedValue, context: NormalizeContext): ReadValue | Verdict {
  const { given, name, unit, requiredUnit } = named;
  if (given.value instanceof UnreadValue) return dropUnread(given.value, name, context);
  if (unit.spelling === KEEP_AS_TEXT && isText(given.value)) return readText(given.value, named, context);
  const scalar = interpret(named);
  if (scalar === 'ignored') return repeatState(name, context);
  if (typeof scalar === 'number' && unit.fault !== undefined) return drop(context, 'unit', unit.fault, name);
  const conversion = typeof scalar === 'number' ? unit.conversion : undefined;
  const value = typeof scalar === 'number' && conversion ? parseScalar(conversion.convert(scalar)) : scalar;
  if (value === 'no_value') return drop(context, 'no_value', `${name} has no value.`, name);
  if (value === 'text') return drop(context, 'text', `${name} ${explainText(named)}.`, name);
  if (requiredUnit !== undefined && conversion?.unit !== requiredUnit) {
    const reason = `${name} is stored in ${requiredUnit}, but ${explainOtherUnit(value, conversion?.unit)}.`;
    return drop(context, 'unit', reason, name);
  }
  return { value, unit: conversion?.unit ?? null };
}

/** A routine text shows that the sensor is alive, and it may send nothing else for months. */
function repeatState(metric: string, { message, device }: NormalizeContext): ReadValue | Verdict {
  const stored = message.retained === true ? undefined : message.storedStateOf?.(device.id, metric);
  return stored === undefined || stored.isDeleted
    ? { metric, code: 'ignored_text' }
    : { value: stored.value, unit: null };
}

/** Ingest takes a number in a text for a mistake, so that stays a number. */
const isText = (value: unknown): value is string =>
  typeof value === 'string' && value.trim() !== '' && !isExactNumber(value);
const isExactNumber = (text: string): boolean => Number.isFinite(Number(text)) && String(Number(text)) === text;

function readText(text: string, { name, requiredUnit }: NamedValue, context: NormalizeContext): ReadValue | Verdict {
  if (text.length > MAX_TEXT_LENGTH)
    return drop(context, 'text', `${name} is longer than ${MAX_TEXT_LENGTH} characters. Send a shorter text.`, name);
  if (requiredUnit !== undefined)
    return drop(context, 'unit', `${name} is stored in ${requiredUnit}. Map this text to another metric.`, name);
  return { value: truncate(text.trim(), MAX_TEXT_LENGTH), unit: null };
}

/** The decoder of a batch has summarized its bad lines, and one that finds a conflict has explained it. */
function dropUnread({ code, reason }: UnreadValue, metric: string, context: NormalizeContext): Verdict {
  const isReported = code === 'malformed' || code === 'conflict' || context.dropped.at(-1)?.message === reason;
  return isReported ? { metric, code, reason } : drop(context, code, reason, metric);
}

function interpret({
  given,
  unit: { spelling: unit, conversion },
}: NamedValue): ReturnType<typeof parseScalar> | 'ignored' {
  const { value, isNumberOnly, mappedUnit } = given;
  const scalar = parseScalar(value);
  if (isNumberOnly === true && typeof scalar === 'boolean') return 'text';
  if (namesStateTexts(unit)) return stateOfText(unit, textOf(value)) ?? (scalar === 'no_value' ? scalar : 'text');
  // A word from a sensor that has a unit is a status, and must not count as 0 or 1.
  const mayBeState = conversion === undefined || (mappedUnit === null && isNumberOnly !== true);
  return scalar === 'text' && mayBeState ? (parseStateWord(value) ?? scalar) : scalar;
}

function explainOtherUnit(value: number | boolean, unit: string | undefined): string {
  if (typeof value === 'boolean') return 'this value is on or off. Send a number, or map the field to another metric';
  const fault = unit === undefined ? 'has no unit' : `is in ${unit}`;
  return `this value ${fault}. Map the field with its unit, or correct the stored unit`;
}

function explainText({ given: { value }, unit: { spelling: unit, conversion } }: NamedValue): string {
  if (typeof value === 'object') return 'is a list or an object, which is neither a number nor on or off';
  const what = `is ${quote(textOf(value))}`;
  if (parseStateTexts(unit) !== undefined)
    return `${what}, which its mapping names neither as on nor as off. If it is routine, add it to "ignore="`;
  if (namesStateTexts(unit)) return `${what}, and its mapping ${STATE_TEXTS_SYNTAX}`;
  return `${what}, which is ${conversion ? 'not a number' : 'neither a number nor a known word for on or off'}`;
}
