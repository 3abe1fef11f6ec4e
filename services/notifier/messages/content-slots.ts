import type { SafeHtml } from '../../../platform/sending/mail/html.ts';

/** A message for a lock screen or a speaker. */
export interface ShortMessage {
  readonly title: string;
  readonly text: string;
  /** For a warning: its parts, from which an SMS takes what fits. */
  readonly warning?: ShortWarning;
}

export interface ShortWarning {
  readonly place: string | undefined;
  /** The first line of the text, with another name for the place. */
  readonly wordLead: (place: string | undefined) => string;
  /** The rule's own instruction. */
  readonly instruction: string | undefined;
  /** When the warning is out of date, in Unix milliseconds. */
  readonly endsMs: number;
}

export interface EmailWording {
  readonly subject: string;
  readonly text: string;
  /** What the HTML has between its heading and its buttons. */
  readonly body: readonly SafeHtml[];
  /** The time in the footer, if it is not to have seconds. */
  readonly sentAt?: string;
}

/** What a composer may add to an alert's content. */
export interface ContentSlots {
  readonly short?: ShortMessage | undefined;
  /** Replaces `title` in chats and on phones. */
  readonly chatTitle?: string | undefined;
  /** Replaces the severity in an email's banner. */
  readonly bannerLabel?: string | undefined;
  /** Replaces the usual email. It is called at the time of sending, so that a countdown is right. */
  readonly wordEmail?: (sentMs: number) => EmailWording;
  /** The last line of a text for the public, which channels must not truncate. */
  readonly disclaimer?: string;
  /** Whether the text names places from the gazetteer. */
  readonly hasPlaceNames?: boolean;
  /** A page that needs no sign-in, to which phones link. */
  readonly publicPage?: { readonly path: string; readonly url: string } | undefined;
  /** When the instruction is out of date, in Unix milliseconds, and the title from then on. */
  readonly expiry?: { readonly atMs: number; readonly title: string };
  /** Further fields of a webhook's body. */
  readonly machineFields?: object;
}
