import type { NamedRef } from '../../../contracts/api/common.ts';
import { useZones } from '../../components/use-zones.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { texts } from '../../i18n/texts.ts';
import { getAtPath, type RuleDraft } from './definition.ts';
import { isExemptionDraft, isOfflineDraft, namesOf } from './fields.ts';

const firstInScope = (rule: RuleDraft, list: string): string => namesOf(getAtPath(rule, `scope/${list}`))[0] ?? '';

/** `Limit for the site Cellar` */
export function describeLimitTarget(rule: RuleDraft, sites: readonly NamedRef[]): string {
  const t = limitTexts.value.target;
  const describe = isExemptionDraft(rule) ? t.exemption : t.limit;
  if (rule['limit_for'] === 'all') return describe(t.all);
  if (rule['limit_for'] === 'device') return describe(t.device(firstInScope(rule, 'devices')));
  const id = firstInScope(rule, 'zones');
  return describe(t.site(sites.find((site) => site.id === id)?.name ?? id));
}

/** A limit's target and metric are what identifies it, so the form does not offer to change them. */
export function LimitTarget({ rule }: { readonly rule: RuleDraft }) {
  const { sites } = useZones();
  return (
    <p>
      {describeLimitTarget(rule, sites)}.{' '}
      {!isOfflineDraft(rule) && `${texts.value.excursion.metric}: ${firstInScope(rule, 'metrics')}.`}
    </p>
  );
}

/** Takes the place of the form, because an exemption's numbers have no effect. */
export function ExemptionPanel({ rule }: { readonly rule: RuleDraft }) {
  const t = limitTexts.value.exemption;
  return (
    <section class="panel">
      <header>
        <h2>{t.title}</h2>
      </header>
      <div class="form">
        <LimitTarget rule={rule} />
        <p>{t.effect}</p>
      </div>
    </section>
  );
}
