/** What the link in a message acknowledges. Its token carries the target where earlier releases have an alert's id. */
export interface LinkTarget {
  /** For a `summary`, the id is that of the message, which its deliveries have as `told_as`. */
  readonly kind: 'alert' | 'outage' | 'summary';
  readonly id: string;
}

export const formatLinkTarget = ({ kind, id }: LinkTarget): string => (kind === 'alert' ? id : `${kind}_${id}`);

export function parseLinkTarget(text: string): LinkTarget {
  const [kind, id = ''] = text.split('_');
  return kind === 'outage' || kind === 'summary' ? { kind, id } : { kind: 'alert', id: text };
}
