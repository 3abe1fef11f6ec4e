import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { zonesApi } from '../../../contracts/api/endpoints/zones.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { useResource } from '../../api/use-resource.ts';
import { navigate } from '../../app/router.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { ZONE_LIST_QUERY } from '../../components/use-zones.ts';
import { offlineSwitchPath } from './addresses.ts';
import { ALL_RULES } from './enable-detection.ts';
import { initialDrafts, NewRulePage } from './new-rule-page.tsx';
import { findUnmatchedParts, hasOptionalParts } from './template-defaults.ts';
import { findOwnRuleTemplate, LIMIT_TEMPLATES, usableTemplates } from './templates.ts';

const PICKER_PATH = '/rules#add';

/** An account with only drawn zones cannot have an offline switch, so it gets the template as an ordinary rule. */
async function findRedirect(id: string, signal: AbortSignal): Promise<string | undefined> {
  if (id !== 'offline') return LIMIT_TEMPLATES.has(id) ? PICKER_PATH : undefined;
  if (hasGlobalRole('operator')) return offlineSwitchPath();
  const { items } = await callApi(zonesApi.list, { query: ZONE_LIST_QUERY, signal });
  const site = items.find((zone) => zone.is_site);
  return site && offlineSwitchPath(site.id);
}

async function loadTemplate(id: string, signal: AbortSignal) {
  const redirect = await findRedirect(id, signal);
  const templates = usableTemplates((await callApi(rulesApi.listTemplates, { signal })).items);
  const template = findOwnRuleTemplate(templates, id) ?? templates.find((each) => each.id === id);
  if (redirect !== undefined || template === undefined) return navigate(redirect ?? PICKER_PATH, 'replace');
  const { items: existingRules } = await callApi(rulesApi.list, { ...ALL_RULES, signal });
  if (!hasOptionalParts(template.rules)) return { template, existingRules, unmatched: [] };
  const body = { rules: initialDrafts({ template, existingRules }) };
  const { items: checks } = await callApi(rulesApi.checkSet, { query: { devices: 'true' }, body, signal });
  return { template, existingRules, unmatched: findUnmatchedParts(checks) };
}

export function TemplatePage({ id }: { readonly id: string }) {
  const loaded = useResource(id, (signal) => loadTemplate(id, signal));
  const found = loaded.data.value;
  return found ? <NewRulePage {...found} /> : <LoadingPage error={loaded.error.value} reload={loaded.reload} />;
}
