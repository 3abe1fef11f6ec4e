import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { test } from 'node:test';
import ts from 'typescript';

const README = 'clients/js/README.md';
const AMBIENT = resolve('clients/js/react-native.d.ts');

/** What the screen uses of each, as their documentation has it. */
const DECLARATIONS = `
declare module 'react' {
  export function useState<S>(initial: S): [S, (next: S | ((before: S) => S)) => void];
  export function useEffect(effect: () => void | (() => void), dependencies?: readonly unknown[]): void;
}
declare module 'react-native' {
  type Component = (properties: { readonly children?: unknown }) => unknown;
  export const Text: Component;
  export const View: Component;
  export const Vibration: { vibrate(pattern?: number | number[], repeat?: boolean): void; cancel(): void };
  export const AppState: {
    addEventListener(
      type: 'change' | 'memoryWarning' | 'blur' | 'focus',
      listener: (state: 'active' | 'background' | 'inactive' | 'unknown' | 'extension') => void,
    ): { remove(): void };
  };
}
declare module '@react-native-async-storage/async-storage' {
  const storage: { getItem(key: string): Promise<string | null>; setItem(key: string, value: string): Promise<void> };
  export default storage;
}
declare function setInterval(run: () => void, ms: number): number;
declare function clearInterval(id: number): void;
declare namespace JSX {
  interface Element {}
  interface ElementChildrenAttribute { children: {} }
  interface IntrinsicAttributes { key?: string }
  type ElementType = (properties: any) => unknown;
}
declare namespace React {
  const createElement: unknown;
}
`;

/** The messages of the compiler about each of some screens. */
function compile(screens: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const options: ts.CompilerOptions = {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    allowImportingTsExtensions: true,
    jsx: ts.JsxEmit.Preserve,
    lib: ['lib.es2023.d.ts'],
    types: [],
    paths: { '@telltale/client': [resolve('clients/js/src/index.ts')] },
  };
  const paths = Object.fromEntries(Object.keys(screens).map((name) => [name, resolve(`clients/js/${name}.tsx`)]));
  const ours = new Map([
    [AMBIENT, DECLARATIONS],
    ...Object.entries(screens).map(([name, text]) => [paths[name] ?? '', text] as const),
  ]);
  const host = ts.createCompilerHost(options);
  const files = ts.createCompilerHost(options);
  host.readFile = (path) => ours.get(path) ?? files.readFile(path);
  host.fileExists = (path) => ours.has(path) || files.fileExists(path);
  host.getSourceFile = (path, ...more) => {
    const text = ours.get(path);
    if (text === undefined) return files.getSourceFile(path, ...more);
    return ts.createSourceFile(path, text, ts.ScriptTarget.ES2022, true);
  };
  const program = ts.createProgram([...ours.keys()], options, host);
  // The client's sources are checked by its own build.
  const diagnostics = [...ours.keys()].flatMap((path) =>
    ts.getPreEmitDiagnostics(program, program.getSourceFile(path)),
  );
  const isOfNone = ({ file }: ts.Diagnostic): boolean => !Object.values(paths).includes(file?.fileName ?? '');
  assert.deepEqual(diagnostics.filter(isOfNone).map(textOf), []);
  return Object.fromEntries(
    Object.entries(paths).map(([name, path]) => [
      name,
      diagnostics
        .filter(({ file }) => file?.fileName === path)
        .map(textOf)
        .join(' '),
    ]),
  );
}

function textOf({ messageText }: ts.Diagnostic): string {
  return ts.flattenDiagnosticMessageText(messageText, '\n');
}

test('the screen of the README compiles against the client, and would not if the client were another', async () => {
  const screen = /```tsx\n(.*?)```/s.exec(await readFile(README, 'utf8'))?.[1];
  assert.ok(screen !== undefined);
  const ofAnother = screen.replace('reconnectNow', 'reconnect').replace("'hearing'", "'hearings'");
  const messages = compile({ screen, ofAnother });
  assert.equal(messages['screen'], '');
  assert.match(messages['ofAnother'] ?? '', /'reconnect' does not exist/);
  assert.match(messages['ofAnother'] ?? '', /"hearings"/);
});
