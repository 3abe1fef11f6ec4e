import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { DetectionReplay, type ReplayPack } from '../../../../../core/detection/engine/detection-replay.ts';
import { readRecordedDataset } from '../../../../../measure/bench/detection/network-folder.ts';
import { recordedPacks, RECORDINGS } from '../../../../support/recorded-packs.ts';
import { aligned, LAYOUTS, shippedRules, type Layout } from '../../../../support/axis-layouts.ts';

const OPENEEW = join(RECORDINGS, 'openeew');
/** All six recordings instead of the first. */
const IS_FULL = process.env['TELLTALE_TEST_FULL_REPLAY'] === 'true';

test(
  'recorded earthquakes raise the same alerts in every layout, and none when late',
  { skip: !existsSync(OPENEEW) },
  async () => {
    const { devices, quakes } = readRecordedDataset(OPENEEW);
    for (const { path, recording, originUs } of IS_FULL ? quakes : quakes.slice(0, 1)) {
      const packs: ReplayPack[] = [];
      // Long enough for the rule to settle, and to detect.
      for await (const pack of recordedPacks(path)) if (Math.abs(pack.arrivedUs - originUs) < 40e6) packs.push(pack);
      const raisedAt = (layout: Layout, delayUs = 0): readonly number[] => {
        const run = new DetectionReplay(shippedRules(), devices);
        return packs
          .flatMap(({ device, arrivedUs, readings }) =>
            layout(readings).flatMap((part) => run.receive({ device, arrivedUs: arrivedUs + delayUs, readings: part })),
          )
          .flatMap(({ of, nowUs, transition }) => (of === 'quorum' && transition.kind === 'raised' ? [nowUs] : []));
      };
      const raised = raisedAt(aligned);
      assert.notDeepEqual(raised, [], recording);
      for (const [name, layout] of Object.entries(LAYOUTS))
        assert.deepEqual(raisedAt(layout), raised, `${recording} ${name}`);
      assert.deepEqual(raisedAt(aligned, 90e6), [], `${recording} 90 s late`);
    }
  },
);
