import { RuleIndex } from '../detection/engine/rule-index.ts';
import { allowedBand, selectBandRules } from '../detection/rules/allowed-band.ts';
import { isLargeOffset, type ProbeOffset } from '../records/calibration.ts';
import { memoise } from './memoise.ts';
import type { RegistrySnapshot } from './rule-coverage-analyser.ts';

const probes = new WeakMap<RegistrySnapshot, (ProbeOffset & { id: string; name: string; isLarge: boolean })[]>();

/** The current calibration of each probe. */
export const calibratedProbes = (registry: RegistrySnapshot) =>
  memoise(probes, registry, () => {
    const index = new RuleIndex(registry.rules);
    return registry.devices.flatMap(({ id, name = id, zones, tags, metrics, labels, calibrations = [] }) =>
      calibrations
        .filter((each) => each.ended_at === null)
        .map((each) => {
          const unit = metrics.get(each.metric) ?? null;
          const band = allowedBand(selectBandRules(index.rulesFor(each.metric, { device: id, zones, tags })), unit);
          return {
            ...each,
            id,
            name: `${name} (${labels?.get(each.metric) ?? each.metric})`,
            isLarge: isLargeOffset(each.offset, unit, band),
          };
        }),
    );
  });
