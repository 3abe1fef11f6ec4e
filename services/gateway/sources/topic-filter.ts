/** Whether a broker accepts the filter. Brokers disconnect a client that subscribes to an invalid one. */
export function isTopicFilter(filter: string): boolean {
  if (filter === '' || /[\p{Cc}\p{Cs}\p{Noncharacter_Code_Point}]/u.test(filter)) return false;
  const levels = filter.split('/');
  return levels.every(
    (level, index) => !/[+#]/.test(level) || level === '+' || (level === '#' && index === levels.length - 1),
  );
}

export function hasWildcard(filter: string): boolean {
  return /[+#]/.test(filter);
}

/** Returns the levels that the wildcards match, or undefined if the topic does not match. */
export function matchTopic(filter: string, topic: string): readonly string[] | undefined {
  const levels = topic.split('/');
  const patterns = filter.split('/');
  const matched: string[] = [];
  for (const [index, pattern] of patterns.entries()) {
    if (pattern === '#') return [...matched, ...levels.slice(index)];
    const level = levels[index];
    if (level === undefined || (pattern !== '+' && pattern !== level)) return undefined;
    if (pattern === '+') matched.push(level);
  }
  return patterns.length === levels.length ? matched : undefined;
}
