import { useMemo } from "preact/hooks";
import { t } from "../../core/texts";
import { type Block, linkify, needsFixedWidth, parseText } from "./plain_text";

/** The path of a long address is cut short on the screen. Its host never is. */
function linkText(text: string) {
  const [, start, path] = /^(https?:\/\/[^/]+\/)(.{60,})$/.exec(text) ?? [];
  return path ? [start, <span class="read-cut">{path}</span>] : text;
}

export const Linked = ({ text }: { text: string }) => (
  <>
    {linkify(text).map((piece) =>
      typeof piece === "string" ? (
        piece
      ) : (
        <a href={piece.href} target="_blank" rel="noopener noreferrer">
          {linkText(piece.text)}
        </a>
      ),
    )}
  </>
);

function draw(block: Block) {
  if (typeof block === "string")
    return (
      <p dir="auto">
        <Linked text={block} />
      </p>
    );
  if (block.kind === "quote") return <blockquote>{block.blocks.map(draw)}</blockquote>;
  return (
    <details class="read-fold">
      <summary aria-label={t("read.quoted")} title={t("read.quoted")} />
      {block.blocks.map(draw)}
    </details>
  );
}

interface Props {
  text: string;
  contentType: string;
  foldsQuotes: boolean;
}

export function TextPart({ text, contentType, foldsQuotes }: Props) {
  return useMemo(
    () => (
      <div class={`read-text ${needsFixedWidth(text) ? "read-fixed" : ""}`}>
        {parseText(text, contentType, foldsQuotes).map(draw)}
      </div>
    ),
    [text, contentType, foldsQuotes],
  );
}
