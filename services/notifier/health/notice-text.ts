import { describeFinding } from '../../../core/health/describe-finding.ts';
import type { Finding } from '../../../core/health/finding.ts';
import type { SystemNotice } from '../messages/notice.ts';
import type { Language } from '../messages/texts.ts';

const MAX_LISTED = 5;

const TEXTS = {
  en: {
    degraded: (title: string) => `Telltale needs attention: ${title}`,
    recovered: 'Telltale has recovered',
    recoveredText: 'The problems reported earlier are resolved.',
    fix: 'Fix',
    more: (count: number) => `And ${count} more.`,
    open: 'Open the console',
  },
  es: {
    degraded: (title: string) => `Telltale requiere atención: ${title}`,
    recovered: 'Telltale se ha recuperado',
    recoveredText: 'Los problemas notificados antes están resueltos.',
    fix: 'Solución',
    more: (count: number) => `Y ${count} más.`,
    open: 'Abrir la consola',
  },
} satisfies Record<Language, unknown>;

const capitalise = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** @param problems empty for a recovery */
export function buildHealthNotice(problems: readonly Finding[], language: Language, publicUrl: string): SystemNotice {
  const texts = TEXTS[language];
  const action = { text: texts.open, url: publicUrl };
  const listed = problems.slice(0, MAX_LISTED).map((problem) => describeFinding(problem, language));
  if (listed[0] === undefined) return { title: texts.recovered, text: texts.recoveredText, action };
  const paragraphs = listed.map(({ title, cause, fix }) => `${capitalise(title)}: ${cause}. ${texts.fix}: ${fix}.`);
  if (problems.length > listed.length) paragraphs.push(texts.more(problems.length - listed.length));
  return { title: texts.degraded(listed[0].title), text: paragraphs.join('\n\n'), action };
}
