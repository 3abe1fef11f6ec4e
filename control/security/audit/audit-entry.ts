import { createHash } from 'node:crypto';
import type { Actor } from '../../actor.ts';

/** All that is ever written down, noun first. */
export const AUDIT_ACTIONS = [
  'device.add',
  'device.change',
  'device.disable',
  'device.enable',
  'device.retire',
  'device.enrol',
  'device.export',
  'key.add',
  'key.rotate',
  'key.revoke',
  'api-key.add',
  'api-key.rotate',
  'api-key.revoke',
  'enrolment-token.add',
  'metric.correct-unit',
  'zone.add',
  'zone.change',
  'zone.delete',
  'place.add',
  'place.change',
  'place.delete',
  'rule.add',
  'rule.change',
  'rule.delete',
  'network.block',
  'network.unblock',
  'visitor.block',
  'visitor.unblock',
  'request.export',
  'alert.acknowledge',
  'alert.release',
  'alert.cancel',
  'alert.comment',
  'alert.explain',
  'partition.drop',
  'demo.remove',
  'audit.read',
  'account.add',
  'account.change',
  'account.link',
  'account.mail',
  'account.password',
  'account.second-factor',
  'invitation.add',
  'invitation.withdraw',
  'machine-token.add',
  'machine-token.revoke',
  'secrets.rotate',
  'session.begin',
  'session.open',
  'session.end',
  'channel.add',
  'channel.change',
  'channel.rotate',
  'channel.try',
  'channel.remove',
  'route.add',
  'route.change',
  'route.remove',
  'delivery.repeat',
  'drill.add',
  'drill.end',
  'drill.answer',
  'subscriber.add',
  'subscriber.confirm',
  'subscriber.remove',
  'push.add',
  'push.remove',
] as const;
export type AuditAction = (typeof AUDIT_ACTIONS)[number];

export type AuditedMembers = Readonly<Record<string, unknown>>;

/** What one change has done to one thing. */
export interface AuditFact {
  readonly action: AuditAction;
  /** `<noun>:<id>`, such as `device:dev-1`. */
  readonly subject: string;
  /** The members that have changed, as they were: null for what is new. */
  readonly before: AuditedMembers | null;
  /** As they are: null for what is gone. */
  readonly after: AuditedMembers | null;
}

export const subjectOfDevice = (device: string): string => `device:${device}`;

/** What members say whose values nobody reads in the audit: secrets, and how somebody is reached. */
const CONCEALED = /secret|password|token|hash|e_?mail|phone|^api_key$|^url$/;

/** The text of an entry: what is hashed is what is stored. */
export function formatEntry(seq: number, at: string, { name, via, from, role }: Actor, fact: AuditFact): string {
  const { action, subject } = fact;
  const members = { before: conceal(fact.before), after: conceal(fact.after) };
  return JSON.stringify({ seq, at, actor: name, via, from, role, action, subject, ...members });
}

/** Hexadecimal. @param previous hash of the entry before, empty for the first one */
export function chainHash(previous: string, entry: string): string {
  return createHash('sha256').update(`${previous}\n${entry}`).digest('hex');
}

/** Their names stay, which tells that they were changed. */
function conceal(members: AuditedMembers | null): object | null {
  if (members === null) return null;
  const concealed = Object.keys(members).filter((name) => CONCEALED.test(name));
  if (concealed.length === 0) return members;
  const open = Object.entries(members).filter(([name]) => !CONCEALED.test(name));
  return { ...Object.fromEntries(open), concealed };
}

/** The members that differ, before and after; undefined when none does. */
export function compareMembers<T extends object>(
  before: T,
  after: T,
): { readonly before: AuditedMembers; readonly after: AuditedMembers } | undefined {
  const names = Object.keys(after) as (keyof T & string)[];
  const changed = names.filter((name) => JSON.stringify(before[name]) !== JSON.stringify(after[name]));
  if (changed.length === 0) return undefined;
  const pick = (from: T): AuditedMembers => Object.fromEntries(changed.map((name) => [name, from[name]]));
  return { before: pick(before), after: pick(after) };
}
