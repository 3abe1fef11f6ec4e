import { isDeepStrictEqual } from 'node:util';
import type { Pool } from 'pg';
import type { ReportMetric } from '../../../contracts/api/records.ts';
import { RuleIndex, type RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { allowedBand, selectBandRules, type AllowedBand } from '../../../core/detection/rules/allowed-band.ts';
import { withoutReplaced, isExemption, isLimit } from '../../../core/detection/rules/exceptions.ts';
import { ruleSchema, type Rule, type ThresholdRule } from '../../../core/detection/rules/rule.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import type { NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { RULES_WITH_EXTENSIONS_SQL } from '../../alerting/rules/rule-extensions.ts';
import { loadDeletedRuleVersions, type RuleVersion } from './audited-history.ts';
import { loadTargetHistory } from './target-history.ts';
import { loadIdFreedTimes } from '../erasure/erased-devices.ts';

const VERSIONS_SINCE = `
  SELECT definition || jsonb_build_object('version', version, 'enabled', enabled) AS definition, created_at, replaced_at
  FROM (SELECT *, lead(created_at) OVER (PARTITION BY id ORDER BY version) AS replaced_at
        FROM ${RULES_WITH_EXTENSIONS_SQL}) versions
  WHERE enabled AND kind = 'threshold' AND (replaced_at IS NULL OR replaced_at > $1)`;

const AS_ORDINARY_RULE = { limit_for: undefined, exempt: undefined, overrides: undefined };

/** An exempt period has the assumed limits, if there are any, only because the digests of reviews depend on them. */
export type LimitPeriod = ReportMetric['limits'][number] & { readonly exempt: boolean };

export const hasBounds = ({ min, max }: AllowedBand): boolean => (min ?? max) !== null;

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

async function loadRuleVersions(database: Pool, sinceMs: number): Promise<RuleVersion[]> {
  const { rows } = await database.query<{ definition: unknown; created_at: Date; replaced_at: Date | null }>(
    VERSIONS_SINCE,
    [new Date(sinceMs).toISOString()],
  );
  const stored = rows.map((row) => ({
    definition: row.definition,
    fromMs: row.created_at.getTime(),
    toMs: row.replaced_at?.getTime() ?? Infinity,
  }));
  return [...stored, ...(await loadDeletedRuleVersions(database, sinceMs))];
}

/** Returns a function that lists a metric's limits in the period, from the rule versions, tags and site of the time. */
export async function loadLimitHistory(database: Pool, devices: readonly string[], { fromMs, toMs }: Period) {
  const schema = ignoringUnknownFields(ruleSchema);
  const lifetimes = new Map<Rule, Period & { readonly rule: ThresholdRule }>();
  for (const version of await loadRuleVersions(database, fromMs)) {
    const rule = schema.safeParse(version.definition).data;
    // The index finds every version whose scope selects a device. Which one applied is decided for each period.
    if (rule?.kind === 'threshold') lifetimes.set({ ...rule, ...AS_ORDINARY_RULE }, { ...version, rule });
  }
  const index = new RuleIndex([...lifetimes.keys()]);
  const historyOf = await loadTargetHistory(database, devices, fromMs);
  const freedMsOf = await loadIdFreedTimes(database, devices);

  /** Each rule version, with the time for which it applied to the metric. */
  const versionsOf = (target: RuleTargetDevice, metric: string) =>
    historyOf(target).flatMap(({ value: device, untilMs }, at, all) =>
      index.rulesFor(metric, device).flatMap((rule) => {
        const own = lifetimes.get(rule);
        if (own === undefined) return [];
        // Until then, a rule that names the id meant the erased device.
        const namedFromMs = own.rule.scope.devices === undefined ? -Infinity : freedMsOf(target.device);
        const lifetime = [
          Math.max(own.fromMs, namedFromMs, all[at - 1]?.untilMs ?? fromMs),
          Math.min(own.toMs, untilMs),
        ] as const;
        return lifetime[0] < lifetime[1] ? [{ rule: own.rule, lifetime }] : [];
      }),
    );

  return (target: RuleTargetDevice, { name, unit }: NamedSeries): readonly LimitPeriod[] => {
    const versions = versionsOf(target, name);
    const changes = versions.flatMap(({ lifetime }) => lifetime).filter((ms) => ms > fromMs && ms < Infinity);
    const limits: LimitPeriod[] = [];
    let band: AllowedBand = { min: null, max: null };
    let to = new Date(toMs).toISOString();
    // Newest first, so that a time without a rule takes the limits that followed it.
    for (const startMs of [...new Set([fromMs, ...changes])].sort((a, b) => b - a)) {
      const rules = versions.flatMap(({ rule, lifetime }) =>
        lifetime[0] <= startMs && startMs < lifetime[1] ? rule : [],
      );
      const applying = withoutReplaced(rules);
      const own = allowedBand(selectBandRules(applying), unit);
      band = own ?? band;
      if (startMs >= toMs) continue;
      const from = new Date(startMs).toISOString();
      const exempt = own === null && rules.some(isExemption) && !applying.some(isLimit);
      const period = { from, to, ...band, assumed: own === null, exempt };
      const [next] = limits;
      if (next?.from === to && isDeepStrictEqual({ ...next, from, to }, period)) next.from = from;
      else if (hasBounds(band) || exempt) limits.unshift(period);
      to = from;
    }
    return limits;
  };
}
