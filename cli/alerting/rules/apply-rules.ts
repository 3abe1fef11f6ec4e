import { applyRules as apply } from '../../../control/alerting/rules/apply-rules.ts';
import { counted } from '../../output/counted.ts';
import { localOperator } from '../../operator.ts';
import { tellAside, tellDone, type OutputOptions } from '../../output/tell.ts';
import { untilProjected, withKnownStores } from '../../stores/with-stores.ts';
import { takeListed } from '../../take-outcome.ts';
import { readNewRules } from '../../rules-file.ts';

export async function applyRules(file: string, options: OutputOptions): Promise<void> {
  const rules = readNewRules(file);
  const { applied, warnings } = await withKnownStores(async (stores, redisUrl) => {
    const outcome = await apply(stores, localOperator(), rules);
    const head = `${file}: nothing is applied`;
    const { result, registryVersion } = takeListed(
      outcome,
      head,
      ({ pointer, detail }) => `rule ${pointer.slice(1)}: ${detail}`,
    );
    await untilProjected(redisUrl, registryVersion);
    return result;
  });
  tellDone(options, { applied }, `${counted(rules.length, 'rule')} applied`);
  // Health warnings name their rule themselves.
  for (const { rule, warning } of warnings)
    tellAside(`warning: ${warning.startsWith('rule ') ? '' : `rule ${rule}: `}${warning}`);
}
