import { hasAlertEnded, parseLatestAlertRecord } from '../../../contracts/alerts/alert-record.ts';
import { transitionSchema, type Transition } from '../../../contracts/alerts/alert-transition.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { decideTransition } from '../../../core/alerts/alert-state.ts';
import { isEarthquake } from '../../../core/alerts/is-earthquake.ts';
import { REHEARSAL_FIELDS } from '../../../core/residents/drill.ts';
import { parseJsonWithSchema } from '../../../core/text/parse-json-with.ts';
import type { Redis } from '../open-redis.ts';
import { readRules } from '../read-projection.ts';
import { AlertLog, type TransitionRequest } from './alert-log.ts';
import { scanAlertRecords } from './scan-alert-records.ts';
import { stretchable } from '../../lifecycle/deadlines.ts';

/** The running public drill or page exercise. */
export async function readRunningDrill(redis: Redis): Promise<Transition | undefined> {
  const records = await redis.hmget(redisKeys.alertRecords, ...REHEARSAL_FIELDS);
  return records.flatMap((json) => parseLatestAlertRecord(json ?? '') ?? []).find((record) => !hasAlertEnded(record))
    ?.transition;
}

/** The transitions that are due at their `decided_us`, the last of which ends the alert. None for a plain drill. */
export const readPlayback = async (redis: Redis, alertId: string): Promise<Transition[]> =>
  parseJsonWithSchema(transitionSchema.array(), (await redis.get(redisKeys.playback(alertId))) ?? '[]') ?? [];

type DrillTransition = TransitionRequest['transition'] & { readonly version?: number };

/** Shorter than the command timeout, so that a start which has timed out cannot be executed later. */
const START_WITHIN_MS = 1500;
/** Unlike TIME, runs on the cluster node that has the key. */
const READ_CLOCK = "#!lua flags=no-writes\nreturn redis.call('TIME')";

/** Ordered by the drill's start, so that a late end cannot end the next drill, and each version is appended once. */
const causeOf = ({ at_us: startUs, kind, version = 0 }: DrillTransition) => ({
  entryMs: startUs / 1000,
  entrySeq: 0,
  index: kind === 'raised' ? 0 : kind === 'updated' ? version : 1e6,
});

export const drillAlertId = (start: DrillTransition): string =>
  decideTransition(start, undefined, 'raised', causeOf(start))?.alertId ?? '';

/** Returns undefined if a drill is already running (for a start), or if this drill has ended (for an end). */
export async function appendDrillTransition(
  redis: Redis,
  transition: DrillTransition,
  deadlineMs?: number,
): Promise<Transition | undefined> {
  const request = { cause: causeOf(transition), transition, deadlineMs };
  return await new AlertLog(redis).append(request, { lease: 'operator', token: 0 });
}

/** Starts a drill now or never. `unconfirmed`: Redis stopped responding, either before or after it started the drill. */
export async function raiseDrill(redis: Redis, start: DrillTransition, playback: readonly Transition[]) {
  const clock = await redis
    .set(redisKeys.playback(drillAlertId(start)), JSON.stringify(playback), 'EX', 3600)
    .then(() => redis.eval(READ_CLOCK, 1, redisKeys.alerts))
    .catch(() => undefined);
  if (!Array.isArray(clock)) return 'failed';
  const deadlineMs = Number(clock[0]) * 1000 + Number(clock[1]) / 1000 + stretchable(START_WITHIN_MS);
  try {
    return (await appendDrillTransition(redis, start, deadlineMs)) === undefined ? 'running' : 'started';
  } catch {
    // Redis may have started the drill before the connection failed, so check.
    return await readRunningDrill(redis).then(
      (running) => (running?.alert_id === drillAlertId(start) ? 'started' : 'failed'),
      () => 'unconfirmed' as const,
    );
  }
}

export async function isRealEarthquakeActive(redis: Redis): Promise<boolean> {
  const [records, rules] = await Promise.all([scanAlertRecords(redis), readRules(redis)]);
  return records
    .filter((record) => !hasAlertEnded(record))
    .some(({ transition }) => transition.status === 'Actual' && isEarthquake(transition, rules.get(transition.rule)));
}
