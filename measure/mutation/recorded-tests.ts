/** Replacement for node:test that records tests, so that they can be rerun for each mutant. */
type Body = () => unknown;

export interface RegisteredTest {
  /** File path and test name. */
  readonly id: string;
  readonly name: string;
  readonly body: Body;
}

const SEPARATOR = '#';

/** Marks variants of another test, which are skipped: they kill few extra mutants and take most of the time. */
const REPEATED = ': also when ';
/** Tests with dynamic imports are skipped, because those modules are not in the bundle. */
const LOADS = /\bimport\(/;

let recorded: Omit<RegisteredTest, 'id'>[] = [];
let suites: readonly string[] = [];

/** Tests with options are skipped: they replay recordings, which the copy of the project does not have. */
export function test(name: string, body: Body | { readonly skip?: unknown }): void {
  if (typeof body !== 'function' || name.includes(REPEATED) || LOADS.test(String(body))) return;
  recorded.push({ name: [...suites, name].join(' > '), body });
}

export function describe(name: string, body: () => void): void {
  const outer = suites;
  suites = [...outer, name];
  body();
  suites = outer;
}

/** Returns and clears the tests recorded since the last call, attributing them to `file`. */
export function drainRegisteredTests(file: string): readonly RegisteredTest[] {
  const taken = recorded.map((test) => ({ ...test, id: `${file}${SEPARATOR}${test.name}` }));
  recorded = [];
  return taken;
}

export function fileOfTestId(id: string): string {
  return id.slice(0, id.indexOf(SEPARATOR));
}
