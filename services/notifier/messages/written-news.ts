import { describeNews, type AlertNews, type NewsContext } from './alert-news.ts';
import type { RecipientAlert } from './recipient-alert.ts';

/** What is said of an alert is written once for all who hear the same. */
export class WrittenNews {
  readonly #written = new WeakMap<RecipientAlert, Map<string, AlertNews>>();

  of(alert: RecipientAlert, context: NewsContext): AlertNews {
    const key = Object.values(context).join(' ');
    const known = this.#written.get(alert) ?? new Map<string, AlertNews>();
    this.#written.set(alert, known);
    const news = known.get(key) ?? describeNews(alert, context);
    known.set(key, news);
    return news;
  }
}
