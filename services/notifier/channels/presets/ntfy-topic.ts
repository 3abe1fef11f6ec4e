import { unescape } from 'node:querystring';

/** A topic's URL is its server's root, which may have a path, followed by the topic's name. */
export function splitTopicUrl(topicUrl: URL | string): { readonly root: URL; readonly topic: string } {
  const root = new URL(topicUrl);
  const topic = unescape(root.pathname.replace(/\/+$/, '').split('/').at(-1) ?? '');
  root.pathname = root.pathname.replace(/[^/]*\/*$/, '');
  return { root, topic };
}

/** Marks what the Acknowledge button posts, so that the server can filter out junk. */
export const REPLY_TAG = 'telltale';

export const replyTopicOf = (topicUrl: URL): string => `${splitTopicUrl(topicUrl).topic}-reply`;

/** Has none of the channel's query, which may contain its login. */
export const replyButtonUrlOf = (topicUrl: URL): string =>
  new URL(`./${encodeURIComponent(replyTopicOf(topicUrl))}?tags=${REPLY_TAG}&firebase=no`, splitTopicUrl(topicUrl).root)
    .href;
