import { Fragment, type ComponentChildren } from 'preact';

export type Fact = readonly [name: ComponentChildren, value: ComponentChildren];

/** A list of names and values. A fact without a value is left out. */
export function Facts({ class: className = '', items }: { readonly class?: string; readonly items: readonly Fact[] }) {
  return (
    <dl class={`facts ${className}`}>
      {items
        .filter(([, value]) => Boolean(value))
        .map(([name, value], index) => (
          <Fragment key={index}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </Fragment>
        ))}
    </dl>
  );
}
