import { distanceM, type Position } from '../../geo/position.ts';
import type { QuorumRule } from '../rule.ts';
import { noticeTimeS, type PossibleVoter } from './notice-time.ts';
import { votersAmong } from './trigger.ts';

/** A part of the land or sea that somebody cares for. */
export interface Cell {
  readonly position: Position;
  readonly km2: number;
}

export interface Areas {
  readonly soon: number;
  readonly late: number;
  readonly never: number;
}

export interface Gain {
  readonly soon: number;
  readonly noticed: number;
}

type Rule = Pick<QuorumRule, 'k' | 'within_m' | 'wave'>;

/** Devices of one site or owner are one vote: so many times as many are looked at as are needed. */
const SPARE = 4;

/** How soon something is noticed in each cell, by these devices and with one more. */
export class NoticeMap {
  readonly #rule: Rule;
  readonly #soonS: number;
  readonly #cells: readonly (Cell & {
    readonly near: readonly PossibleVoter[];
    /** Infinity for never. */
    readonly s: number;
  })[];

  constructor(rule: Rule, cells: readonly Cell[], devices: readonly PossibleVoter[], soonS: number) {
    this.#rule = rule;
    this.#soonS = soonS;
    this.#cells = cells.map((cell) => {
      const near = nearestVotes(cell.position, devices, rule, rule.k);
      return { ...cell, near, s: noticeTimeS(rule, cell.position, near) ?? Infinity };
    });
  }

  get times(): readonly number[] {
    return this.#cells.map(({ s }) => s);
  }

  get areas(): Areas {
    const sum = { soon: 0, late: 0, never: 0 };
    for (const { s, km2 } of this.#cells) sum[s <= this.#soonS ? 'soon' : s < Infinity ? 'late' : 'never'] += km2;
    return sum;
  }

  gainOf(device: PossibleVoter): Gain {
    const gain = { soon: 0, noticed: 0 };
    for (const { position, km2, near, s } of this.#cells) {
      if (s <= this.#soonS || distanceM(position, device.position) > this.#rule.within_m) continue;
      const then = noticeTimeS(this.#rule, position, [...near, device]) ?? Infinity;
      if (then <= this.#soonS) gain.soon += km2;
      if (s === Infinity && then < Infinity) gain.noticed += km2;
    }
    return gain;
  }
}

/** The nearest devices, and where they have too few votes together, the nearest of those that have others. */
function nearestVotes(
  place: Position,
  devices: readonly PossibleVoter[],
  rule: Rule,
  needed: number,
): readonly PossibleVoter[] {
  const near = nearest(place, devices, rule);
  const voters = votersAmong(near);
  if (voters.length >= needed || near.length < rule.k * SPARE) return near;
  const others = devices.filter((device) => !voters.some((voter) => haveOneVote(voter, device)));
  return [...near, ...nearestVotes(place, others, rule, needed - voters.length)];
}

function haveOneVote(a: PossibleVoter, b: PossibleVoter): boolean {
  return a.device === b.device || (a.site !== null && a.site === b.site) || (a.owner !== null && a.owner === b.owner);
}

function nearest(place: Position, devices: readonly PossibleVoter[], { k, within_m: withinM }: Rule) {
  const most = k * SPARE;
  const found: { readonly device: PossibleVoter; readonly awayM: number }[] = [];
  for (const device of devices) {
    const awayM = distanceM(place, device.position);
    const last = found.at(-1);
    if (awayM > withinM || (found.length === most && last !== undefined && awayM >= last.awayM)) continue;
    const at = found.findIndex((each) => each.awayM > awayM);
    found.splice(at === -1 ? found.length : at, 0, { device, awayM });
    if (found.length > most) found.pop();
  }
  return found.map(({ device }) => device);
}
