/** Works out what setting a limit would save, from the rules and devices as they are now. */
import { isDeepStrictEqual } from 'node:util';
import type { LimitInput } from '../../../contracts/api/limits.ts';
import {
  isLimit,
  isRangeOfDevices,
  nearestFirst,
  type LimitLike,
  type LimitRule,
} from '../../../core/detection/rules/exceptions.ts';
import type { HeadlineLanguage } from '../../../core/detection/rules/limit-headline.ts';
import {
  firstWatching,
  isReplacedBy,
  levelOf,
  periodOf,
  planLimit,
  type LimitRequest,
} from '../../../core/detection/rules/plan-limits.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import type { ThresholdRule } from '../../../core/detection/rules/rule.ts';
import type { Finding } from '../../../core/health/finding.ts';
import { successResult } from '../../../core/result.ts';
import { slugifyName } from '../../../core/text/slugify-name.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { parseRuleInput } from '../rules/parse-rules.ts';
import { findCounterMisfit, type CounterMisfit } from './check-counter.ts';
import { checkOverrides } from './check-limit-rule.ts';
import { chooseUnit, type LimitUnit, type UnitHints } from './choose-unit.ts';
import { fitToHistory } from './fit-to-history.ts';
import { findScopeOf, isLimitLike, loadRulesSelecting, toLimit, type Queryable } from './load-limits.ts';
import { detectsSilence, rulesWatching } from './watching-rules.ts';
import { hasHash } from '../../../core/identity/name-hash.ts';

export type LimitStores = DatabaseStore & { readonly redis?: Redis | undefined };

export interface UnwatchedSide {
  readonly side: 'above' | 'below';
  /** With its unit. */
  readonly limit: string;
}

export interface LimitPlan extends Omit<LimitUnit, 'unit'> {
  readonly rule: LimitRule;
  /** How it does not fit the history of its value. */
  readonly findings: readonly Finding[];
  readonly counterMisfit: CounterMisfit | undefined;
  readonly change: 'created' | 'changed' | 'none';
  readonly detectsSilence: boolean;
  /** The limit further up, and the overridden rules. */
  readonly replaces: readonly LimitLike[];
  /** Sides that the limit in force until now has, and this one lacks. */
  readonly unwatchedSides: readonly UnwatchedSide[];
  /** Ordinary rules that go on alerting on values that the limit allows. */
  readonly contradicting: readonly ThresholdRule[];
}

export interface PlanOptions extends Omit<UnitHints, 'inherited'> {
  /** Of a title that has to be made. */
  readonly language?: HeadlineLanguage | undefined;
  /** Computes the limit's delay from the replaced rule's. If given, the input's `duration_s` is ignored. */
  readonly delayFrom?: ((replacedS: number | undefined) => number) | undefined;
}

/** A rule's id has at most 64 characters, and a duplicate needs a suffix such as `-2`. */
const MAX_ID_LENGTH = 58;

export async function loadLimitPlan(
  database: Queryable,
  actor: Actor,
  input: LimitInput,
  { delayFrom, language = 'en', ...options }: PlanOptions,
): Promise<Outcome<LimitPlan>> {
  const asked = { ...input, metric: input.metric ?? ANY_METRIC };
  if (levelOf(asked) === 'all' && actor.zones !== null)
    return errorOutcome('forbidden', 'a limit for all devices needs access to all zones: name a site or a device');
  const scope = await findScopeOf(database, actor, asked);
  if (!scope.ok) return scope;
  const all = await loadRulesSelecting(database, scope.value);
  const selecting = all.filter(isLimitLike).filter((rule) => rule.scope.metrics.includes(asked.metric));
  const own = selecting.filter((rule) => isLimit(rule)).find((rule) => rule.limit_for === levelOf(asked));
  const ordinary = selecting
    .filter((rule) => rule.kind === 'threshold')
    .filter((rule) => rule.enabled && !isLimit(rule) && rule.emits === 'alert' && rule.status === 'Actual');
  const chain = nearestFirst(all, asked.metric).filter((rule) => rule !== own);
  const inherited = firstWatching([...(own ? [own] : []), ...chain]);

  const isCompared = asked.metric !== ANY_METRIC && asked.exempt !== true;
  const hints = { ...options, inherited: unitOf(inherited) };
  const unit = isCompared
    ? await chooseUnit(database, actor, asked, hints)
    : successResult<LimitUnit>({ unit: undefined });
  if (!unit.ok) return unit;
  const inheritsPeriod = asked.per === undefined && asked.above !== undefined && asked.below === undefined;
  const request = { ...asked, per: inheritsPeriod ? periodOf(inherited) : asked.per, unit: unit.value.unit };

  const isOverridden = (rule: ThresholdRule): boolean =>
    own?.overrides?.includes(rule.id) === true ||
    isRangeOfDevices(rule) ||
    (input.override_rules === true && isReplacedBy(request, rule));
  const overridden = ordinary.filter(isOverridden);
  const shared = await checkSharedRules(database, request, overridden);
  if (!shared.ok) return shared;
  const replaced = inherited ?? overridden.find((rule) => rule.or_below !== undefined) ?? overridden[0];
  const replacedS = replaced?.kind === 'absence' ? undefined : replaced?.duration_s;
  const definition = planLimit(
    { ...request, duration_s: delayFrom?.(replacedS) ?? request.duration_s },
    {
      id: own?.id ?? (await findFreeId(database, request)),
      own,
      replaced,
      language,
      labels: await loadSentLabels(database, actor, request),
      overrides: [...new Set([...(own?.overrides ?? []), ...overridden.map(({ id }) => id)])],
    },
  );
  if ('or_below' in definition && definition.or_below.clear_limit >= definition.clear_limit)
    return fieldErrorOutcome('margin', 'must be less than half the range, or no alert could end: give a smaller one');
  if ('per' in definition && definition.clear_limit < 0)
    return fieldErrorOutcome('margin', 'must not exceed the limit, or no alert could end: give a smaller one');
  const parsed = parseRuleInput(asStored(definition));
  if (!parsed.ok) return parsed;
  if (!isLimit(parsed.value)) throw new Error(`the planned rule ${parsed.value.id} is not a limit`);
  const { rule, findings } = await fitToHistory(database, parsed.value, input.margin === undefined ? own : undefined);
  const error = await checkOverrides(database, actor, rule, own);
  if (error !== undefined) return { ok: false, error };
  const above = chain.filter((each) => isLimit(each)).slice(0, 1);
  return successResult({
    rule,
    findings,
    counterMisfit: await findCounterMisfit(database, actor, request),
    change: changeOf(own, rule),
    shownIn: unit.value.shownIn,
    isUnitUnknown: unit.value.isUnitUnknown,
    detectsSilence: detectsSilence(
      rulesWatching([rule, ...all.filter((each) => each !== own)], scope.value),
      asked.metric,
    ),
    replaces: [...above, ...overridden],
    unwatchedSides: unwatchedSidesOf(request, inherited),
    contradicting: ordinary.filter((each) => !overridden.includes(each) && isReplacedBy(request, each)),
  });
}

