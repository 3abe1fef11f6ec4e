// Interpolates dashboard variables with Grafana's own library. It runs as a process because the library needs a DOM.
// Argument: the folder in which the packages are installed. Input: JSON, { texts, selections }, where a selection has the
// state of each variable. Output: JSON, the texts of each selection.
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { json } from 'node:stream/consumers';

const load = createRequire(resolve(process.argv[2], 'package.json'));
const { texts, selections } = await json(process.stdin);

const { window } = new (load('jsdom').JSDOM)('', { url: 'http://localhost/' });
// Loading the library takes these browser features, but interpolation does not use them.
window.matchMedia = () => ({ matches: false, addEventListener() {}, addListener() {} });
window.IntersectionObserver = class {
  observe() {}
};
for (const name of Object.getOwnPropertyNames(window)) if (!(name in globalThis)) globalThis[name] = window[name];
globalThis.CustomEvent = window.CustomEvent;

// The library imports style sheets, which only a bundler can load.
load.extensions['.css'] = () => {};

const { EmbeddedScene, QueryVariable, SceneCanvasText, SceneVariableSet, sceneGraph } = load('@grafana/scenes');
const results = selections.map((states) => {
  const variables = states.map((state) => new QueryVariable(state));
  const scene = new EmbeddedScene({
    body: new SceneCanvasText({ text: '' }),
    $variables: new SceneVariableSet({ variables }),
  });
  return texts.map((text) => sceneGraph.interpolate(scene, text));
});
// The library leaves timers running.
process.stdout.write(JSON.stringify(results), () => process.exit(0));
