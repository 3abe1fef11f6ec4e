import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { streamServerMessageSchema, type StreamServerMessage } from '../../contracts/alerts/alert-stream.ts';
import { eventually } from './eventually.ts';

interface Event {
  readonly id: string | undefined;
  readonly type: string;
  readonly data: StreamServerMessage;
}

/** Reads events as the HTML Standard says, section 9.2.6. */
export class EventReader implements Disposable {
  readonly response: IncomingMessage;
  readonly events: Event[] = [];
  lastEventId = '';
  retryMs: number | undefined;
  readonly ended: Promise<unknown>;
  #text = '';

  constructor(response: IncomingMessage) {
    this.response = response;
    response.setEncoding('utf8');
    response.on('data', (text: string) => this.#read(text));
    response.on('error', () => undefined);
    this.ended = new Promise((resolve) => response.once('close', resolve));
  }

  get subjects(): readonly string[] {
    return this.events.flatMap(({ type, data }) => (type === 'alert' && data.type === 'alert' ? data.subject : []));
  }

  #read(text: string): void {
    this.#text += text;
    for (let end = this.#text.indexOf('\n\n'); end >= 0; end = this.#text.indexOf('\n\n')) {
      const fields = new Map(
        this.#text
          .slice(0, end)
          .split('\n')
          .map((line) => [line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 2)]),
      );
      this.#text = this.#text.slice(end + 2);
      if (fields.has('retry')) this.retryMs = Number(fields.get('retry'));
      const id = fields.get('id');
      if (id !== undefined) this.lastEventId = id;
      const data = fields.get('data');
      if (data === undefined) continue;
      this.events.push({
        id,
        type: fields.get('event') ?? '',
        data: streamServerMessageSchema.parse(JSON.parse(data)),
      });
    }
  }

  async told(type: string): Promise<StreamServerMessage> {
    return await eventually(() => {
      const event = this.events.findLast((each) => each.type === type);
      assert.ok(event, `no ${type}`);
      return event.data;
    });
  }

  [Symbol.dispose](): void {
    this.response.destroy();
  }
}

/** A connection to a stream of events, which has let it in. */
export async function openEvents(url: string, headers: Readonly<Record<string, string>> = {}): Promise<EventReader> {
  const request = get(url, { headers: { accept: 'text/event-stream', ...headers } });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  assert.equal(response.statusCode, 200);
  assert.equal(response.headers['content-type'], 'text/event-stream');
  return new EventReader(response);
}
