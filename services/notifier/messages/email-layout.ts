import { SafeHtml, html } from '../../../platform/sending/mail/html.ts';
import type { CapStatus, Severity } from '../../../core/alerts/alert.ts';

/** Email styles are inline, because many email clients strip style sheets. */
export const EMAIL_FONT = new SafeHtml(
  "font-family:system-ui,-apple-system,'Segoe UI',Roboto,Helvetica,Arial,sans-serif;",
);

const SEVERITY_STYLES: Readonly<
  Record<Severity, { readonly fill: string; readonly ink: string; readonly shape: string }>
> = {
  Extreme: { fill: '#8f1d1d', ink: '#8f1d1d', shape: '◆' },
  Severe: { fill: '#bf310a', ink: '#b02a05', shape: '▲' },
  Moderate: { fill: '#8a5300', ink: '#7d4b00', shape: '◆' },
  Minor: { fill: '#0a5cad', ink: '#0a5cad', shape: '●' },
  Unknown: { fill: '#5a6570', ink: '#434d57', shape: '●' },
};
/** Neutral, because an ended alert is not necessarily good news. */
const ENDED_ALERT_STYLE = { fill: '#5a6570', ink: '#434d57', shape: '' };
const ALL_CLEAR_STYLE = { fill: '#17714f', ink: '#17714f', shape: '✓' };
const EXERCISE_STYLE = { fill: '#f1edfb', ink: '#5b3fa8', shape: '' };

const alertStyleOf = (status: CapStatus, severity: Severity) =>
  status === 'Actual' ? SEVERITY_STYLES[severity] : EXERCISE_STYLE;

export function contentStyleOf(content: {
  readonly alert: { readonly status: CapStatus; readonly severity: Severity };
  readonly outcome: string | undefined;
  readonly isAllClear?: boolean;
}) {
  if (content.outcome === undefined) return alertStyleOf(content.alert.status, content.alert.severity);
  return content.isAllClear === true ? ALL_CLEAR_STYLE : ENDED_ALERT_STYLE;
}

const DARK_MODE_CSS = html`@media (prefers-color-scheme: dark) { .back { background: #0d1013 !important; } .card {
background: #14181c !important; } .t1 { color: #e8ecef !important; } .t2 { color: #b3bdc6 !important; } .ink { color:
#ff8d66 !important; } .rule { border-color: #272d33 !important; } .link { color: #7ab5ff !important; } .plain {
background: #14181c !important; color: #e8ecef !important; border-color: #6b7681 !important; } }`;

export interface EmailLayout {
  readonly language: string;
  readonly title: string;
  /** Preheader text, which inboxes show next to the subject. */
  readonly preview: string;
  readonly rows: readonly SafeHtml[];
}

export function renderEmailLayout({ language, title, preview, rows }: EmailLayout): string {
  return html`<!doctype html>
    <html lang="${language}">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content="light dark" />
        <title>${title}</title>
        <style>
          ${DARK_MODE_CSS}
        </style>
      </head>
      <body class="back" style="margin:0;padding:0;background:#f4f5f7">
        <div style="display:none;max-height:0;overflow:hidden">${preview}</div>
        <table
          role="presentation"
          class="back"
          width="100%"
          cellpadding="0"
          cellspacing="0"
          border="0"
          bgcolor="#f4f5f7"
          style="background:#f4f5f7"
        >
          <tr>
            <td align="center" style="padding:16px 8px">
              <table
                role="presentation"
                class="card"
                width="100%"
                cellpadding="0"
                cellspacing="0"
                border="0"
                bgcolor="#ffffff"
                style="max-width:560px;background:#ffffff"
              >
                ${rows}
              </table>
            </td>
          </tr>
        </table>
      </body>
    </html>`.text;
}

/** Banner for exercises and tests, styled so that it cannot be mistaken for an actual alert. */
export const exerciseBanner = (text: string): SafeHtml =>
  html`<tr>
    <td
      bgcolor="${EXERCISE_STYLE.fill}"
      style="padding:10px 20px;background:${EXERCISE_STYLE.fill};border:2px dashed ${EXERCISE_STYLE.ink};color:${EXERCISE_STYLE.ink};${EMAIL_FONT}font-size:16px;line-height:24px;font-weight:700"
    >
      ${text}
    </td>
  </tr>`;

export const emailHeading = (title: string): SafeHtml =>
  html`<h1 class="t1" style="margin:0;color:#12161a;${EMAIL_FONT}font-size:22px;line-height:28px;font-weight:600">
    ${title}
  </h1>`;

export const emailParagraph = (text: string): SafeHtml =>
  html`<p class="t2" style="margin:8px 0 0;color:#434d57;${EMAIL_FONT}font-size:15px;line-height:22px">${text}</p>`;

export const emailParagraphs = (...texts: readonly (string | undefined)[]): readonly SafeHtml[] =>
  texts.flatMap((text) => (text ? emailParagraph(text) : []));

export const emailCallout = (text: string): SafeHtml =>
  html`<p class="t1" style="margin:12px 0 0;color:#12161a;${EMAIL_FONT}font-size:18px;line-height:24px;font-weight:700">
    ${text}
  </p>`;

export const emailButton = (text: string, url: string, isMain: boolean): SafeHtml =>
  isMain
    ? html`<td bgcolor="#0a5cad" style="background:#0a5cad;border-radius:6px">
          <a
            href="${url}"
            style="display:inline-block;padding:12px 24px;color:#ffffff;${EMAIL_FONT}font-size:15px;line-height:20px;font-weight:600;text-decoration:none"
            >${text}</a
          >
        </td>
        <td width="8"></td>`
    : html`<td class="plain" style="border:1px solid #7d8791;border-radius:6px">
        <a
          href="${url}"
          class="t1"
          style="display:inline-block;padding:11px 16px;color:#12161a;${EMAIL_FONT}font-size:15px;line-height:20px;font-weight:500;text-decoration:none"
          >${text}</a
        >
      </td>`;

export const emailButtonRow = (cells: readonly SafeHtml[]): SafeHtml =>
  html`<tr>
    <td style="padding:16px 20px 0">
      <table role="presentation" cellpadding="0" cellspacing="0" border="0">
        <tr>
          ${cells}
        </tr>
      </table>
    </td>
  </tr>`;

export const emailFooter = (lines: readonly SafeHtml[]): SafeHtml =>
  html`<tr>
    <td class="t2" style="padding:20px;color:#5a6570;${EMAIL_FONT}font-size:12px;line-height:18px">
      ${lines.map((line, index) => (index === 0 ? line : html`<br />${line}`))}
    </td>
  </tr>`;

export const emailLink = (text: string, url: string): SafeHtml =>
  html`<a href="${url}" class="link" style="color:#0a5cad">${text}</a>`;
