import { limitInputSchema, type Limit } from '../../../contracts/api/limits.ts';
import { listLimits as listPage } from '../../../control/alerting/limits/list-limits.ts';
import type { LimitTarget } from '../../../control/alerting/limits/load-limits.ts';
import { setLimit as set } from '../../../control/alerting/limits/set-limit.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { findLabelledMetrics } from '../../../control/fleet/metrics/metric-labels.ts';
import { parseInput } from '../../../control/outcome.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { offlineHeadlineOf } from '../../../core/detection/rules/limit-headline.ts';
import { levelOf } from '../../../core/detection/rules/plan-limits.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { formatUtcMinute } from '../../../core/health/texts/catalogue.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { printConfirmation, printWarnings, printResult, type OutputOptions } from '../../output/print.ts';
import { formatTable } from '../../output/table.ts';
import { waitForProjection, withCommandStores, withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { describeCondition, describeEnd, describeTarget } from './describe-limit.ts';
import { toShownLimits } from './shown-limits.ts';

const OPTION_NAMES = { metric: 'the metric', duration_s: '--for' };
const DECIMAL_NUMBER = /^[-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?$/i;
const NON_ASCII = /\P{ASCII}/u;
const OFFLINE_SWITCH = 'offline switch';
const PAGE_SIZE = 2000;

interface TargetOptions extends OutputOptions, LimitTarget {
  readonly offline?: true;
}

interface SetOptions
  extends
    TargetOptions,
    Partial<Record<'above' | 'below' | 'per' | 'state' | 'unit' | 'margin' | 'for' | 'severity' | 'headline', string>> {
  readonly instruction?: string;
  readonly exempt?: true;
  readonly overrideRules?: true;
}

function parseNumber(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (DECIMAL_NUMBER.test(text)) return Number(text);
  throw new UsageFailure(`${option} must be a number such as 70 or -2.5, not ${text}. A unit goes into --unit`);
}

async function refuseLabel(metric: string | undefined): Promise<void> {
  if (metric === undefined || !NON_ASCII.test(metric)) return;
  const names = await withCommandStores(({ database }) => findLabelledMetrics(database, metric));
  if (names.length > 0) throw new UsageFailure(`${metric} is a label: give the metric's name, ${names.join(' or ')}`);
}

export async function setLimit(metric: string | undefined, options: SetOptions): Promise<void> {
  const { site, device, offline, state, exempt, unit, severity, headline } = options;
  if (metric === 'offline' && (state ?? options.above ?? options.below ?? exempt) === undefined)
    throw new UsageFailure('write --offline, with two hyphens, for the offline switch');
  await refuseLabel(metric);
  const given = {
    metric,
    site,
    device,
    offline,
    state,
    exempt,
    unit,
    severity,
    headline,
    instruction: options.instruction === '' ? null : options.instruction,
    above: parseNumber('--above', options.above),
    below: parseNumber('--below', options.below),
    per: options.per === 'none' ? null : options.per,
    margin: options.margin === 'default' ? null : parseNumber('--margin', options.margin),
    duration_s: options.for === undefined ? undefined : parseDurationMs(options.for) / 1000,
    override_rules: options.overrideRules,
  };
  const input = unwrapOutcome(parseInput(limitInputSchema, given), OPTION_NAMES);
  const saved = await withDatabaseAndOptionalRedis(async (stores, redisUrl) => {
    const { result, registryVersion } = unwrapOutcome(
      await set(stores, localOperator(), input, 'en', { isTyped: true }),
      OPTION_NAMES,
    );
    await waitForProjection(redisUrl, registryVersion);
    return result;
  });
  const { limit, replaces, warnings } = saved;
  const effect = limit.exempt ? 'exempt, so no limit alerts' : `alerts when ${describeCondition(limit)}`;
  const replaced = replaces.map((each) => `; there it replaces the rule ${each.rule} ("${each.headline}")`).join('');
  printConfirmation(
    options,
    saved,
    `${limit.metric ?? OFFLINE_SWITCH}, ${describeTarget(limit)}: ${effect}${replaced}${describeEnd(limit)}`,
  );
  printWarnings(warnings);
}

export async function unsetLimit(metric: string | undefined, options: TargetOptions): Promise<void> {
  const { site, device, offline } = options;
  if ((metric === undefined) === (offline === undefined))
    throw new UsageFailure('name a metric, such as humidity, or use --offline, but not both');
  requireOneTarget(options);
  await refuseLabel(metric);
  const subject = `${metric ?? OFFLINE_SWITCH}, ${describeTarget(options)}`;
  const query = { metric: metric ?? ANY_METRIC, site, device };
  await withDatabaseAndOptionalRedis(async ({ database, redis }, redisUrl) => {
    if (redis === undefined)
      throw new CommandFailure('this command needs Redis: set REDIS_URL as well as DATABASE_URL');
    const own = (await loadLimits({ database }, { metric: query.metric })).find(
      (each) => each.site === (site ?? null) && each.device === (device ?? null),
    );
    const effective = async () => (levelOf(options) === 'all' ? undefined : (await loadLimits({ database }, query))[0]);
    if (own === undefined) {
      const other = await effective();
      const hint = other ? `. "${other.headline}" (${other.rule}) applies: use "limits set --exempt" to stop that` : '';
      const spelling = metric === 'offline' ? '. For the offline switch, write --offline' : '';
      throw new CommandFailure(`${subject}: it has no limit of its own${hint}${spelling}`, { code: 'not-found' });
    }
    const { result, registryVersion } = unwrapOutcome(await deleteRule({ database, redis }, localOperator(), own.rule));
    await waitForProjection(redisUrl, registryVersion);
    const next = await effective();
    const now = next ? `; that of ${describeTarget(next)} applies again: ${describeCondition(next)}` : '';
    printConfirmation(
      options,
      { rule: own.rule, deleted: true, limit: next ?? null },
      `${subject}: the limit is removed${now}`,
    );
    printWarnings(result.warnings);
  });
}

export async function listLimits(options: TargetOptions): Promise<void> {
  requireOneTarget(options);
  const { site, device } = options;
  const { limits, shown } = await withCommandStores(async (stores) => {
    const saved = await loadLimits(stores, { site, device });
    return { limits: saved, shown: await toShownLimits(stores, saved, { site, device }) };
  });
  const rows = shown.map((limit) => [
    limit.metric ?? OFFLINE_SWITCH,
    describeTarget(limit),
    limit.enabled ? `${describeCondition(limit)}${describeMute(limit)}${describeEnd(limit)}` : 'never (disabled)',
    limit.exempt ? '' : limit.severity,
    offlineHeadlineOf(limit.headline, '') ?? limit.headline,
    limit.rule,
  ]);
  const headers = ['value', 'set for', 'alerts when', 'severity', 'headline', 'rule'];
  printResult(options, { limits }, limits.length === 0 ? ['no limits'] : formatTable(headers, rows));
}

const describeMute = ({ muted_until: until }: Limit): string =>
  until === undefined ? '' : ` (muted until ${formatUtcMinute(until)})`;

function requireOneTarget({ site, device }: LimitTarget): void {
  if (site !== undefined && device !== undefined) throw new UsageFailure('use --site or --device, but not both');
}

async function loadLimits(stores: DatabaseStore, query: LimitTarget & { readonly metric?: string }): Promise<Limit[]> {
  const limits: Limit[] = [];
  let after: string | undefined;
  do {
    const page = unwrapOutcome(await listPage(stores, localOperator(), { ...query, limit: PAGE_SIZE, after }));
    limits.push(...page.items);
    after = page.next ?? undefined;
  } while (after !== undefined);
  return limits;
}
