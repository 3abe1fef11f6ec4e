import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';

/** Channels whose replies one request fetches, such as the topics of a server or the chats of a bot. */
export interface Inbox {
  readonly key: string;
  /** Those that are read now. */
  readonly channels: readonly [StoredChannel, ...StoredChannel[]];
  /** Pushover's receipts of those questions, and the token that each stands for. */
  readonly receipts: ReadonlyMap<string, string>;
  /**
   * Acknowledges what a token answers, and returns whether it was valid. If it rejects, the reply must be read again.
   *
   * @param isSource whether the reply came from this channel's destination
   */
  readonly take: (token: string, isSource: (channel: StoredChannel) => boolean) => Promise<boolean>;
}

/** Fetches the presses of a provider's Acknowledge button. */
export interface ReplyReader {
  /** The time from the start of one read of an inbox to the next. */
  readonly intervalS: number;
  /** Also read without a question, because the app waits for an answer to each press. */
  readonly isAlwaysRead?: boolean;
  inboxKeyOf(channel: StoredChannel): string;
  /** Returns the failure, if there is one. */
  read(inbox: Inbox): Promise<string | undefined>;
  /** Returns the cause and fix if the provider refuses what replies need. */
  test?(channel: StoredChannel): Promise<string | undefined>;
}

/** Returns undefined unless the channel takes replies. */
export type FindReplyReader = (channel: StoredChannel) => ReplyReader | undefined;
