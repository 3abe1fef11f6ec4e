import type { FuzzTarget } from './fuzz-target.ts';
import { cborTarget } from './targets/cbor.ts';
import { chunkCodecTarget } from './targets/chunks.ts';
import { coseTarget, jwsTarget } from './targets/envelopes.ts';
import { formulaTarget } from './targets/formula.ts';
import { headersTarget, mediaTypeTarget } from './targets/headers.ts';
import { httpSignatureTarget } from './targets/http-signature.ts';
import { addressTarget, identifierTarget, mqttTopicTarget, publicKeyTarget } from './targets/identifiers.ts';
import { lineProtocolTarget } from './targets/line-protocol.ts';
import { sensorFieldsTarget } from './targets/sensor-fields.ts';
import { streamEntryTarget, registryRequestTarget } from './targets/registry.ts';
import { senmlEquivalenceTarget, senmlCborTarget, senmlJsonTarget } from './targets/senml.ts';
import { structuredFieldsTarget } from './targets/structured-fields.ts';

export const FUZZ_TARGETS: readonly FuzzTarget[] = [
  headersTarget,
  mediaTypeTarget,
  structuredFieldsTarget,
  httpSignatureTarget,
  senmlJsonTarget,
  senmlCborTarget,
  senmlEquivalenceTarget,
  cborTarget,
  jwsTarget,
  coseTarget,
  mqttTopicTarget,
  identifierTarget,
  publicKeyTarget,
  addressTarget,
  registryRequestTarget,
  streamEntryTarget,
  chunkCodecTarget,
  lineProtocolTarget,
  sensorFieldsTarget,
  formulaTarget,
];
