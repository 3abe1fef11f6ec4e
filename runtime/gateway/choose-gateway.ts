import { createLocalOperator } from '../../control/actor.ts';
import { addGateway } from '../../control/fleet/gateways/change-gateways.ts';
import { authenticateGateway } from '../../control/fleet/gateways/serve-gateway.ts';
import type { DatabaseStore } from '../../control/stores.ts';
import { readEnrolment } from '../../services/gateway/setup.ts';
import { CommandFailure } from '../process/failure.ts';

interface ChosenGateway {
  readonly id: string;
  /** The one-time token of a new gateway. */
  readonly token?: string;
  /** The revoked or unknown gateway that the directory held. */
  readonly replaced?: string | undefined;
}

/** Returns the id of the gateway in the directory, if the platform accepts its credential. */
export async function findEnrolledGateway(stores: DatabaseStore, directory: string): Promise<string | undefined> {
  const enrolment = await readEnrolment(directory);
  const known = enrolment && (await authenticateGateway(stores, enrolment.secret));
  return known?.ok === true ? known.value : undefined;
}

/** Reuses the gateway in the directory, or adds one. A name cannot be used twice, so later ones are numbered. */
export async function chooseGateway(stores: DatabaseStore, directory: string): Promise<ChosenGateway> {
  const enrolled = await findEnrolledGateway(stores, directory);
  if (enrolled !== undefined) return { id: enrolled };
  const replaced = (await readEnrolment(directory))?.gateway;
  for (let number = 1; ; number += 1) {
    const id = number === 1 ? 'local' : `local-${number}`;
    const added = await addGateway(stores, createLocalOperator('start', 'localhost'), { id });
    if (added.ok) return { id, token: added.value.token, replaced };
    if (added.error.code !== 'gateway-exists') throw new CommandFailure(added.error.detail);
  }
}
