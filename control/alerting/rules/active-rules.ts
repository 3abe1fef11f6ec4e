import type { Pool } from 'pg';
import { ruleSchema, type QuorumRule, type Rule } from '../../../core/detection/rules/rule.ts';
import { inputMetricsOf, VERTICAL_VELOCITY } from '../../../core/detection/signal/geophone.ts';
import { RuleIndex, type RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import { TtlCache } from '../../ttl-cache.ts';

const CACHE_TTL_MS = 5000;

/** The rules that apply to a device, including the quorum rules that it contributes to. */
export interface ApplicableRules {
  readonly rules: readonly Rule[];
  readonly quorums: readonly QuorumRule[];
}

export interface QuorumWithMetrics {
  readonly quorum: QuorumRule;
  readonly metrics: readonly string[];
}

/** Caches the latest version of each enabled rule for a few seconds. */
export class ActiveRuleCache {
  readonly #database: Pool;
  readonly #cache = new TtlCache<RuleIndex>(CACHE_TTL_MS);

  constructor(database: Pool) {
    this.#database = database;
  }

  async quorums(): Promise<readonly QuorumWithMetrics[]> {
    const index = await this.#read();
    return index.quorums.map((quorum) => {
      const metrics = quorum.triggers.flatMap((id) => {
        const rule = index.find(id);
        return rule === undefined ? [] : inputMetricsOf(rule);
      });
      return { quorum, metrics: [...new Set(metrics)] };
    });
  }

  async applicableTo(target: RuleTargetDevice, metrics: readonly string[]): Promise<ApplicableRules> {
    const index = await this.#read();
    const derived = metrics.includes(VERTICAL_VELOCITY) ? index.geophoneRulesFor(target) : [];
    const rules = [
      ...new Set([
        ...metrics.flatMap((metric) => index.rulesFor(metric, target)),
        ...derived,
        ...index.offlineSwitchesFor(target),
      ]),
    ];
    const triggers = new Set(rules.flatMap(({ id, emits }) => (emits === 'trigger' ? [id] : [])));
    const quorums = index.quorums.filter((quorum) => quorum.triggers.some((id) => triggers.has(id)));
    return { rules: [...rules, ...quorums], quorums };
  }

  async #read(): Promise<RuleIndex> {
    return await this.#cache.get('', async () => new RuleIndex(await loadActiveRules(this.#database)));
  }
}

/** Parsing thousands of limits takes longer than loading them. */
const lastParsed = new WeakMap<Pool, ReadonlyMap<string, Rule | undefined>>();

const parseRule = (json: string): Rule | undefined =>
  ignoringUnknownFields(ruleSchema).safeParse(JSON.parse(json)).data;

/** Loads the enabled rules, skipping any that this release cannot parse. */
export async function loadActiveRules(database: Pool): Promise<readonly Rule[]> {
  const { rows } = await database.query<{ json: string }>(
    `SELECT (definition || jsonb_build_object('version', version, 'enabled', enabled))::text AS json
     FROM current_rules WHERE enabled ORDER BY id`,
  );
  const known = lastParsed.get(database);
  const parsed = new Map(rows.map(({ json }) => [json, known?.get(json) ?? parseRule(json)]));
  lastParsed.set(database, parsed);
  return [...parsed.values()].filter((rule) => rule !== undefined);
}
