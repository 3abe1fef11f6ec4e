/**
 * Whether any object in valid JSON text has a duplicate key. `JSON.parse` keeps the last value but other parsers keep
 * the first, so one signature could cover two different packs.
 */
export function hasDuplicateJsonKey(json: string): boolean {
  return findDuplicateJsonKey(json) !== undefined;
}

/** Returns the first duplicate key in valid JSON text. */
export function findDuplicateJsonKey(json: string): string | undefined {
  const open: (Set<string> | undefined)[] = [];
  let expectName = false;
  for (let at = 0; at < json.length; at += 1) {
    switch (json.charCodeAt(at)) {
      case OPEN_BRACE:
        open.push(new Set());
        expectName = true;
        break;
      case OPEN_BRACKET:
        open.push(undefined);
        expectName = false;
        break;
      case CLOSE_BRACE:
      case CLOSE_BRACKET:
        open.pop();
        expectName = false;
        break;
      case COMMA:
        expectName = open.at(-1) !== undefined;
        break;
      case QUOTE: {
        const end = endOfString(json, at);
        const names = open.at(-1);
        if (expectName && names !== undefined) {
          const name = nameOf(json.slice(at, end + 1));
          if (names.has(name)) return name;
          names.add(name);
          expectName = false;
        }
        at = end;
        break;
      }
      default:
        break;
    }
  }
  return undefined;
}

const QUOTE = 0x22;
const COMMA = 0x2c;
const OPEN_BRACKET = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

function endOfString(json: string, start: number): number {
  let end = json.indexOf('"', start + 1);
  while (precedingBackslashes(json, end) % 2 === 1) end = json.indexOf('"', end + 1);
  return end;
}

function precedingBackslashes(json: string, at: number): number {
  let count = 0;
  while (json.charCodeAt(at - 1 - count) === BACKSLASH) count += 1;
  return count;
}

/** Unescapes the key, because `"bn"` and its escaped form are the same key. */
function nameOf(quoted: string): string {
  return quoted.includes('\\') ? String(JSON.parse(quoted)) : quoted.slice(1, -1);
}
