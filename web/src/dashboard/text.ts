// Values of the API as people read them.

import { credits as rounded, duration, percent, real } from '../format.js';
import type { ClusterNode, Credits } from './types.ts';

let clockOffsetUs = 0;
/** A browser's clock may be wrong, so ages are computed by nexad's. */
export function setClock(nowUs: number): void {
  clockOffsetUs = nowUs - Date.now() * 1000;
}
export const nowUs = (): number => Date.now() * 1000 + clockOffsetUs;

const two = (value: number): string => String(value).padStart(2, '0');

/** In the reader's time zone: "2027-03-01 14:03:20". */
export function dateTime(us: number): string {
  const at = new Date(us / 1000);
  const day = [at.getFullYear(), at.getMonth() + 1, at.getDate()].map(two).join('-');
  return `${day} ${[at.getHours(), at.getMinutes(), at.getSeconds()].map(two).join(':')}`;
}

export const timeBetween = (fromUs: number, toUs = nowUs()): string =>
  duration(Math.max(toUs - fromUs, 0) / 1e6);

export const credits = (amount: Credits | number): string => rounded(Number(amount));
/** Without trailing zeros. */
export const exactCredits = (amount: Credits): string => amount.replace(/\.?0+$/, '');

export function bytes(count: number): string {
  const power = Math.min(Math.floor(Math.log2(count || 1) / 10), 4);
  const size = real(count / 1024 ** power).replace(/\.0+$/, '');
  return `${size} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

export const words = (name: string): string => name.replaceAll('_', ' ');
export const sentence = (text: string): string =>
  text.startsWith('nexa') ? text : text.charAt(0).toUpperCase() + text.slice(1);

export const reputation = (node: ClusterNode): string =>
  percent((node.reputation_ppm ?? NaN) / 1e6);

/** Undefined for a node that is as declared. */
export const degradation = (node: ClusterNode): string | undefined =>
  node.degraded &&
  `${node.tier === node.declared_tier ? 'Still' : 'Below'} ${node.declared_tier}: ${node.degraded}`;

export const stars = ({ rating }: ClusterNode): string =>
  rating ? `${rating.stars.toFixed(1)} of 5 (${rating.count})` : '–';
