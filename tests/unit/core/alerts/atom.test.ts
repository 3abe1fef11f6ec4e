import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderAtomFeed } from '../../../../core/alerts/atom.ts';

test('a feed names itself, and each alert with its times, its categories and its message', () => {
  const feed = renderAtomFeed({
    url: 'https://alerts.example/feed?a=1&b=2',
    title: 'Alerts',
    author: 'Harbour "office"',
    updatedUs: 1_795_252_274_123_999,
    entries: [
      {
        id: '3f0c6b1e-0000-8000-8000-000000000000',
        title: 'Flood & storm',
        summary: 'Two gauges',
        publishedUs: 1_795_252_273_000_000,
        updatedUs: 1_795_252_274_123_999,
        categories: ['Severe', 'a"b'],
        capUrl: 'https://alerts.example/cap/1?x="&y',
      },
    ],
  });
  assert.equal(
    feed,
    `<?xml version="1.0" encoding="UTF-8"?>
<feed xmlns="http://www.w3.org/2005/Atom">
<id>https://alerts.example/feed?a=1&amp;b=2</id>
<title>Alerts</title>
<updated>2026-11-21T09:11:14.123Z</updated>
<author><name>Harbour "office"</name></author>
<link rel="self" type="application/atom+xml" href="https://alerts.example/feed?a=1&amp;b=2"/>
<entry>
<id>urn:uuid:3f0c6b1e-0000-8000-8000-000000000000</id>
<title>Flood &amp; storm</title>
<published>2026-11-21T09:11:13.000Z</published>
<updated>2026-11-21T09:11:14.123Z</updated>
<category term="Severe"/>
<category term="a&quot;b"/>
<summary>Two gauges</summary>
<link rel="alternate" type="application/cap+xml" href="https://alerts.example/cap/1?x=&quot;&amp;y"/>
</entry>
</feed>
`,
  );
});
