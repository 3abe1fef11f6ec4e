/** Starts a clause with a capital letter, unless it starts with one of the names, which keep their spelling. */
export function capitaliseClause(clause: string, names: readonly string[] = []): string {
  const startsWithName = names.some((name) => clause.startsWith(`${name} `) || clause.startsWith(`${name},`));
  return startsWithName ? clause : clause.charAt(0).toUpperCase() + clause.slice(1);
}
