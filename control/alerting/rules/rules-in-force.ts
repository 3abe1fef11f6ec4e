import type { Pool } from 'pg';
import { ruleSchema, type QuorumRule, type Rule } from '../../../core/detection/rules/rule.ts';
import { RuleIndex, type RuleTarget } from '../../../core/detection/engine/rule-index.ts';
import { TtlCache } from '../../ttl-cache.ts';
import { WHOLE_RULES } from './whole-rules.ts';

const GOOD_FOR_MS = 5000;

/** What looks at a device: rules by themselves, and quorums in which it votes. */
export interface WatchingRules {
  readonly rules: readonly Rule[];
  readonly quorums: readonly QuorumRule[];
}

export interface VotedQuorum {
  readonly quorum: QuorumRule;
  readonly metrics: readonly string[];
}

/** The newest version of each rule that is enabled, a few seconds old at most. */
export class RulesInForce {
  readonly #database: Pool;
  readonly #recent = new TtlCache<RuleIndex>(GOOD_FOR_MS);

  constructor(database: Pool) {
    this.#database = database;
  }

  /** Each quorum, with the metrics by which devices vote. */
  async quorums(): Promise<readonly VotedQuorum[]> {
    const index = await this.#read();
    return index.quorums.map((quorum) => {
      const metrics = quorum.triggers.flatMap((id) => {
        const rule = index.find(id);
        return rule === undefined || rule.kind === 'geofence' ? [] : rule.scope.metrics;
      });
      return { quorum, metrics: [...new Set(metrics)] };
    });
  }

  async watching(target: RuleTarget, metrics: readonly string[]): Promise<WatchingRules> {
    const index = await this.#read();
    const rules = [...new Set(metrics.flatMap((metric) => index.rulesFor(metric, target)))];
    const triggers = new Set(rules.flatMap(({ id, emits }) => (emits === 'trigger' ? [id] : [])));
    const quorums = index.quorums.filter((quorum) => quorum.triggers.some((id) => triggers.has(id)));
    return { rules: [...rules, ...quorums], quorums };
  }

  async #read(): Promise<RuleIndex> {
    return await this.#recent.get('', async () => new RuleIndex(await loadRulesInForce(this.#database)));
  }
}

/** One that this version cannot read keeps no other from being shown. */
export async function loadRulesInForce(database: Pool): Promise<readonly Rule[]> {
  const { rows } = await database.query<{ definition: unknown }>(
    `SELECT definition FROM (
       SELECT DISTINCT ON (id) definition || jsonb_build_object('version', version, 'enabled', enabled) AS definition, enabled
       FROM ${WHOLE_RULES} ORDER BY id, version DESC) newest WHERE enabled`,
  );
  return rows.flatMap(({ definition }) => {
    const parsed = ruleSchema.safeParse(definition);
    return parsed.success ? [parsed.data] : [];
  });
}
