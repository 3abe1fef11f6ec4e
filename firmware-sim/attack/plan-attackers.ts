import { ATTACK_KINDS, type AttackChoice, type AttackKind } from './attack-kind.ts';

export interface PlannedAttacker {
  readonly kind: AttackKind;
  /** The attacker's reserved device. Never a legitimate one, whose rate limit the attack would consume. */
  readonly deviceId: string;
}

/** Legitimate devices per attacker of each kind, for `mix` and for a single kind. */
const DEVICES_PER_ATTACKER = { mix: 50, one: 10 } as const;

/** Plans the attackers for a fleet of `deviceCount` devices, with at least one of each selected kind. */
export function planAttackers(choice: AttackChoice, deviceCount: number): readonly PlannedAttacker[] {
  if (choice === 'none') return [];
  const kinds = choice === 'mix' ? ATTACK_KINDS : [choice];
  const ofEachKind = Math.max(1, Math.floor(deviceCount / DEVICES_PER_ATTACKER[choice === 'mix' ? 'mix' : 'one']));
  return Array.from({ length: ofEachKind }, (_, index) =>
    kinds.map((kind) => ({ kind, deviceId: `attacked-${kind}-${String(index + 1).padStart(3, '0')}` })),
  ).flat();
}
