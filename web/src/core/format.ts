// Numbers, sizes and times as the chosen language and the browser's region write them.
import { locale } from "./texts";

export const formatNumber = (value: number) => value.toLocaleString(locale(), { maximumFractionDigits: 1 });

export const formatShare = (share: number) =>
  share.toLocaleString(locale(), { style: "percent", maximumFractionDigits: share < 0.1 ? 1 : 0 });

export function formatBytes(bytes: number): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), 4);
  return `${formatNumber(bytes / 1024 ** power)}\u00a0${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

export function formatDuration(seconds: number): string {
  const units = [
    ["day", 86400],
    ["hour", 3600],
    ["minute", 60],
  ] as const;
  const [unit, size] = units.find(([, its]) => seconds >= its) ?? ["second", 1];
  return (seconds / size).toLocaleString(locale(), { style: "unit", unit, maximumFractionDigits: size > 60 ? 1 : 0 });
}

export function formatTime(time: string): string {
  const date = new Date(time);
  const year = date.getFullYear() === new Date().getFullYear() ? undefined : "numeric";
  return date
    .toLocaleString(locale(), { year, month: "short", day: "numeric", hour: "2-digit", minute: "2-digit" })
    .replace(/ /g, "\u00a0");
}

export const formatFullTime = (time: string) =>
  new Date(time).toLocaleString(locale(), { dateStyle: "full", timeStyle: "short" });

export const formatClock = (time: string, style: "short" | "medium" = "short") =>
  new Date(time).toLocaleTimeString(locale(), { timeStyle: style });

/** The addresses or names in what somebody has typed or pasted, also in the form "Ann <ann@example.org>; ...". */
export function splitList(text: string): string[] {
  return text
    .replace(/("[^"]*"|[^<>,;，；\n@])*<([^<>]*)>/g, " $2 ")
    .split(/[\s,;，；、]+/)
    .filter(Boolean);
}

export const toBase64 = (bytes: ArrayBuffer) =>
  btoa(Array.from(new Uint8Array(bytes), (byte) => String.fromCharCode(byte)).join(""));
