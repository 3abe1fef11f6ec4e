/** Reads the XML of data centres. The parser loads no DTD and expands no custom entity. */
import type * as Xmldom from '@xmldom/xmldom';
import { createTextDecoder } from '../../core/text/decode-text.ts';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { lazyPackage } from '../lifecycle/lazy-package.ts';

type Element = Xmldom.Element;

const loadXmldom = lazyPackage<typeof Xmldom>('@xmldom/xmldom');

/** Data centres also send ISO-8859-1, in names that do not matter here. */
export const decodeLeniently = (bytes: Uint8Array): string =>
  new TextDecoder(createTextDecoder(bytes).encoding).decode(bytes).replaceAll('\ufffd', '?');

export function parseRoot(bytes: Uint8Array, file: string): Element | undefined {
  const { DOMParser } = loadXmldom();
  const text = decodeLeniently(bytes);
  let problem: string | undefined;
  const onError = (_level: string, message: string): never => {
    problem ??= message.split('\n')[0]?.slice(0, 200);
    throw new Error(message);
  };
  try {
    return new DOMParser({ onError }).parseFromString(text.trim(), 'text/xml').documentElement ?? undefined;
  } catch (cause) {
    throw new CommandFailure(
      `${file} is truncated or not well-formed XML (${problem ?? 'unreadable'}). Download or export the file again`,
      { cause },
    );
  }
}

/** Child elements in the parent's namespace, whatever their prefix. Extensions use other namespaces. */
export function children(parent: Element | undefined, name?: string): Element[] {
  return [...(parent?.children ?? [])].filter(
    (child) => child.namespaceURI === parent?.namespaceURI && (name === undefined || child.localName === name),
  );
}

export function textAt(parent: Element | undefined, path: readonly string[]): string {
  return path.reduce((element, name) => children(element, name)[0], parent)?.textContent?.trim() ?? '';
}

export function attribute(element: Element, name: string): string {
  return element.getAttribute(name)?.trim() ?? '';
}
