/**
 * These fields are stored beside a rule's definition, as its extensions. List no more: a new field goes into the definition.
 *
 * Remove in 0.9.0 `splitRuleExtensions` and the trigger `inherit_extensions`, because 0.8.0 reads and compares whole rules.
 * The merging stays while 0.8.0, which splits them, can run. docs/adr/0024-unknown-fields.md says how to write a whole rule.
 */
import { z } from 'zod';
import type { AbsenceRule, QuorumRule, RateRule, ThresholdRule } from '../../core/detection/rules/rule.ts';

export const RULE_EXTENSION_FIELDS: readonly string[] = [
  'intensity_levels',
  'strong_motion',
  'adaptive',
  'or_below',
  'per_metric',
  'removed_probes',
  'sends_changes',
] satisfies (keyof QuorumRule | keyof ThresholdRule | keyof AbsenceRule | keyof RateRule)[];

export const ruleFieldsSchema = z.record(z.string(), z.unknown());
type RuleFields = Readonly<Record<string, unknown>>;

export function splitRuleExtensions(rule: RuleFields): {
  readonly definition: RuleFields;
  readonly extensions: RuleFields;
} {
  return { definition: fieldsOf(rule, false), extensions: fieldsOf(rule, true) };
}

export function mergeRuleExtensions(definition: RuleFields, extensions: RuleFields = {}): RuleFields {
  return { ...definition, ...fieldsOf(extensions, true) };
}

function fieldsOf(rule: RuleFields, areExtensions: boolean): RuleFields {
  return Object.fromEntries(
    Object.entries(rule).filter(([name]) => RULE_EXTENSION_FIELDS.includes(name) === areExtensions),
  );
}

const extensionsRecordSchema = z.object({ kind: z.string(), extensions: ruleFieldsSchema });
/** A value of the hash `redisKeys.ruleExtensions`. */
export type RuleExtensionsRecord = z.infer<typeof extensionsRecordSchema>;

/**
 * Joins a rule's two projected records into its complete JSON. They are not written atomically, so the
 * extensions can briefly belong to another version. They still apply, unless the rule is whole or of another kind.
 */
export function mergeRuleExtensionsJson(ruleJson: string, extensionsJson: string | null | undefined): string {
  if (extensionsJson === null || extensionsJson === undefined) return ruleJson;
  try {
    const definition = ruleFieldsSchema.parse(JSON.parse(ruleJson));
    if (RULE_EXTENSION_FIELDS.some((name) => name in definition)) return ruleJson;
    const { kind, extensions } = extensionsRecordSchema.parse(JSON.parse(extensionsJson));
    return kind === definition['kind'] ? JSON.stringify(mergeRuleExtensions(definition, extensions)) : ruleJson;
  } catch {
    // Damaged extensions must not disable the rule. The caller reports a damaged rule when it parses it.
    return ruleJson;
  }
}
