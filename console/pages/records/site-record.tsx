import type { Report } from '../../../contracts/api/records.ts';
import { describeSite, SITE_SUMMARY_WORDS } from '../../../core/records/site-summary-words.ts';
import { summariseSites } from '../../../core/records/site-summary.ts';
import { language, userLocale } from '../../i18n/texts.ts';
import { formatExactDuration } from './report-format.ts';

export const summaryStyle = () => ({ ...userLocale.value, language: language.value, duration: formatExactDuration });

export const describeSites = (report: Report) =>
  summariseSites([report]).map((site) => describeSite(site, summaryStyle()));

type Site = ReturnType<typeof describeSite>;

export function Facts({ class: className, facts }: { readonly class: string; readonly facts: Site['figures'] }) {
  return (
    <dl class={className}>
      {facts.map(([label, value], index) => (
        <div key={index}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export function SiteRecord({ site }: { readonly site: Site }) {
  return (
    <section class="site-record">
      <div>
        <h3>
          {site.name} <span class="soft small">{site.devices}</span>
        </h3>
        <Facts class="figures" facts={site.figures} />
        {site.remarks.length > 0 && <Facts class="remarks" facts={site.remarks} />}
      </div>
      {site.meters.length > 0 && (
        <div>
          <h4>{SITE_SUMMARY_WORDS[language.value].consumption}</h4>
          <Facts class="meters" facts={site.meters} />
        </div>
      )}
    </section>
  );
}
