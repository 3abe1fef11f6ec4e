import { LINE_ICONS } from './line-icons.ts';

/** SVG symbols for all icons. Render it once per document. */
export function IconSprite() {
  return (
    <svg width="0" height="0" class="sprite" aria-hidden="true">
      <defs>
        <symbol id="i-extreme" viewBox="0 0 16 16">
          <path
            fill="currentColor"
            fill-rule="evenodd"
            d="M4.9 1h6.2L15 4.9v6.2L11.1 15H4.9L1 11.1V4.9zM5 4l.3 5h1.4L7 4zm4 0 .3 5h1.4L11 4zm-3 6.2a1 1 0 1 0 0 2 1 1 0 0 0 0-2zm4 0a1 1 0 1 0 0 2 1 1 0 0 0 0-2z"
          />
        </symbol>
        <symbol id="i-severe" viewBox="0 0 16 16">
          <path
            fill="currentColor"
            fill-rule="evenodd"
            d="M8 1.2 15.6 14.6H.4zM7 5.6l.3 4.4h1.4L9 5.6zm1 5.5a1 1 0 1 0 0 2 1 1 0 0 0 0-2z"
          />
        </symbol>
        <symbol id="i-moderate" viewBox="0 0 16 16">
          <path
            fill="currentColor"
            fill-rule="evenodd"
            d="M8 .6 15.4 8 8 15.4.6 8zM7 4.4l.3 4.4h1.4L9 4.4zm1 5.4a1 1 0 1 0 0 2 1 1 0 0 0 0-2z"
          />
        </symbol>
        <symbol id="i-minor" viewBox="0 0 16 16">
          <rect x="2.5" y="2.5" width="11" height="11" rx="1.5" fill="currentColor" />
        </symbol>
        <symbol id="i-unknown" viewBox="0 0 16 16">
          <rect
            x="2.2"
            y="2.2"
            width="11.6"
            height="11.6"
            rx="1.5"
            fill="none"
            stroke="currentColor"
            stroke-width="1.5"
          />
          <path
            d="M6.2 6.4a1.8 1.8 0 1 1 2.6 1.6c-.6.3-.8.6-.8 1.1M8 11v.2"
            fill="none"
            stroke="currentColor"
            stroke-width="1.5"
            stroke-linecap="round"
          />
        </symbol>
        <symbol id="i-severe-o" viewBox="0 0 16 16">
          <path
            d="M8 2.4 14.3 13.7H1.7z"
            fill="none"
            stroke="currentColor"
            stroke-width="1.5"
            stroke-dasharray="3 1.6"
            stroke-linejoin="round"
          />
        </symbol>
        <symbol id="i-moderate-o" viewBox="0 0 16 16">
          <path
            d="M8 1.8 14.2 8 8 14.2 1.8 8z"
            fill="none"
            stroke="currentColor"
            stroke-width="1.5"
            stroke-dasharray="3 1.6"
          />
        </symbol>
        <symbol id="i-online" viewBox="0 0 16 16">
          <circle cx="8" cy="8" r="6" fill="currentColor" />
        </symbol>
        <symbol id="i-late" viewBox="0 0 16 16">
          <circle cx="8" cy="8" r="5.5" fill="none" stroke="currentColor" stroke-width="2" />
          <path d="M8 2.5a5.5 5.5 0 0 1 0 11z" fill="currentColor" />
        </symbol>
        <symbol id="i-silent" viewBox="0 0 16 16">
          <circle cx="8" cy="8" r="5.5" fill="none" stroke="currentColor" stroke-width="2.5" />
        </symbol>
        <symbol id="i-disabled" viewBox="0 0 16 16">
          <circle cx="8" cy="8" r="5.5" fill="none" stroke="currentColor" stroke-width="1.5" />
          <path d="m4.5 11.5 7-7" stroke="currentColor" stroke-width="1.5" />
        </symbol>
        <symbol id="i-check" viewBox="0 0 16 16">
          <path
            d="m3 8.5 3.3 3.3L13 4.8"
            fill="none"
            stroke="currentColor"
            stroke-width="1.8"
            stroke-linecap="round"
            stroke-linejoin="round"
          />
        </symbol>
        <symbol id="i-cross" viewBox="0 0 16 16">
          <path d="m4 4 8 8m0-8-8 8" stroke="currentColor" stroke-width="1.6" stroke-linecap="round" />
        </symbol>
        <symbol id="i-plus" viewBox="0 0 16 16">
          <path d="M8 3v10M3 8h10" stroke="currentColor" stroke-width="1.6" stroke-linecap="round" />
        </symbol>
        <symbol id="i-minus" viewBox="0 0 16 16">
          <path d="M3 8h10" stroke="currentColor" stroke-width="1.6" stroke-linecap="round" />
        </symbol>
        <symbol id="i-theme" viewBox="0 0 16 16">
          <circle cx="8" cy="8" r="5.8" fill="none" stroke="currentColor" stroke-width="1.4" />
          <path d="M8 2.2a5.8 5.8 0 0 1 0 11.6z" fill="currentColor" />
        </symbol>
        <symbol id="i-bell" viewBox="0 0 16 16">
          <path
            d="M2.5 11.5h11L12 9.5v-3a4 4 0 0 0-8 0v3zM6.5 14h3"
            fill="none"
            stroke="currentColor"
            stroke-width="1.5"
            stroke-linecap="round"
            stroke-linejoin="round"
          />
        </symbol>
        <symbol id="i-mail" viewBox="0 0 16 16">
          <rect x="1.7" y="3.5" width="12.6" height="9" rx="1.5" fill="none" stroke="currentColor" stroke-width="1.4" />
          <path d="m2.2 4.5 5.8 4.3 5.8-4.3" fill="none" stroke="currentColor" stroke-width="1.4" />
        </symbol>
        <symbol id="i-push" viewBox="0 0 16 16">
          <path
            d="M8 2a4 4 0 0 0-4 4v2.5L2.7 11h10.6L12 8.5V6a4 4 0 0 0-4-4zM6.5 13a1.6 1.6 0 0 0 3 0"
            fill="none"
            stroke="currentColor"
            stroke-width="1.4"
            stroke-linejoin="round"
            stroke-linecap="round"
          />
        </symbol>
        <symbol id="i-hook" viewBox="0 0 16 16">
          <path
            d="M6 5 2.5 8 6 11m4-6 3.5 3L10 11"
            fill="none"
            stroke="currentColor"
            stroke-width="1.5"
            stroke-linecap="round"
            stroke-linejoin="round"
          />
        </symbol>
        <symbol id="i-clock" viewBox="0 0 16 16">
          <circle cx="8" cy="8" r="5.8" fill="none" stroke="currentColor" stroke-width="1.4" />
          <path d="M8 4.8V8l2.2 1.6" fill="none" stroke="currentColor" stroke-width="1.4" stroke-linecap="round" />
        </symbol>
        <symbol id="i-battery" viewBox="0 0 16 16">
          <path d="M1 4h12v8H1zM15 6.5v3M3.6 6v4" fill="none" stroke="currentColor" stroke-width="1.6" />
        </symbol>
        <symbol id="i-map" viewBox="0 0 16 16">
          <path
            d="m1.8 4 4-1.7 4.4 1.7 4-1.7v9.7l-4 1.7-4.4-1.7-4 1.7zM5.8 2.3V12M10.2 4v9.7"
            fill="none"
            stroke="currentColor"
            stroke-width="1.3"
            stroke-linejoin="round"
          />
        </symbol>
        <symbol id="i-list" viewBox="0 0 16 16">
          <path d="M2.5 4h11M2.5 8h11M2.5 12h7" stroke="currentColor" stroke-width="1.5" stroke-linecap="round" />
        </symbol>
        <symbol id="i-device" viewBox="0 0 16 16">
          <circle cx="8" cy="8" r="1.8" fill="currentColor" />
          <path
            d="M4.8 4.8a4.5 4.5 0 0 0 0 6.4m6.4-6.4a4.5 4.5 0 0 1 0 6.4M2.7 2.7a7.5 7.5 0 0 0 0 10.6M13.3 2.7a7.5 7.5 0 0 1 0 10.6"
            fill="none"
            stroke="currentColor"
            stroke-width="1.3"
            stroke-linecap="round"
          />
        </symbol>
        <symbol id="i-search" viewBox="0 0 16 16">
          <circle cx="7" cy="7" r="4.5" fill="none" stroke="currentColor" stroke-width="1.5" />
          <path d="m10.5 10.5 3.5 3.5" stroke="currentColor" stroke-width="1.5" stroke-linecap="round" />
        </symbol>
        <symbol id="i-copy" viewBox="0 0 16 16">
          <rect x="5.5" y="5.5" width="8" height="8" rx="1.5" fill="none" stroke="currentColor" stroke-width="1.4" />
          <path
            d="M10.5 3.2A1.4 1.4 0 0 0 9.2 2.5H4A1.5 1.5 0 0 0 2.5 4v5.2c0 .6.3 1 .8 1.3"
            fill="none"
            stroke="currentColor"
            stroke-width="1.4"
          />
        </symbol>
        <symbol id="i-wave" viewBox="0 0 16 16">
          <path
            d="M1 8h2.2l1.4-4.5 2.6 9 2.4-7.2L11 8h4"
            fill="none"
            stroke="currentColor"
            stroke-width="1.5"
            stroke-linecap="round"
            stroke-linejoin="round"
          />
        </symbol>
        <symbol id="i-key" viewBox="0 0 16 16">
          <circle cx="5" cy="8" r="2.8" fill="none" stroke="currentColor" stroke-width="1.4" />
          <path
            d="M7.8 8H14v2.6M11.2 8v2"
            fill="none"
            stroke="currentColor"
            stroke-width="1.4"
            stroke-linecap="round"
            stroke-linejoin="round"
          />
        </symbol>
        <symbol id="i-stop" viewBox="0 0 16 16">
          <circle cx="8" cy="8" r="5.8" fill="none" stroke="currentColor" stroke-width="1.4" />
          <path d="M5.2 8h5.6" stroke="currentColor" stroke-width="1.6" stroke-linecap="round" />
        </symbol>
        <symbol id="i-globe" viewBox="0 0 16 16">
          <circle cx="8" cy="8" r="5.8" fill="none" stroke="currentColor" stroke-width="1.4" />
          <path
            d="M2.5 8h11M8 2.2c2 1.7 2.8 3.6 2.8 5.8S10 12.1 8 13.8C6 12.1 5.2 10.2 5.2 8S6 3.9 8 2.2z"
            fill="none"
            stroke="currentColor"
            stroke-width="1.3"
          />
        </symbol>
        <symbol id="i-loop" viewBox="0 0 16 16">
          <path
            d="M12.8 6.2A5.2 5.2 0 0 0 3.2 5.6M3.2 9.8a5.2 5.2 0 0 0 9.6.6M3 2.8v3h3M13 13.2v-3h-3"
            fill="none"
            stroke="currentColor"
            stroke-width="1.4"
            stroke-linecap="round"
            stroke-linejoin="round"
          />
        </symbol>
        <symbol id="i-next" viewBox="0 0 16 16">
          <path
            d="m6 3.5 4.5 4.5L6 12.5"
            fill="none"
            stroke="currentColor"
            stroke-width="1.6"
            stroke-linecap="round"
            stroke-linejoin="round"
          />
        </symbol>
        <symbol id="i-extreme-o" viewBox="0 0 16 16">
          <path
            d="M5.200 1.800h5.600l3.400 3.400v5.600l-3.400 3.400H5.200l-3.400-3.400V5.200z"
            fill="none"
            stroke="currentColor"
            stroke-width="1.5"
            stroke-dasharray="3 1.6"
          />
        </symbol>
        <symbol id="i-minor-o" viewBox="0 0 16 16">
          <rect
            x="2.5"
            y="2.5"
            width="11"
            height="11"
            rx="1.5"
            fill="none"
            stroke="currentColor"
            stroke-width="1.5"
            stroke-dasharray="3 1.6"
          />
        </symbol>
        {Object.entries(LINE_ICONS).map(([name, path]) => (
          <symbol key={name} id={`i-${name}`} viewBox="0 0 16 16">
            <path
              d={path}
              fill="none"
              stroke="currentColor"
              stroke-width="1.35"
              stroke-linecap="round"
              stroke-linejoin="round"
            />
          </symbol>
        ))}
      </defs>
    </svg>
  );
}
