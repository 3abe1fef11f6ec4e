import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { splitRuleExtensions } from '../../../contracts/redis/rule-extensions.ts';
import { runTelltale } from '../command-line.ts';
import { eventually } from '../eventually.ts';
import type { TestPlatform } from '../platform.ts';
import { shippedRules } from '../shipped-rules.ts';
import type { Subscriber } from './alert-history.ts';
import type { ApiClient } from './api-client.ts';
import { SeismicNetwork } from './seismic-network.ts';

const ID = 'shipped';
const { trigger, quorum } = shippedRules();

/** The shipped earthquake rules of this build, which have fields that release 38b2dba would reject. */
export class ShippedRulesTown {
  readonly networks: SeismicNetwork[] = [];
  readonly #platform: TestPlatform;
  readonly #admin: ApiClient;

  constructor(platform: TestPlatform, admin: ApiClient) {
    this.#platform = platform;
    this.#admin = admin;
  }

  /** With the command line of this build. */
  async applyRules(): Promise<void> {
    const file = join(this.#platform.folder, 'shipped-rules.json');
    const rules = [
      { ...trigger, id: `${ID}-shaking`, scope: { ...trigger.scope, tags: [ID] } },
      { ...quorum, id: ID, triggers: [`${ID}-shaking`] },
    ];
    await writeFile(file, JSON.stringify(rules));
    await this.#run('rules', 'apply', file);
  }

  /** Mutes, unmutes, disables, enables and edits the quorum through the API that is running. */
  async changeRule(headline: string): Promise<void> {
    const path = `/rules/${ID}`;
    await this.#admin.call('POST', `${path}/mutes`, { for_s: 60 });
    await this.#admin.call('DELETE', `${path}/mutes`);
    for (const enabled of [false, true]) await this.#admin.call('PATCH', path, { enabled });
    const { definition } = await this.#admin.call<{ definition: object }>('GET', path);
    await this.#admin.call('PUT', path, { ...definition, headline });
  }

  /** Shakes a new network, far from the earlier ones, and waits for the warning. */
  async assertWarns(subscriber: Subscriber, headline: string): Promise<void> {
    const network = new SeismicNetwork(Number(new URL(this.#platform.ingestUrl).port));
    const longitude = 60 + 30 * this.networks.push(network);
    await network.register(this.#admin, `${ID}-${longitude}`, longitude, ID);
    await network.shake(['acc_x', 'acc_y', 'acc_z'], 'long_s' in trigger ? trigger.long_s + 5 : undefined);
    await eventually(async () => {
      const { alerts } = await subscriber.client.active();
      const warning = alerts.find(
        ({ rule, position }) => rule === ID && Math.abs((position?.lon ?? 0) - longitude) < 1,
      );
      assert.equal(warning?.headline, headline);
    });
  }

  /** As this build reads it, which is also what it would find after another upgrade. */
  async assertRuleIsWhole(headline: string): Promise<void> {
    const listed = JSON.parse(await this.#run('rules', 'list', '--json')) as {
      rules: { rule: string; definition: Record<string, unknown> }[];
    };
    const { definition, extensions } = splitRuleExtensions(
      listed.rules.find(({ rule }) => rule === ID)?.definition ?? {},
    );
    assert.ok('strong_motion' in extensions);
    assert.deepEqual([definition['headline'], extensions], [headline, splitRuleExtensions(quorum).extensions]);
  }

  async #run(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await runTelltale(args, this.#platform.settingsOf('api'));
    assert.equal(code, 0, stderr);
    return stdout;
  }
}
