import { distanceM, type Position } from '../../geo/position.ts';
import type { QuorumRule } from '../rule.ts';
import { noticeTimeS, type PossibleVoter } from './notice-time.ts';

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
      const near = nearest(cell.position, devices, rule);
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

const voterOf = ({ device, site, owner }: PossibleVoter): string => owner ?? site ?? device;

/** No more than SPARE of one owner or site, so that they leave room for other votes. */
function nearest(place: Position, devices: readonly PossibleVoter[], { k, within_m: withinM }: Rule) {
  const most = k * SPARE;
  const found: { readonly device: PossibleVoter; readonly awayM: number }[] = [];
  for (const device of devices) {
    const awayM = distanceM(place, device.position);
    const last = found.at(-1);
    if (awayM > withinM || (found.length === most && last !== undefined && awayM >= last.awayM)) continue;
    const voter = voterOf(device);
    const spare = found.filter((each) => voterOf(each.device) === voter)[SPARE - 1];
    if (spare !== undefined) {
      if (awayM >= spare.awayM) continue;
      found.splice(found.indexOf(spare), 1);
    }
    const at = found.findIndex((each) => each.awayM > awayM);
    found.splice(at === -1 ? found.length : at, 0, { device, awayM });
    if (found.length > most) found.pop();
  }
  return found.map(({ device }) => device);
}
