import { z } from 'zod';
import { compareSchemas, type Direction, type Schema } from './compare-schemas.ts';

const reference = z.object({ $ref: z.string() }).transform(({ $ref }) => $ref.slice($ref.lastIndexOf('/') + 1));
const documentSchema = z.object({
  channels: z.record(z.string(), z.object({ address: z.string() })),
  operations: z.record(
    z.string(),
    z.object({ action: z.enum(['send', 'receive']), channel: reference, messages: z.array(reference) }),
  ),
  components: z.object({ messages: z.record(z.string(), z.object({ payload: z.custom<Schema>() })) }),
});

interface Message {
  /** Such as `/ws/alerts send hello`, from the server's point of view. */
  readonly id: string;
  readonly direction: Direction;
  readonly payload: Schema;
}

export function listMessages(document: unknown): readonly Message[] {
  const { channels, operations, components } = documentSchema.parse(document);
  return Object.values(operations).flatMap(({ action, channel, messages }) =>
    messages.map((name): Message => {
      const [address, payload] = [channels[channel]?.address, components.messages[name]?.payload];
      if (address === undefined || payload === undefined) throw new Error(`${channel}/${name} is not defined`);
      const output = name === 'alert' ? 'alert-output' : 'output';
      return { id: `${address} ${action} ${name}`, direction: action === 'receive' ? 'input' : output, payload };
    }),
  );
}

/** Lists the changes between two AsyncAPI documents that break a client of the first. */
export function compareAsyncApi(released: unknown, current: unknown): string[] {
  const messages = listMessages(current);
  return listMessages(released).flatMap(({ id, direction, payload }) => {
    const now = messages.find((message) => message.id === id);
    return now === undefined ? [`${id}: removed`] : compareSchemas(payload, now.payload, direction, id);
  });
}
