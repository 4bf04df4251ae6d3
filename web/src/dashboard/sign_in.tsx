import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { type Fault, signInWithToken } from './api.ts';
import { Action, Field } from './forms.tsx';
import { Problem, Section, Verbatim } from './parts.tsx';

export function SignIn({ fault, onDone }: { fault?: Fault; onDone: () => Promise<void> }): VNode {
  const [token, setToken] = useState('');
  const run = async (): Promise<void> => {
    await signInWithToken(token.trim());
    await onDone();
  };
  return (
    <>
      {fault && <Problem fault={fault} />}
      <Section title="With an account on the cluster">
        <p>Run this command there, and open the link that it prints.</p>
        <Verbatim>nexa dashboard</Verbatim>
      </Section>
      <Section title="With a token">
        <p>
          Contributors and remote users get a token from an administrator. The browser does not keep
          it.
        </p>
        <Action label="Sign in" primary run={run}>
          <Field
            label="Token"
            value={token}
            onChange={setToken}
            placeholder="nexa_…"
            secret
            required
          />
        </Action>
      </Section>
    </>
  );
}
