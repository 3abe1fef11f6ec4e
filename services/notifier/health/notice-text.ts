import type { SupervisorNotice } from '../../../contracts/redis/restart-record.ts';
import { describeFinding, deviceNamesIn, type RuleNames } from '../../../core/health/describe-finding.ts';
import type { Finding } from '../../../core/health/finding.ts';
import type { FoundOutage } from '../../../core/health/outage.ts';
import { englishPartTexts, spanishPartTexts } from '../../../core/health/texts/parts.ts';
import { describeOutage } from '../../../core/notifications/group-facts.ts';
import { capitaliseClause } from '../../../core/text/capitalise-clause.ts';
import type { SystemNotice } from '../messages/notice.ts';
import { describeOutageEnd } from '../messages/people/describe-group.ts';
import { formatMinute, type Clock } from '../messages/people/scene.ts';
import type { Language } from '../messages/texts.ts';

/** A notice only counts further findings. */
export const MAX_LISTED = 5;

const TEXTS = {
  en: {
    parts: englishPartTexts,
    degraded: (title: string) => `Telltale needs attention: ${title}`,
    recovered: 'Telltale has recovered',
    recoveredText: 'The problems reported earlier are resolved.',
    endsNoAlert: 'This is about Telltale itself, and ends no alert.',
    improved: (title: string) => `Telltale has partly recovered: ${title}`,
    improvedText: 'No urgent problem is left, but these findings remain:',
    fix: 'Fix',
    more: (count: number) => `And ${count} more.`,
    andMore: (title: string, count: number) => `${title}, and ${count} more`,
    open: 'Open the console',
    notWatching: (from: string, to: string) => `Telltale was not watching from ${from} to ${to}`,
    noReadings: 'It received no readings in that time. If you did not stop it, check its power and its log.',
    stopped: 'Telltale is not working or is unreachable',
    lastHeard: (at: string) =>
      `It last checked in at ${at}, and stopped some time after that. Alerts may not reach you. Check its power, internet and health.`,
    ended: (part: string) => `Telltale has stopped, because ${part} fails`,
    cannotStart: 'Telltale cannot start',
    noAlerts: 'No reading is accepted and no alert is raised until Telltale runs again.',
    lastExit: (exit: string) => `The process last stopped ${exit}.`,
    back: 'Telltale is working again',
    gap: (from: string, to: string) => `Alerts may not have reached you between ${from} and ${to}. Check the console.`,
  },
  es: {
    parts: spanishPartTexts,
    degraded: (title: string) => `Telltale requiere atención: ${title}`,
    recovered: 'Telltale se ha recuperado',
    recoveredText: 'Los problemas notificados antes están resueltos.',
    endsNoAlert: 'Esto se refiere al propio Telltale, y no termina ninguna alerta.',
    improved: (title: string) => `Telltale se ha recuperado en parte: ${title}`,
    improvedText: 'No queda ningún problema urgente, pero sigue pendiente lo siguiente:',
    fix: 'Solución',
    more: (count: number) => `Y ${count} más.`,
    andMore: (title: string, count: number) => `${title}, y ${count} más`,
    open: 'Abrir la consola',
    notWatching: (from: string, to: string) => `Telltale no estuvo vigilando entre ${from} y ${to}`,
    noReadings: 'No recibió lecturas en ese tiempo. Si nadie lo detuvo, revise su alimentación y su registro.',
    stopped: 'Telltale no funciona o no tiene conexión',
    lastHeard: (at: string) =>
      `Su última señal fue a las ${at}, y se detuvo algo después. Puede que no reciba alertas. Revise su alimentación, red y estado.`,
    ended: (part: string) => `Telltale se ha detenido porque falla ${part}`,
    cannotStart: 'Telltale no puede iniciarse',
    noAlerts: 'No se aceptan lecturas ni se emiten alertas hasta que Telltale vuelva a funcionar.',
    lastExit: (exit: string) => `La última vez, el proceso se detuvo ${exit}.`,
    back: 'Telltale vuelve a funcionar',
    gap: (from: string, to: string) => `Puede que no haya recibido alertas entre ${from} y ${to}. Revise la consola.`,
  },
} satisfies Record<Language, unknown>;

/**
 * @param findings the problems or, for a recovery, the lesser findings that remain
 * @param isMachine a program may match the title, so it gets no count in it
 */
export function buildHealthNotice(
  findings: readonly Finding[],
  language: Language,
  publicUrl: string,
  ruleNames?: RuleNames,
  isMachine = false,
): SystemNotice {
  const texts = TEXTS[language];
  const action = { text: texts.open, url: publicUrl };
  const listed = findings
    .slice(0, MAX_LISTED)
    .map((finding) => ({ ...describeFinding(finding, language, ruleNames), names: deviceNamesIn(finding) }));
  const recovery = isMachine ? texts.recoveredText : `${texts.recoveredText} ${texts.endsNoAlert}`;
  if (listed[0] === undefined) return { title: texts.recovered, text: recovery, action };
  const paragraphs = [...Map.groupBy(listed, ({ fix }) => fix)].map(([fix, sharing]) => {
    const statements = sharing.map(
      ({ title, cause, names }) => `${capitaliseClause(title, names)}. ${capitaliseClause(cause, names)}.`,
    );
    return `${statements.join('\n')} ${texts.fix}: ${fix}.`;
  });
  if (findings.length > listed.length) paragraphs.push(texts.more(findings.length - listed.length));
  const others = findings.length - 1;
  const subject = others === 0 || isMachine ? listed[0].title : texts.andMore(listed[0].title, others);
  if (findings.some(({ level }) => level === 'problem'))
    return { title: texts.degraded(subject), text: paragraphs.join('\n\n'), action };
  return { title: texts.improved(subject), text: [texts.improvedText, ...paragraphs].join('\n\n'), action };
}

export function buildDowntimeNotice(outage: FoundOutage, clock: Clock, publicUrl: string): SystemNotice {
  const texts = TEXTS[clock.language];
  const { beganMs, recoveredMs = beganMs } = outage;
  const facts = describeOutage({ ...outage, acknowledgements: [] }, () => true);
  return {
    title: texts.notWatching(formatMinute(beganMs, clock), formatMinute(recoveredMs, clock)),
    text: [texts.noReadings, ...describeOutageEnd(facts, clock).sentences].join(' '),
    action: { text: texts.open, url: publicUrl },
  };
}

export function buildStoppedNotice(heardMs: number, clock: Clock): SystemNotice {
  const texts = TEXTS[clock.language];
  return { title: texts.stopped, text: texts.lastHeard(formatMinute(heardMs, clock)) };
}

/** A stop has no link, because the console stops too. */
export function buildSupervisorNotice(notice: SupervisorNotice, clock: Clock): SystemNotice {
  if (notice.kind === 'back') return buildBackNotice(notice.stoppedMs, notice.backMs, clock);
  const { parts, ended, cannotStart, noAlerts, lastExit, fix } = TEXTS[clock.language];
  if (notice.kind === 'start-failed') return { title: cannotStart, text: `${noAlerts} ${notice.reason}` };
  return {
    title: ended(parts.names[notice.part]),
    text: `${noAlerts} ${lastExit(parts.describeExit(notice))} ${fix}: ${parts.describeFix(notice)}.`,
  };
}

export function buildBackNotice(heardMs: number, backMs: number, clock: Clock): SystemNotice {
  const texts = TEXTS[clock.language];
  return { title: texts.back, text: texts.gap(formatMinute(heardMs, clock), formatMinute(backMs, clock)) };
}
