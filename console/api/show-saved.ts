import type { AsyncResource } from './use-resource.ts';

/** Puts a saved item into its list at once. An edit that began from the old copy would undo the last one. */
export function showSaved<Item extends { readonly id: string }, List extends { readonly items: readonly Item[] }>(
  list: AsyncResource<List>,
  saved: Item,
): void {
  list.mutate((known) => ({ ...known, items: known.items.map((item) => (item.id === saved.id ? saved : item)) }));
  list.reload();
}
