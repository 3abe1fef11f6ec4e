/** Finds out what has become of questions, from Redis alone. Times are Unix milliseconds. */
import { parseLatestAlertRecord, type LatestAlertRecord } from '../../../contracts/alerts/alert-record.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  answeredIdsOf,
  currentAcknowledgementOf,
  isAnswerable,
} from '../../../control/alerting/alerts/alert-records.ts';
import { acknowledgementOf, isMemberIn, type Outage, type OutageMember } from '../../../core/health/outage.ts';
import { overlapsZones } from '../../../core/notifications/route-match.ts';
import { DAY_MS, MINUTE_MS } from '../../../core/time/units.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Question } from './questions.ts';

/** The all-clear needs its question, in order to replace the alarm. */
const KEPT_AFTER_END_MS = 10 * MINUTE_MS;
/** An alert's record is pruned during a long maintenance, after which the incident may go on. */
const KEPT_WHILE_UNKNOWN_MS = 30 * DAY_MS;

export interface Answer {
  readonly by: string;
  readonly note?: string | undefined;
  readonly untilMs?: number | undefined;
}

/** `paused`: by maintenance or a handover. `kept`: its alerts have ended or are unknown, but it may still be needed. */
export type QuestionState = 'open' | 'paused' | 'kept' | 'over' | Answer;

/** The records of the alerts that these questions may concern, under each id that they answer to. */
export async function readAlertRecords(redis: Redis, questions: readonly Question[]) {
  const devices = new Set(questions.flatMap(({ subjects }) => subjects.flatMap(({ about }) => about ?? [])));
  const all = devices.size === 0 ? [] : await redis.hkeys(redisKeys.alertRecords);
  const fields = all.filter((field) => devices.has(field.slice(field.indexOf('|') + 1)));
  const texts = fields.length === 0 ? [] : await redis.hmget(redisKeys.alertRecords, ...fields);
  const records = texts.flatMap((json) => parseLatestAlertRecord(json ?? '') ?? []);
  // After a handover, an incident has two records. The later entry of a map wins.
  records.sort((a, b) => Number(isAnswerable(a)) - Number(isAnswerable(b)));
  return new Map(records.flatMap((record) => answeredIdsOf(record.transition).map((id) => [id, record] as const)));
}

interface Sources {
  readonly records: ReadonlyMap<string, LatestAlertRecord>;
  readonly outages: readonly Outage[];
  /** The zones for which the question's channel answers an outage. */
  readonly zones: readonly string[] | null;
  /** The zones that the channel may see now, which can be fewer than when it was asked. */
  readonly rights: readonly string[] | null;
}

export function stateOfQuestion({ subjects, askedMs }: Question, sources: Sources, nowMs: number): QuestionState {
  const states = subjects.map(({ id, about }) =>
    about === null ? stateOfOutage(id, sources, nowMs) : stateOfAlert(id, sources, nowMs),
  );
  if (states.includes('open')) return 'open';
  const answer = states.find((state) => typeof state === 'object');
  if (answer !== undefined) return answer;
  if (states.includes('paused')) return 'paused';
  return states.includes('kept') && nowMs - askedMs < KEPT_WHILE_UNKNOWN_MS ? 'kept' : 'over';
}

function stateOfAlert(id: string, { records, outages, rights }: Sources, nowMs: number): QuestionState {
  const record = records.get(id);
  if (record === undefined) return 'kept';
  const { transition } = record;
  if (!overlapsZones(rights, transition.zones)) return 'over';
  if (!isAnswerable(record)) {
    const mayGoOn = transition.end_reason === 'maintenance' || transition.end_reason === 'replaced';
    return mayGoOn ? 'paused' : stateAfterEnd((transition.settles_us ?? transition.decided_us) / 1000, nowMs);
  }
  const answer = currentAcknowledgementOf(transition);
  if (answer === undefined) return findOutageAnswer(transition, outages, nowMs) ?? 'open';
  const note = transition.actor === 'detection' ? undefined : transition.note;
  return { by: answer.by, note, untilMs: answer.until_us && answer.until_us / 1000 };
}

/** A silent device may have joined an outage since its message, whose button then acknowledges that. */
function findOutageAnswer({ rule_kind: kind, subject }: Transition, outages: readonly Outage[], nowMs: number) {
  const isIt = ({ device, backMs, releaseMs = Infinity }: OutageMember): boolean =>
    kind === 'absence' && device === subject && backMs === undefined && releaseMs > nowMs;
  const outage = outages.find(({ endedMs, members }) => endedMs === undefined && members.some(isIt));
  return outage && acknowledgementOf({ ...outage, members: outage.members.filter(isIt) });
}

function stateOfOutage(id: string, { outages, zones }: Sources, nowMs: number): QuestionState {
  const outage = outages.find((each) => each.id === id);
  if (outage === undefined) return 'over';
  if (outage.endedMs !== undefined) return stateAfterEnd(outage.endedMs, nowMs);
  const members = outage.members.filter((member) => isMemberIn(member, zones));
  return acknowledgementOf({ ...outage, members }) ?? 'open';
}

const stateAfterEnd = (endedMs: number, nowMs: number) => (nowMs - endedMs < KEPT_AFTER_END_MS ? 'kept' : 'over');
