import { posix } from 'node:path';
import { CONTENTS_PAGE, type ManualEntry, type ManualSection } from '../../console/build/manual-contents.ts';

const INTRODUCTION = `<!-- "npm run docs:contents" writes this page from the list in console/build/manual-contents.ts. -->

# Telltale manual

If you are new to Telltale, begin with [Get started](get-started.md). A running installation serves this manual at \`/manual/\`.`;

function renderEntry({ source, title, purpose }: ManualEntry): string {
  const link = `[${title}](${posix.relative(posix.dirname(CONTENTS_PAGE), source)})`;
  return purpose === undefined ? `- ${link}` : `- ${link}: ${purpose}`;
}

/** Renders docs/README.md, which lists every page of the manual. */
export function renderContentsPage(sections: readonly ManualSection[]): string {
  const parts = sections.map(({ title, entries }) => `## ${title}\n\n${entries.map(renderEntry).join('\n')}`);
  return `${[INTRODUCTION, ...parts].join('\n\n')}\n`;
}
