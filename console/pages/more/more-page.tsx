import type { NamedPage } from '../../app/named-page.ts';
import { PageLayout, Panel } from '../../components/layout.tsx';
import { texts } from '../../i18n/texts.ts';
import './more.css';

/** Links to the pages that the navigation does not list, by section. */
export function MorePage({ pages }: { readonly pages: readonly NamedPage[] }) {
  const t = texts.value.frame;
  const unlisted = pages.filter(({ isListed }) => !isListed);
  const sections = [...new Set(unlisted.map(({ section }) => section))];
  return (
    <PageLayout class="more-pages" title={t.morePages} header={<span class="soft">{t.morePagesHint}</span>}>
      <div class="sections">
        {sections.map((section) => (
          <Panel key={section} title={t[section]}>
            <ul>
              {unlisted
                .filter((page) => page.section === section)
                .map(({ path, name }) => (
                  <li key={path}>
                    <a href={path}>{name}</a>
                  </li>
                ))}
            </ul>
          </Panel>
        ))}
      </div>
    </PageLayout>
  );
}
