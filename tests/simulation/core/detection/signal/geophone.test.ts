import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { DetectionReplay, type ReplayPack } from '../../../../../core/detection/engine/detection-replay.ts';
import { readRecordedDataset } from '../../../../../measure/bench/detection/network-folder.ts';
import { asShakePacks, type StationModel } from '../../../../support/geophone-packs.ts';
import { recordedPacks, RECORDINGS } from '../../../../support/recorded-packs.ts';
import { earthquakeRules } from '../../../../support/simulated-stations.ts';
import { skipWithout } from '../../../../support/outside-data.ts';
import { sweep } from '../../../../support/sweeps.ts';

const OPENEEW = join(RECORDINGS, 'openeew');
/** The models that the stations of a network have, in turn. */
const FLEETS = sweep<readonly (readonly StationModel[])[]>({
  sample: [['1D'], ['3D']],
  whole: [['1D'], ['3D'], ['accelerometer', '4D', '1D']],
});

test('Shakes of every model detect a recorded earthquake', { skip: skipWithout(OPENEEW) }, async () => {
  const { devices, quakes } = readRecordedDataset(OPENEEW);
  const recorded = quakes.find(({ recording }) => recording === '2017_12_25');
  assert.ok(recorded !== undefined);
  const packs: ReplayPack[] = [];
  for await (const pack of recordedPacks(recorded.path)) {
    if (Math.abs(pack.arrivedUs - recorded.originUs) < 30e6) packs.push(pack);
  }
  const detect = (...models: readonly StationModel[]) => {
    const replay = new DetectionReplay(earthquakeRules(), devices);
    return asShakePacks(packs, (device) => models[Number(device) % models.length] ?? '1D')
      .flatMap((pack) => replay.receive(pack))
      .flatMap((each) => (each.of === 'quorum' ? [each] : []));
  };
  const reference = detect('accelerometer');
  assert.deepEqual(detect('4D'), reference, 'a 4D votes once, with its accelerometer');
  for (const models of FLEETS) {
    const transitions = detect(...models);
    const raised = transitions.filter(({ transition }) => transition.kind === 'raised');
    assert.equal(raised.length, 1, models.join());
    assert.ok(Number(raised[0]?.nowUs) - Number(reference[0]?.nowUs) < 1.5e6, models.join());
    const magnitude = transitions.at(-1)?.transition.evidence.shaking?.magnitude;
    assert.ok(Math.abs(Number(magnitude) - recorded.magnitude) <= 0.5, `${models.join()}: M${magnitude}`);
  }
});
