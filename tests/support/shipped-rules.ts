import assert from 'node:assert/strict';
import { readRules } from '../../cli/rules-file.ts';
import type { DeviceRule, QuorumRule } from '../../core/detection/rules/rule.ts';

/** The trigger and the quorum of a shipped earthquake rule set. */
export function shippedRules(name = 'earthquake'): { readonly trigger: DeviceRule; readonly quorum: QuorumRule } {
  const [trigger, quorum] = readRules(`deploy/rules/${name}.json`);
  assert.ok(trigger !== undefined && trigger.kind !== 'quorum' && quorum?.kind === 'quorum');
  return { trigger, quorum };
}
