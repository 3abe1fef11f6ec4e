export const isEmailAddress = (text: string): boolean => /^[^\s@,;<>]+@[^\s@,;<>]+\.[^\s@,;<>.]{2,}$/.test(text);

/** The addresses in a pasted list, also in the form `Name <address>`. Empty unless every entry is valid. */
export function parseAddressList(text: string): readonly string[] {
  const entries = text
    .replaceAll(/(?<=^|[,;])\s*(?:"[^"]*"\s*|[^,;<>@"]*)<([^<>]*)>/g, ' $1 ')
    .split(/[\s,;]+/)
    .filter(Boolean);
  return entries.every(isEmailAddress) ? entries : [];
}
