import type { PageOf } from '../../../contracts/api/common.ts';
import type { Limit, LimitsQuery } from '../../../contracts/api/limits.ts';
import { nearestFirst } from '../../../core/detection/rules/exceptions.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { decodePageCursor, idCursorSchema, pageOfRows } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { ruleVisibleSql } from '../rules/stored-rule.ts';
import {
  findScopeOf,
  isLimitLike,
  loadRulesSelecting,
  parseRuleRows,
  SELECT_RULES_SQL,
  toLimit,
} from './load-limits.ts';

/** Lists all visible limits by their rule's id, or those that apply to one site or device by their metric. */
export async function listLimits(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after, metric, site, device }: LimitsQuery,
): Promise<Outcome<PageOf<Limit>>> {
  const cursor = decodePageCursor(idCursorSchema, after);
  if (!cursor.ok) return cursor;
  const [last = ''] = cursor.value ?? [];
  if (site !== undefined || device !== undefined) {
    const scope = await findScopeOf(database, actor, { site, device });
    if (!scope.ok) return scope;
    const limits = effectiveLimitsOf(await loadRulesSelecting(database, scope.value), scope.value.device);
    const rest = [...limits].filter(([name]) => name > last && name === (metric ?? name));
    return successResult(pageOfRows(rest, limit, { map: ([, each]) => each, sortKey: ([name]) => [name] }));
  }
  const { rows } = await database.query<{ definition: unknown }>(
    `${SELECT_RULES_SQL} WHERE r.stored_definition ? 'limit_for' AND r.id > $2 AND ${ruleVisibleSql('$1')}
       AND ($4::text IS NULL OR r.stored_definition->'scope'->'metrics' ? $4) ORDER BY r.id LIMIT $3`,
    [actor.zones, last, limit + 1, metric ?? null],
  );
  const rules = parseRuleRows(rows).filter(isLimitLike);
  return successResult(pageOfRows(rules, limit, { map: (rule) => toLimit(rule), sortKey: ({ id }) => [id] }));
}

/** The nearest limit of each metric, in the order of their names. @param rules those that select the target */
export function effectiveLimitsOf(rules: readonly Rule[], device: string): ReadonlyMap<string, Limit> {
  const limits = new Map<string, Limit>();
  const metrics = new Set(rules.filter(isLimitLike).flatMap(({ scope }) => scope.metrics));
  for (const metric of [...metrics].sort()) {
    const [nearest] = nearestFirst(rules, metric);
    if (nearest !== undefined) limits.set(metric, toLimit(nearest, { metric, device }));
  }
  return limits;
}
