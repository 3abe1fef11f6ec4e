import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

interface IgnoreRule {
  readonly isException: boolean;
  readonly pattern: string;
  readonly regex: RegExp;
}

/** Unlike in .gitignore, a pattern is anchored at the root, and an exception also applies inside an excluded folder. */
function parseRule(line: string): IgnoreRule {
  assert.match(line, /^(![\w.-]+(\/[\w.-]+)*|[\w.*-]+(\/[\w.*-]+)*)$/, 'unsupported .dockerignore syntax');
  const pattern = line.replace(/^!/, '');
  const source = pattern.replaceAll('.', '\\.').replaceAll(/\*\*\/|\*/g, (glob) => (glob === '*' ? '[^/]*' : '(.*/)?'));
  return { isException: line !== pattern, pattern, regex: new RegExp(`^${source}(/|$)`) };
}

/** The files that .dockerignore lets through. The last matching rule wins. */
export function listBuildContext(): readonly string[] {
  const lines = readFileSync('.dockerignore', 'utf8').split('\n');
  const rules = lines.filter((line) => line !== '' && !line.startsWith('#')).map(parseRule);
  const list = (folder: string): string[] =>
    readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      const isIncluded = rules.findLast(({ regex }) => regex.test(path))?.isException ?? true;
      if (!entry.isDirectory()) return isIncluded ? [path] : [];
      const hasException = rules.some(({ isException, pattern }) => isException && pattern.startsWith(`${path}/`));
      return isIncluded || hasException ? list(path) : [];
    });
  return list('.');
}
