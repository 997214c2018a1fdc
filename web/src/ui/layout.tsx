// The parts that pages are made of.
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { formatShare } from "../core/format";

export type Tone = "good" | "warning" | "bad" | "plain";

interface Titled {
  title: string;
  text?: string;
  actions?: ComponentChildren;
  children?: ComponentChildren;
}

export function Page({ title, subtitle, text, actions, children }: Titled & { subtitle?: ComponentChildren }) {
  useEffect(() => {
    document.title = `${title} · Posthorn`;
  }, [title]);
  return (
    <>
      <header class="heading">
        <div>
          <h1>
            {title} {subtitle && <span class="subtitle">{subtitle}</span>}
          </h1>
          {text && <p class="muted">{text}</p>}
        </div>
        {actions && <div class="actions">{actions}</div>}
      </header>
      {children}
    </>
  );
}

export function Card({ title, text, actions, children }: Partial<Titled>) {
  return (
    <section class="card">
      {title && (
        <header class="heading">
          <div>
            <h2>{title}</h2>
            {text && <p class="muted">{text}</p>}
          </div>
          {actions && <div class="actions">{actions}</div>}
        </header>
      )}
      {children}
    </section>
  );
}

export const Badge = ({ tone, text }: { tone: Tone; text: string }) => <span class={`badge ${tone}`}>{text}</span>;

export const Notice = ({ tone, children }: { tone: Tone; children: ComponentChildren }) => (
  <div class={`notice ${tone}`}>{children}</div>
);

/** A first line, and a smaller one below it. */
export const Lines = ({ first, second }: { first: ComponentChildren; second?: ComponentChildren }) => (
  <div>
    <div>{first}</div>
    {second && <div class="muted small">{second}</div>}
  </div>
);

/** Pairs of a name and a value. Those without a value are left out. */
export function Facts({ facts }: { facts: [string, ComponentChildren][] }) {
  return (
    <dl class="facts">
      {facts
        .filter(([, value]) => value)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

export function Figures({ figures }: { figures: [string, string][] }) {
  return (
    <dl class="figures">
      {figures.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** With `isLimit` it turns red when nearly full. */
export function Bar({ share, isLimit }: { share: number; isLimit?: boolean }) {
  return (
    <div class={`bar ${isLimit && share >= 0.9 ? "bad" : ""}`} role="img" aria-label={formatShare(share)}>
      <div style={{ width: `${Math.min(share, 1) * 100}%` }} />
    </div>
  );
}
