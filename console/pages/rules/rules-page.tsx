import { useEffect } from 'preact/hooks';
import { rulesSchema, type RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { currentUser } from '../../api/session.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl } from '../../app/router.ts';
import { formatDay } from '../../format/times.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { AsyncList } from '../../components/async-content.tsx';
import { reader, texts } from '../../i18n/texts.ts';
import { RuleTemplatePicker } from './template-picker.tsx';
import './rules.css';

const EVERY_MS = 30_000;

/** Lists all rules and offers templates for new ones. */
export function RulesPage() {
  const t = texts.value.rules;
  const rules = useResource('rules', (signal) => callApi(rulesSchema, '/v1/rules?limit=1000', { signal }), EVERY_MS);
  useEffect(() => {
    document.title = `${t.title} · Telltale`;
  }, [t]);
  const found = rules.data.value?.items;
  const mayChange = currentUser.value?.role !== 'viewer';
  const isAdding = mayChange && (currentUrl.value.hash === '#add' || found?.length === 0);
  return (
    <main id="main" class="page rules" tabIndex={-1}>
      <header class="page-head">
        <h1>{t.title}</h1>
        {found !== undefined && <span class="soft">{t.summary(found.filter(({ enabled }) => enabled).length)}</span>}
        {mayChange && !isAdding && (
          <a class="btn main end" href="/rules#add">
            <Icon name="plus" /> {t.add}
          </a>
        )}
      </header>
      {isAdding && <RuleTemplatePicker known={found ?? []} />}
      <AsyncList from={rules} empty={null}>
        {(all) => <RuleTable rules={all} />}
      </AsyncList>
    </main>
  );
}

function RuleTable({ rules }: { readonly rules: readonly RuleResource[] }) {
  const t = texts.value.rules;
  return (
    <section class="panel" aria-label={t.title}>
      <table class="table cards">
        <thead>
          <tr>
            <th>{t.rule}</th>
            <th>{t.kind}</th>
            <th>{t.severity}</th>
            <th>{t.changed}</th>
          </tr>
        </thead>
        <tbody>
          {rules.map(({ id, headline, kind, severity, status, enabled, version, changed_at: changedAt }) => (
            <tr key={id}>
              <td>
                <a class="name" href={`/rules/${encodeURIComponent(id)}`}>
                  {headline}
                </a>{' '}
                <span class="mono quiet">{id}</span>
              </td>
              <td>{texts.value.rule.kinds[kind] ?? kind}</td>
              <td>
                {enabled ? (
                  <span class={`sev sev-${severity.toLowerCase()}`}>
                    <Icon name={severityIcon(severity, status)} />
                    {texts.value.severity[severity]}
                  </span>
                ) : (
                  <span class="quiet">{t.off}</span>
                )}
              </td>
              <td class="soft">{t.versionOf(version, formatDay(Date.parse(changedAt), reader.value, now.value))}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
