// A line chart in the look of the reports, which follows its data, its width and the theme.

import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { duration } from '../format.js';
import { axis, followKeys } from '../plot.js';
import { onThemeChange, token } from '../theme.js';
import { dateTime } from './text.ts';

export interface Line {
  label: string;
  /** A token of the style sheet. */
  colour: string;
  values: (number | null)[];
}

interface ChartProps {
  title: string;
  /** Seconds since the Unix epoch, or with `elapsed` since some start. */
  seconds: number[];
  lines: Line[];
  format: (value: number) => string;
  /** The axis goes up to at least this. */
  least: number;
  elapsed?: boolean;
  stepped?: boolean;
}

const shown = new Set<uPlot>();
onThemeChange(() => shown.forEach((plot) => plot.redraw(true, true)));

const height = 190;
/** So that lines differ without colour. */
const dashes = [[], [8, 4], [2, 3], [10, 3, 2, 3]];

function clockTicks(ticks: number[], step: number): string[] {
  const [from, to] =
    step >= 86_400 ? [5, 10] : step >= 21_600 ? [5, 16] : [11, step < 60 ? 19 : 16];
  return ticks.map((tick) => dateTime(tick * 1e6).slice(from, to));
}

function optionsOf(
  latest: () => ChartProps,
  say: (text: string) => void,
): Omit<uPlot.Options, 'width'> {
  const { lines, format, elapsed, stepped } = latest();
  const readOut = ({ cursor: { idx } }: uPlot): void => {
    const { seconds, lines } = latest();
    if (typeof idx !== 'number' || idx >= seconds.length) return say('');
    const values = lines.map(({ label, values }) => `${label} ${format(values[idx] ?? NaN)}`);
    say(`${elapsed ? duration(seconds[idx]) : dateTime(seconds[idx] * 1e6)}: ${values.join(', ')}`);
  };
  return {
    height,
    legend: { show: false },
    padding: [10, 24, 0, 0],
    cursor: { drag: { x: false }, points: { show: false } },
    scales: {
      x: { time: !elapsed, range: (_, min, max) => [min, Math.max(max, min + 4)] },
      y: { range: (_, _min, max) => [0, Math.max(latest().least, max)] },
    },
    axes: [
      axis({
        size: 26,
        space: 84,
        values: (_: uPlot, ticks: number[], _axis: number, _space: number, step: number) =>
          elapsed ? ticks.map(duration) : clockTicks(ticks, step),
      }),
      axis({ size: 64, values: (_: uPlot, ticks: number[]) => ticks.map((tick) => format(tick)) }),
    ],
    series: [
      {},
      ...lines.map(({ colour }, index) => ({
        stroke: () => token(colour),
        width: 2,
        dash: dashes[index % dashes.length],
        paths: stepped ? uPlot.paths.stepped?.({ align: 1 }) : undefined,
        points: { show: (plot: uPlot) => plot.data[0].length === 1, fill: () => token(colour) },
      })),
    ],
    hooks: { setCursor: [readOut] },
  };
}

export function Chart(props: ChartProps): VNode {
  const host = useRef<HTMLDivElement>(null);
  const readout = useRef<HTMLOutputElement>(null);
  const plot = useRef<uPlot | null>(null);
  const latest = useRef(props);
  latest.current = props;
  const labels = props.lines.map((line) => line.label).join(', ');
  useLayoutEffect(() => {
    const frame = { host: host.current!, readout: readout.current! };
    const options = optionsOf(
      () => latest.current,
      (text) => (frame.readout.textContent = text),
    );
    const made = new uPlot({ ...options, width: frame.host.clientWidth }, [[]], frame.host);
    const resizing = new ResizeObserver(() =>
      requestAnimationFrame(() => made.setSize({ width: frame.host.clientWidth, height })),
    );
    resizing.observe(frame.host);
    followKeys(frame, made, undefined);
    shown.add((plot.current = made));
    return () => {
      resizing.disconnect();
      shown.delete(made);
      made.destroy();
    };
  }, [labels]);
  useLayoutEffect(() => {
    plot.current?.setData([props.seconds, ...props.lines.map((line) => line.values)]);
  });
  const last = props.lines.map(
    ({ label, values }) =>
      `${label} ${props.format(values.filter((one) => one !== null).at(-1) ?? NaN)}`,
  );
  return (
    <figure class="chart">
      <div class="legend">
        <b>{props.title}</b>
        {props.lines.length > 1 &&
          props.lines.map(({ label, colour }, index) => (
            <span>
              <svg width="24" height="4" aria-hidden="true">
                <path
                  d="M0 2H24"
                  stroke={`var(--${colour})`}
                  stroke-width="2"
                  stroke-dasharray={dashes[index % dashes.length].join(' ')}
                />
              </svg>
              {label}
            </span>
          ))}
      </div>
      <div
        key={labels}
        ref={host}
        class="plot"
        tabIndex={0}
        role="group"
        aria-roledescription="chart"
        aria-label={`${props.title}. Latest: ${last.join(', ')}. Arrow keys read earlier values.`}
      />
      <output ref={readout} class="readout" aria-live="off" />
    </figure>
  );
}
