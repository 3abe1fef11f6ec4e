import { texts } from '../../i18n/texts.ts';
import type { Difference } from './definition.ts';

/** What it was, struck out, then what it is. */
export function Differences({ differences }: { readonly differences: readonly Difference[] }) {
  const t = texts.value.rule;
  return (
    <dl class="facts differences">
      {differences.map(({ path, before, after }) => (
        <div key={path}>
          <dt class="mono">{path.replaceAll('/', '.')}</dt>
          <dd>
            {before !== undefined && before !== null && <del>{textOf(before)}</del>}{' '}
            {after === undefined || after === null ? (
              <span class="quiet">{t.nothing}</span>
            ) : (
              <ins>{textOf(after)}</ins>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
