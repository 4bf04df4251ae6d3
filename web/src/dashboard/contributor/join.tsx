import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { send } from '../api.ts';
import { Action, Field } from '../forms.tsx';
import { type PageProps, Section, Verbatim } from '../parts.tsx';

const quoted = (word: string): string =>
  /^[\w:/.-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

function Invitation({ onToken }: { onToken: (token: string) => void }): VNode {
  const [user, setUser] = useState('');
  const run = async (): Promise<string> => {
    onToken(
      (
        await send<{ token: string }>('POST', '/tokens', {
          scope: 'node',
          user,
          label: 'invitation',
        })
      ).token,
    );
    return `The command above now has a token of ${user}. It is not shown again.`;
  };
  return (
    <Section title="Invite a contributor">
      <Action label="Create token" run={run}>
        <Field label="Contributor's name" value={user} onChange={setUser} required />
      </Action>
    </Section>
  );
}

export function Join({ info }: PageProps): VNode {
  const [token, setToken] = useState('');
  const url = `${location.origin}${location.pathname.replace(/\/$/, '')}`;
  const command = `nexa agent join ${quoted(url)} --token ${quoted(token.trim() || 'TOKEN')} && nexa agent run`;
  return (
    <>
      <p class="lead">
        An agent runs other people's jobs on your Linux machine, and earns credits. It runs as an
        ordinary user, makes only outbound connections, and keeps each job in a sandbox without your
        files or network.
      </p>
      <Section title="One command">
        <p>
          Install the package <code>nexapod-agent</code>, and ask an administrator for a token with
          the scope <code>node</code>.
        </p>
        <div class="row">
          <Field label="Your token" value={token} onChange={setToken} placeholder="nexa_…" />
        </div>
        <Verbatim>{command}</Verbatim>
        <Action
          label="Copy"
          run={() => navigator.clipboard.writeText(command).then(() => 'Copied.')}
        />
        <p>
          The machine then appears under <a href="#/my-nodes">My nodes</a>. It offers half of its
          cores and memory at any hour; options such as <code>--cores 2</code> and{' '}
          <code>--hours 22:00-06:00</code> change that. Joining takes a stake from your credits,
          which a wrong result can cost.
        </p>
      </Section>
      {info.admin && <Invitation onToken={setToken} />}
    </>
  );
}
