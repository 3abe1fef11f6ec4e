import type { ComponentChildren } from 'preact';

interface GroupProps {
  readonly name: string;
  readonly count: number;
  readonly children: ComponentChildren;
}

/** A counted heading above rows; nothing if there are none. */
export function Group({ name, count, children }: GroupProps) {
  if (count <= 0) return null;
  return (
    <>
      <h2 class="group">
        {name} <span>{count}</span>
      </h2>
      <ul>{children}</ul>
    </>
  );
}
