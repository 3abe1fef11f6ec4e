import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { formatMessages, transform } from 'esbuild';
import ts from 'typescript';
import { BootstrapFailure } from './failure.mjs';
import { outputOf } from './sources.mjs';

const OPTIONS = { loader: 'ts', format: 'esm', sourcemap: 'external', sourcesContent: false, logLevel: 'silent' };

/** Transpiles each file in isolation. Type checking, which takes another minute, is left to `npm run check`. */
export async function compile(root, dist, sources) {
  const { target, verbatimModuleSyntax } = JSON.parse(
    readFileSync(join(root, 'tsconfig.json'), 'utf8'),
  ).compilerOptions;
  const options = {
    ...OPTIONS,
    target: target.toLowerCase(),
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax } },
  };
  const compileOne = async (source) => {
    const output = join(dist, outputOf(source));
    const text = rewriteImports(readFileSync(join(root, source), 'utf8'));
    const { code, map } = await transform(text, {
      ...options,
      sourcefile: relative(dirname(output), join(root, source)),
    });
    mkdirSync(dirname(output), { recursive: true });
    writeFileSync(output, `${code}//# sourceMappingURL=${output.split('/').at(-1)}.map\n`);
    writeFileSync(`${output}.map`, map);
  };
  const results = await Promise.allSettled(sources.map(compileOne));
  const reasons = results.filter(({ status }) => status === 'rejected').map(({ reason }) => reason);
  if (reasons.length === 0) return;
  for (const reason of reasons) {
    if (reason.errors === undefined) throw reason;
    console.error((await formatMessages(reason.errors, { kind: 'error' })).join('\n'));
  }
  throw new BootstrapFailure('The build failed: see the messages of the compiler above.');
}

/** Rewrites relative `.ts` import specifiers to `.js`. */
function rewriteImports(text) {
  let compiled = text;
  for (const { fileName, end } of ts.preProcessFile(text, true, true).importedFiles) {
    if (!/^\.\.?\/.*\.ts$/.test(fileName)) continue;
    const at = text.lastIndexOf(fileName, end) + fileName.length - 2;
    compiled = `${compiled.slice(0, at)}js${compiled.slice(at + 2)}`;
  }
  return compiled;
}
