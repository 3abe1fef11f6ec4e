import type { AuditChange } from './describe-change.ts';

/** Shows each changed field with its old value struck out, followed by the new value. */
export function ChangedFields({ changes }: { readonly changes: readonly AuditChange[] }) {
  return (
    <>
      {changes.map(({ name, before, after }) => (
        <span key={name}>
          {name}: {before !== undefined && <del>{before}</del>}
          {before !== undefined && after !== undefined && ' → '}
          {after !== undefined && <ins>{after}</ins>}
        </span>
      ))}
    </>
  );
}
