import { applyRules as apply } from '../../../control/alerting/rules/apply-rules.ts';
import { countWithVerb } from '../../output/counted.ts';
import { localOperator } from '../../operator.ts';
import { printNotice, printConfirmation, type OutputOptions } from '../../output/print.ts';
import { waitForProjection, withConfiguredStores } from '../../stores/with-stores.ts';
import { unwrapFileOutcome } from '../../unwrap-outcome.ts';
import { readNewRules } from '../../rules-file.ts';

export async function applyRules(file: string, options: OutputOptions): Promise<void> {
  const rules = readNewRules(file);
  const { applied, warnings } = await withConfiguredStores(async (stores, redisUrl) => {
    const outcome = await apply(stores, localOperator(), rules);
    const head = `${file}: nothing was applied`;
    const { result, registryVersion } = unwrapFileOutcome(
      outcome,
      head,
      ({ pointer, detail }) => `rule ${pointer.slice(1)}: ${detail}`,
    );
    await waitForProjection(redisUrl, registryVersion);
    return result;
  });
  printConfirmation(options, { applied }, `${countWithVerb(rules.length, 'rule')} applied`);
  // Health warnings already start with the rule id.
  for (const { rule, warning } of warnings)
    printNotice(`warning: ${warning.startsWith('rule ') ? '' : `rule ${rule}: `}${warning}`);
}
