import { useRef, useState } from 'preact/hooks';
import { texts } from '../i18n/texts.ts';
import { Icon } from './icon.tsx';

const COPIED_FEEDBACK_MS = 2000;

/** The Clipboard API needs a secure context. The fallback leaves the text selected, so it can also be copied manually. */
async function copyContents(element: HTMLElement): Promise<boolean> {
  if (isSecureContext) {
    await navigator.clipboard.writeText(element.textContent);
    return true;
  }
  getSelection()?.selectAllChildren(element);
  // oxlint-disable-next-line typescript/no-deprecated -- the only way to copy over plain HTTP
  return document.execCommand('copy');
}

export function CopyableCode({ text }: { readonly text: string }) {
  const t = texts.value.devices;
  const [isCopied, setCopied] = useState(false);
  const code = useRef<HTMLElement>(null);
  const copy = async (): Promise<void> => {
    setCopied(code.current !== null && (await copyContents(code.current)));
    setTimeout(() => setCopied(false), COPIED_FEEDBACK_MS);
  };
  return (
    <div class="command">
      <code ref={code}>{text}</code>
      <button
        type="button"
        class="btn bare square"
        aria-label={isCopied ? t.copied : t.copy}
        onClick={() => void copy().catch(() => undefined)}
      >
        <Icon name={isCopied ? 'check' : 'copy'} />
      </button>
    </div>
  );
}
