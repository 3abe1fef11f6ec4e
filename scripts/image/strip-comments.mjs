import ts from 'typescript';

const PARSING = { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone };
/** These never merge with a neighbouring token. */
const SEPARATORS = new Set(['{', '}', ',', ':', ';']);

function listTokens(node, file) {
  return ts.isToken(node) ? [node] : node.getChildren(file).flatMap((child) => listTokens(child, file));
}

function shortenGap(gap, before, after) {
  if (gap === '' || gap.startsWith('#!')) return gap;
  if (gap.includes('\n')) return '\n';
  return SEPARATORS.has(before) || SEPARATORS.has(after) ? '' : ' ';
}

/** Removes comments, indentation, the spaces around separators, and a final link to a source map. Code keeps its own lines. */
export function stripComments(code) {
  const file = ts.createSourceFile('module.js', code, PARSING);
  let stripped = '';
  let before = '';
  for (const token of listTokens(file, file)) {
    const text = token.getText(file);
    stripped += shortenGap(code.slice(token.pos, token.getStart(file)), before, text) + text;
    before = text;
  }
  return stripped;
}
