import { unescape } from 'node:querystring';

/** A topic's URL is its server's root, which may have a path, followed by the topic's name. */
export function splitTopicUrl(topicUrl: URL | string): { readonly root: URL; readonly topic: string } {
  const root = new URL(topicUrl);
  const topic = unescape(root.pathname.replace(/\/+$/, '').split('/').at(-1) ?? '');
  root.pathname = root.pathname.replace(/[^/]*\/*$/, '');
  return { root, topic };
}
