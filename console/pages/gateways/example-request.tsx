import { Fragment } from 'preact';
import type { Gateway } from '../../../contracts/api/gateways.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { exampleRequests } from './gateway-command.ts';
import { hasOnlyFeeds } from './gateway-status.tsx';

interface ExampleRequestProps {
  readonly gateways: readonly Gateway[];
  readonly isOpen: boolean;
}

export function ExampleRequest({ gateways, isOpen }: ExampleRequestProps) {
  const t = gatewayTexts.value.example;
  const shown = gateways.filter((gateway) => !hasOnlyFeeds(gateway));
  if (shown.length === 0) return null;
  return (
    <details class="disclosure" open={isOpen}>
      <summary>{t.title}</summary>
      <div class="example">
        {shown.map(({ id, status }) => {
          const requests = exampleRequests(status?.inputs ?? []);
          return (
            <Fragment key={id}>
              {requests.length === 0 && <p class="small soft">{t.noInput(id)}</p>}
              {requests.map(({ kind, command }) => (
                <Fragment key={command}>
                  <p class="small soft">{t[kind](id)}</p>
                  <CopyableCode text={command} />
                </Fragment>
              ))}
            </Fragment>
          );
        })}
      </div>
    </details>
  );
}
