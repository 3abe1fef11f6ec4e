import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import ts from 'typescript';
import { WebSocket } from 'ws';
import * as client from '../../clients/js/src/index.ts';
import type { Position } from '../../core/geo/position.ts';

const JSX_FACTORY = { createElement: () => null };

/** Runs the React Native example of the client's README, unchanged, on a stand-in for the phone. */
export class AlarmScreen implements Disposable {
  /** Unix milliseconds. */
  readonly vibratedAtMs: number[] = [];
  /** Every alert that the screen has ever listed. */
  readonly shownAlertIds = new Set<string>();
  isConnected = false;
  isComplete = false;
  /** Whether a repeating pattern is running. */
  isVibrating = false;
  #unmount: (() => void) | undefined;

  /** @param url replaces the example's placeholder address */
  constructor(url: string, position: Position) {
    const source = /```tsx\n(.*?)```/s.exec(readFileSync('clients/js/README.md', 'utf8'))?.[1];
    assert.ok(source !== undefined);
    const compilerOptions = { module: ts.ModuleKind.CommonJS, jsx: ts.JsxEmit.React, target: ts.ScriptTarget.ES2022 };
    const { outputText } = ts.transpileModule(source, { compilerOptions, fileName: 'screen.tsx' });
    const load = runInThisContext(`(exports, require, React) => {${outputText}}`) as (...args: unknown[]) => void;
    const modules = this.#modules(url);
    const exported: { AlarmScreen?: (position: Position) => unknown } = {};
    load(exported, (name: string) => modules[name], JSX_FACTORY);
    exported.AlarmScreen?.(position);
  }

  #modules(url: string): Readonly<Record<string, unknown>> {
    // In the order of the example's `useState` calls.
    const setters = [
      (warnings: readonly [id: string][]) => warnings.forEach(([id]) => this.shownAlertIds.add(id)),
      (isConnected: boolean) => (this.isConnected = isConnected),
      (isComplete: boolean) => (this.isComplete = isComplete),
    ];
    class LocalClient extends client.AlertClient {
      constructor(options: client.AlertClientOptions) {
        super({ ...options, url, WebSocket });
      }
    }
    return {
      '@telltale/client': { ...client, AlertClient: LocalClient },
      '@react-native-async-storage/async-storage': {
        __esModule: true,
        default: { getItem: () => Promise.resolve(null), setItem: () => Promise.resolve() },
      },
      react: {
        useState: (initial: unknown) => [initial, setters.shift()],
        useEffect: (effect: () => () => void) => (this.#unmount = effect()),
      },
      'react-native': {
        AppState: { addEventListener: () => ({ remove: () => undefined }) },
        Vibration: {
          vibrate: (_pattern?: number[], repeats = false) => {
            this.vibratedAtMs.push(Date.now());
            this.isVibrating = repeats;
          },
          cancel: () => (this.isVibrating = false),
        },
      },
    };
  }

  [Symbol.dispose](): void {
    this.#unmount?.();
  }
}
