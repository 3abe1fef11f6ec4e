import type { ChannelKind } from '../../../contracts/api/notifications.ts';

/** What a form says, in the words of the API. What is left empty of a known channel stays as it is. */
export function readChannel(given: FormData, kind: ChannelKind, isNew: boolean): object {
  const members = [...given].flatMap(([name, value]): [string, unknown][] => {
    const text = typeof value === 'string' ? value.trim() : '';
    if (text === '') return [];
    if (name === 'reviewed') return [['zones', null]];
    if (name === 'port') return [[name, Number(text)]];
    return [[name, name === 'to' ? text.split(/[\s,]+/) : text]];
  });
  return { ...(isNew && { kind }), ...Object.fromEntries(members) };
}
