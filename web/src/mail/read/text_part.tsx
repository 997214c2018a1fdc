import { useMemo } from "preact/hooks";
import { t } from "../../core/texts";
import type { FoldReview } from "./fold_review";
import { type Block, linkify, needsFixedWidth, parseText, textOfBlock } from "./plain_text";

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

function draw(block: Block, reviewFold?: FoldReview) {
  if (typeof block === "string")
    return (
      <p dir="auto">
        <Linked text={block} />
      </p>
    );
  const inner = block.blocks.map((one) => draw(one));
  if (block.kind === "quote") return <blockquote>{inner}</blockquote>;
  return (
    <details class="read-fold" ref={(fold) => void (fold && reviewFold?.(fold, textOfBlock(block)))}>
      <summary aria-label={t("read.quoted")} title={t("read.quoted")} />
      {inner}
    </details>
  );
}

interface Props {
  text: string;
  contentType: string;
  /** Without it, nothing is folded. */
  reviewFold?: FoldReview;
}

export function TextPart({ text, contentType, reviewFold }: Props) {
  return useMemo(
    () => (
      <div class={`read-text ${needsFixedWidth(text) ? "read-fixed" : ""}`}>
        {parseText(text, contentType, !!reviewFold).map((block) => draw(block, reviewFold))}
      </div>
    ),
    [text, contentType, reviewFold],
  );
}