const unitOf = (rule: LimitLike | undefined): string | undefined => (rule?.kind === 'absence' ? undefined : rule?.unit);

function unwatchedSidesOf(request: LimitRequest, before: LimitLike | undefined): readonly UnwatchedSide[] {
  if (before?.enabled !== true || periodOf(before) !== (request.per ?? undefined)) return [];
  if ((request.above ?? request.below) === undefined) return [];
  const { unit, ...earlier } = toLimit(before);
  return (['above', 'below'] as const)
    .filter((side) => request[side] === undefined && earlier[side] !== null)
    .map((side) => ({ side, limit: `${earlier[side]} ${unit ?? ''}`.trim() }));
}

/** Drops undefined fields, as storing does. */
const asStored = (definition: object): Record<string, unknown> =>
  Object.fromEntries(Object.entries(definition).filter(([, value]) => value !== undefined));

function changeOf(own: LimitRule | undefined, rule: LimitRule): LimitPlan['change'] {
  if (own === undefined) return 'created';
  return isDeepStrictEqual(own, { ...rule, version: own.version }) ? 'none' : 'changed';
}

/** An overridden rule stops watching the device altogether, so it must not watch another of its metrics. */
async function checkSharedRules(
  database: Queryable,
  { metric, device }: LimitRequest,
  overridden: readonly ThresholdRule[],
): Promise<Outcome<undefined>> {
  for (const { id, scope } of overridden.filter((rule) => rule.scope.metrics.length > 1)) {
    const { rows } = await database.query<{ name: string }>(
      'SELECT name FROM metrics WHERE device_id = $1 AND name = ANY($2) AND name <> $3 ORDER BY name',
      [device, scope.metrics, metric],
    );
    if (rows[0] !== undefined)
      return fieldErrorOutcome('metric', `shares the rule ${id} with ${rows[0].name}: give each its own rule first`);
  }
  return successResult(undefined);
}

/** What sensors call a metric whose name is a hash. The most common text among the limit's own devices comes first. */
async function loadSentLabels(database: Queryable, { zones }: Actor, { metric, site, device }: LimitRequest) {
  if (!hasHash(metric)) return [];
  const { rows } = await database.query<{ shown: string }>(
    `SELECT l.shown FROM sent_labels l JOIN devices d ON d.id = l.device_id
     WHERE l.name = $2 AND l.shown IS NOT NULL AND ${deviceVisibleSql('$1')} GROUP BY 1
     ORDER BY count(*) FILTER (WHERE ($3::text IS NULL OR d.id = $3) AND ${deviceVisibleSql('$4')}) DESC, 1`,
    [zones, metric, device ?? null, site === undefined ? null : [site]],
  );
  return rows.map(({ shown }) => shown);
}

async function findFreeId(database: Queryable, { metric, site, device }: LimitRequest): Promise<string> {
  const words = ['limit', metric === ANY_METRIC ? 'offline' : metric, device ?? site ?? ''];
  const stem = slugifyName(words.join(' ').slice(0, MAX_ID_LENGTH));
  const { rows } = await database.query<{ id: string }>('SELECT DISTINCT id FROM rules WHERE starts_with(id, $1)', [
    stem,
  ]);
  const taken = new Set(rows.map(({ id }) => id));
  let id = stem;
  for (let number = 2; taken.has(id); number += 1) id = `${stem}-${number}`;
  return id;
}
