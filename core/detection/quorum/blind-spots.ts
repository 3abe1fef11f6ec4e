import { distanceM, type Position } from '../../geo/position.ts';
import type { PossibleSource } from '../../places/warning-times.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { NearestVoters, shareVote, type NearVoter } from './nearest-voters.ts';
import { travelTimeS, type PossibleVoter } from './notice-time.ts';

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

interface MappedCell extends Cell {
  /** Up to k, nearest first. */
  readonly voters: readonly NearVoter[];
  /** Infinity for never. */
  readonly s: number;
}

/** How soon an event is detected in each cell, by these devices and with one more. */
export class NoticeMap {
  readonly #rule: Rule;
  readonly #soonS: number;
  readonly #devices: readonly PossibleVoter[];
  readonly #cells: readonly MappedCell[];

  constructor(rule: Rule, cells: readonly Cell[], devices: readonly PossibleVoter[], soonS: number) {
    this.#rule = rule;
    this.#soonS = soonS;
    this.#devices = devices;
    const nearest = new NearestVoters(devices);
    this.#cells = cells.map(({ position, km2 }) => {
      const voters = nearest.find(position, rule.k, rule.within_m);
      return { position, km2, voters, s: this.#timeOf(voters) };
    });
  }

  get sources(): readonly PossibleSource[] {
    return this.#cells.map(({ position, s }) => ({ position, detectedS: s }));
  }

  get areas(): Areas {
    const sum = { soon: 0, late: 0, never: 0 };
    for (const { s, km2 } of this.#cells) sum[s <= this.#soonS ? 'soon' : s < Infinity ? 'late' : 'never'] += km2;
    return sum;
  }

  gainOf(device: PossibleVoter): Gain {
    const { k, within_m: withinM } = this.#rule;
    const gain = { soon: 0, noticed: 0 };
    let withDevice: NearestVoters | undefined;
    for (const { position, km2, voters, s } of this.#cells) {
      // One more device adds at most one vote.
      if (s <= this.#soonS || voters.length < k - 1) continue;
      const awayM = distanceM(position, device.position);
      if (awayM > withinM) continue;
      let then = this.#timeOf([...voters, { voter: device, awayM }].sort((a, b) => a.awayM - b.awayM));
      if (then > this.#soonS && s < Infinity) continue;
      const rivals = voters.filter(({ voter }) => shareVote(voter, device));
      if (rivals.some((rival) => rival.awayM <= awayM)) continue;
      if (rivals.length > 0) {
        // It takes a rival's vote, which may let others of that rival's site or owner vote.
        withDevice ??= new NearestVoters([...this.#devices, device]);
        then = this.#timeOf(withDevice.find(position, k, withinM));
      }
      if (then <= this.#soonS) gain.soon += km2;
      if (s === Infinity && then < Infinity) gain.noticed += km2;
    }
    return gain;
  }

  #timeOf(voters: readonly NearVoter[]): number {
    const last = voters[this.#rule.k - 1];
    return last === undefined ? Infinity : travelTimeS(this.#rule, last.awayM);
  }
}
