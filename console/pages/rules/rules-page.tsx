import { rulesSchema, type RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { now } from '../../api/clock.ts';
import { currentUser } from '../../api/session.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl } from '../../app/router.ts';
import { SeverityBadge } from '../../components/badges.tsx';
import { PageLayout, Table } from '../../components/layout.tsx';
import { formatDay } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { AsyncList } from '../../components/async-content.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { RuleTemplatePicker } from './template-picker.tsx';
import './rules.css';

const REFRESH_INTERVAL_MS = 30_000;

/** Lists all rules and offers templates for new ones. */
export function RulesPage() {
  const t = texts.value.rules;
  const rules = useApi(rulesSchema, '/v1/rules?limit=1000', REFRESH_INTERVAL_MS);
  const found = rules.data.value?.items;
  const mayChange = currentUser.value?.role !== 'viewer';
  const isAdding = mayChange && (currentUrl.value.hash === '#add' || found?.length === 0);
  return (
    <PageLayout
      class="rules"
      title={t.title}
      header={
        <>
          {found !== undefined && <span class="soft">{t.summary(found.filter(({ enabled }) => enabled).length)}</span>}
          {mayChange && !isAdding && (
            <a class="btn main end" href="/rules#add">
              <Icon name="plus" /> {t.add}
            </a>
          )}
        </>
      }
    >
      {isAdding && <RuleTemplatePicker existingRules={found ?? []} />}
      <AsyncList from={rules} empty={null}>
        {(all) => <RuleTable rules={all} />}
      </AsyncList>
    </PageLayout>
  );
}

function RuleTable({ rules }: { readonly rules: readonly RuleResource[] }) {
  const t = texts.value.rules;
  return (
    <section class="panel" aria-label={t.title}>
      <Table class="cards" columns={[t.rule, t.kind, t.severity, t.changed]}>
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
                <SeverityBadge severity={severity} status={status} />
              ) : (
                <span class="quiet">{t.disabled}</span>
              )}
            </td>
            <td class="soft">{t.versionOf(version, formatDay(Date.parse(changedAt), userLocale.value, now.value))}</td>
          </tr>
        ))}
      </Table>
    </section>
  );
}
