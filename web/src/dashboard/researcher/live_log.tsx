// The end of a running replica's log.

import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { faultOf, get, withQuery } from '../api.ts';
import { Field } from '../forms.tsx';
import type { Loading } from '../live.ts';
import { Loaded, Section, State, Verbatim } from '../parts.tsx';

interface Part {
  replica?: number;
  attempt?: number;
  run?: number;
  offset: number;
  data: string;
}

const keptCharacters = 16_384;

function useTail(job: number, stream: string): Loading<string> {
  const [state, setState] = useState<Loading<string>>({});
  useEffect(() => {
    let isCurrent = true;
    const follow = async (): Promise<void> => {
      const decoder = new TextDecoder();
      let [text, offset, source] = ['', 0, ''];
      let run: number | undefined;
      while (isCurrent) {
        const part = await get<Part>(withQuery(`/jobs/${job}/tail`, { stream, offset }));
        const bytes = Uint8Array.from(atob(part.data), (one) => one.charCodeAt(0));
        const isRestarted = run !== undefined && (part.run ?? run) !== run;
        const isOther = (source !== `${part.replica} ${part.attempt}` || isRestarted) && offset > 0;
        run = part.run ?? (isOther ? undefined : run);
        source = `${part.replica} ${part.attempt}`;
        text = isOther
          ? ''
          : (text + decoder.decode(bytes, { stream: true })).slice(-keptCharacters);
        offset = isOther ? 0 : part.offset + bytes.length;
        if (isCurrent) setState({ data: text });
        await new Promise((resume) => setTimeout(resume, bytes.length < 65_536 ? 1000 : 0));
      }
    };
    setState({});
    follow().catch((error) => isCurrent && setState({ error: faultOf(error) }));
    return () => void (isCurrent = false);
  }, [job, stream]);
  return state;
}

function Tail({ job, stream }: { job: number; stream: string }): VNode {
  return (
    <Loaded from={useTail(job, stream)}>
      {(text) =>
        text ? <Verbatim>{text}</Verbatim> : <p class="empty">Nothing has arrived yet.</p>
      }
    </Loaded>
  );
}

/** Off at first, because a node sends its log only while somebody follows it. */
export function LiveLog({ job }: { job: number }): VNode {
  const [stream, setStream] = useState('');
  return (
    <Section title="Live log">
      <div class="row">
        <Field
          label="Follow"
          value={stream}
          onChange={setStream}
          options={[
            ['', 'nothing'],
            ['stdout', 'standard output'],
            ['stderr', 'standard error'],
          ]}
        />
        {stream && <State is="unverified" />}
      </div>
      {stream && <Tail job={job} stream={stream} />}
    </Section>
  );
}
