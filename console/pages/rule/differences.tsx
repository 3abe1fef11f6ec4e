import { texts } from '../../i18n/texts.ts';
import type { FieldDifference } from './definition.ts';

/** Shows each changed field with its old value struck out, followed by the new value. */
export function FieldDifferences({ differences }: { readonly differences: readonly FieldDifference[] }) {
  const t = texts.value.rule;
  return (
    <dl class="facts differences">
      {differences.map(({ path, before, after }) => (
        <div key={path}>
          <dt class="mono">{path.replaceAll('/', '.')}</dt>
          <dd>
            {before !== undefined && before !== null && <del>{formatValue(before)}</del>}{' '}
            {after === undefined || after === null ? (
              <span class="quiet">{t.notSet}</span>
            ) : (
              <ins>{formatValue(after)}</ins>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}

const formatValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
