import { posix } from 'node:path';
import {
  CONTENTS_PAGE,
  DECISIONS_PAGE,
  type ManualEntry,
  type ManualSection,
} from '../../console/build/manual-contents.ts';

const INTRODUCTION = `<!-- "npm run docs:contents" writes this page from the list in console/build/manual-contents.ts. -->

# Telltale manual

If you are new to Telltale, begin with [Get started](get-started.md). A running installation serves this manual at \`/manual/\`.`;

const DECISIONS_INTRODUCTION = `<!-- "npm run docs:contents" writes this page from the files in this folder. -->

# Decision records

Each record explains one design decision. [Architecture](../architecture.md) describes the result.`;

function renderEntry({ source, title, purpose }: ManualEntry, listPage: string): string {
  const link = `[${title}](${posix.relative(posix.dirname(listPage), source)})`;
  return purpose === undefined ? `- ${link}` : `- ${link}: ${purpose}`;
}

const renderList = (entries: readonly ManualEntry[], listPage: string): string =>
  entries.map((entry) => renderEntry(entry, listPage)).join('\n');

export const renderDecisionsPage = (records: readonly ManualEntry[]): string =>
  `${DECISIONS_INTRODUCTION}\n\n${renderList(records, DECISIONS_PAGE)}\n`;

/** Renders docs/README.md, the manual's index. */
export function renderContentsPage(sections: readonly ManualSection[]): string {
  const parts = sections.map(({ title, entries }) => `## ${title}\n\n${renderList(entries, CONTENTS_PAGE)}`);
  return `${[INTRODUCTION, ...parts].join('\n\n')}\n`;
}
