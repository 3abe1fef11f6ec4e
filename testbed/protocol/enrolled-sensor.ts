import assert from 'node:assert/strict';
import { eventually } from '../eventually.ts';
import { deliver } from './deliver.ts';
import { apiKeyOf, enrolment, getRequest, parseAnswer } from './enrolling.ts';
import { send, type RawResponse } from './raw-http.ts';
import { SignedDevice } from './signed-device.ts';

export interface EnrolledSensor {
  /** Signs and posts SenML records. */
  post(records: unknown): Promise<RawResponse>;
}

/** New hardware: generates a key pair and enrols it with the token, as docs/protocol.md describes. */
export async function enrolSensor(ingestPort: number, id: string, token: string): Promise<EnrolledSensor> {
  const device = new SignedDevice(id);
  const response = await send(ingestPort, enrolment(device, token));
  const answer = parseAnswer(response, response.status === 202 ? 202 : 201);
  if (answer.state !== 'done') {
    await eventually(async () => {
      assert.equal(parseAnswer(await send(ingestPort, getRequest(answer.location)), 200).state, 'done');
    });
  }
  const apiKey = apiKeyOf(answer).text;
  return { post: (records) => deliver(ingestPort, device.request({ apiKey, body: JSON.stringify(records) })) };
}
