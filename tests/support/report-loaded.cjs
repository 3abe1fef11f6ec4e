/** Preloaded into a process: on SIGUSR2 it prints which CommonJS packages it has loaded, and also the gazetteer. */
const fs = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');

const loaded = new Set();
const { readFileSync } = fs;
fs.readFileSync = (path, ...others) => {
  if (String(path).endsWith('gazetteer.tsv.br')) loaded.add('gazetteer');
  return readFileSync(path, ...others);
};
syncBuiltinESMExports();

process.on('SIGUSR2', () => {
  for (const path of Object.keys(require.cache)) loaded.add(/.*node_modules\/([^/]+)/.exec(path)?.[1]);
  console.log(`loaded: ${[...loaded].join(' ')}`);
});
