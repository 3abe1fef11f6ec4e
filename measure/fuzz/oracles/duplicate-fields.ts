const FIELD_NAME = /"(?:[^"\\]|\\.)*"(?=[ \t\r\n]*:)/g;

/** Detects duplicate fields in valid JSON by comparing field counts, independently of the parser under test. */
export function hasDuplicateFields(text: string, parsed: unknown): boolean {
  return (text.match(FIELD_NAME)?.length ?? 0) > countFields(parsed);
}

/** Iterative, because nesting can exceed the call stack. */
function countFields(root: unknown): number {
  let count = 0;
  const open: unknown[] = [root];
  while (open.length > 0) {
    const value = open.pop();
    if (typeof value !== 'object' || value === null) continue;
    const children: unknown[] = Object.values(value);
    if (!Array.isArray(value)) count += children.length;
    for (const child of children) open.push(child);
  }
  return count;
}
