// The editor for HTML, which is Squire, and its toolbar.
import DOMPurify from "dompurify";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import Squire from "squire-rte";
import { t, type TextKey } from "../../core/texts";
import { linkTarget } from "../read/references";
import { type MailIconName, ToolButton } from "../ui/icons";
import { isComposing } from "../ui/shortcuts";
import { isValidAddress } from "./addresses";
import { htmlToText, QUOTE_STYLE } from "./conversion";
import { ownFragment, STYLE_CLASSES } from "./html";
import { AlignmentPicker, ColourPicker, SizePicker } from "./pickers";
import { QUOTE_CLASS } from "./quoting";

/** Where the images of a text are kept. */
export interface ImageStore {
  /** The URL to show for a reference or for one of its own URLs. */
  urlOf(reference: string): string | undefined;
  /** Takes over the images that are embedded in what is about to be inserted. */
  adopt(fragment: DocumentFragment): void;
  /** Gives the URL of the new image, or nothing after it has told why not. */
  add(file: File): Promise<string | undefined>;
}

/** Squire's undo assigns its own earlier HTML to innerHTML, which the page's policy allows only by DOMPurify. */
function allowUndo(root: HTMLElement): void {
  const options = { ADD_URI_SAFE_ATTR: ["src", "background"], ADD_ATTR: ["target"] };
  Object.defineProperty(root, "innerHTML", {
    get: () => Reflect.get(Element.prototype, "innerHTML", root),
    set: (html: string) =>
      root.replaceChildren(DOMPurify.sanitize(html, { ...options, RETURN_DOM_FRAGMENT: true }) ?? ""),
  });
}

function createEditor(root: HTMLElement, images: ImageStore): Squire {
  allowUndo(root);
  return new Squire(root, {
    classNames: STYLE_CLASSES,
    tagAttributes: { blockquote: { type: "cite", style: QUOTE_STYLE }, ul: { dir: "auto" }, ol: { dir: "auto" } },
    undo: { documentSizeThreshold: 100_000, undoLimit: 30 },
    toPlainText: htmlToText,
    sanitizeToDOMFragment: (html) => {
      const fragment = ownFragment(html, (reference) => images.urlOf(reference));
      images.adopt(fragment);
      return fragment;
    },
  });
}

/** Squire keeps the caret in a range, which falls out of the editor when that is moved to another place in the page. */
function keepCaret(editor: Squire, signal: AbortSignal): void {
  const root = editor.getRoot();
  let caret: [Node, number] | undefined;
  const note = () => {
    const selection = getSelection();
    if (selection?.focusNode && root.contains(selection.focusNode))
      caret = [selection.focusNode, selection.focusOffset];
  };
  document.addEventListener("selectionchange", note, { signal });
  editor.addEventListener("focus", () => {
    if (root.contains(getSelection()?.focusNode ?? null)) return;
    if (!caret || !root.contains(caret[0])) return void editor.moveCursorToStart();
    const [node, offset] = caret;
    const range = new Range();
    range.setStart(node, Math.min(offset, node instanceof Text ? node.length : node.childNodes.length));
    range.collapse(true);
    editor.setSelection(range);
  });
}

const QUOTE_ZOOM_MIN = 0.5;

/** A wide quotation is shrunk to fit. The size is set outside of the text, so that it is not sent. */
function fitQuote(paper: HTMLElement): void {
  paper.style.removeProperty("--quote-zoom");
  const quote = paper.querySelector(`.${QUOTE_CLASS}`);
  if (quote?.scrollWidth)
    paper.style.setProperty("--quote-zoom", String(Math.max(quote.clientWidth / quote.scrollWidth, QUOTE_ZOOM_MIN)));
}

type Command = (editor: Squire) => unknown;

const FORMATS: [icon: MailIconName, label: TextKey, tag: string, add: Command, remove: Command][] = [
  ["bold", "write.bold", "B", (editor) => editor.bold(), (editor) => editor.removeBold()],
  ["italic", "write.italic", "I", (editor) => editor.italic(), (editor) => editor.removeItalic()],
  ["underline", "write.underline", "U", (editor) => editor.underline(), (editor) => editor.removeUnderline()],
  ["list", "write.bullets", "UL", (editor) => editor.makeUnorderedList(), (editor) => editor.removeList()],
  ["numbers", "write.numbers", "OL", (editor) => editor.makeOrderedList(), (editor) => editor.removeList()],
  [
    "quote",
    "write.quote",
    "BLOCKQUOTE",
    (editor) => editor.increaseQuoteLevel(),
    (editor) => editor.decreaseQuoteLevel(),
  ],
];

function LinkField({ editor, close }: { editor: Squire; close: () => void }) {
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current?.focus(), []);
  const apply = () => {
    const typed = input.current?.value.trim() ?? "";
    const scheme = isValidAddress(typed) ? "mailto:" : /^[a-z]+:(?!\d+(\/|$))/i.test(typed) ? "" : "https://";
    const target = linkTarget(scheme + typed);
    input.current?.setCustomValidity(target ? "" : t("write.link_invalid"));
    if (!target) return input.current?.reportValidity();
    close();
    editor.makeLink(target);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (isComposing(event) || (event.key !== "Enter" && event.key !== "Escape")) return;
    event.preventDefault();
    if (event.key === "Enter") apply();
    else close();
  };
  return (
    <div class="toolbar write-tools">
      <input
        ref={input}
        inputMode="url"
        aria-label={t("write.link_address")}
        placeholder={t("write.link_address")}
        onKeyDown={onKeyDown}
        onInput={(event) => event.currentTarget.setCustomValidity("")}
      />
      <ToolButton icon="check" label={t("write.link_add")} onClick={apply} />
      <ToolButton icon="close" label={t("common.cancel")} onClick={close} />
    </div>
  );
}

export function chooseFiles(accept: string, take: (files: File[]) => unknown): void {
  const input = Object.assign(document.createElement("input"), { type: "file", multiple: true, hidden: true, accept });
  input.onchange = input.oncancel = () => {
    input.remove();
    take([...(input.files ?? [])]);
  };
  document.body.append(input); // Safari on iOS may tell nothing of one that is in no document.
  input.click();
}

async function insertImages(editor: Squire, images: ImageStore, files: File[]): Promise<void> {
  for (const file of files) {
    const url = await images.add(file);
    if (url) editor.saveUndoState().insertImage(url, { alt: file.name, style: "max-width:100%" });
  }
}

function Tools({ editor, images }: { editor: Squire; images: ImageStore }) {
  const [isLinking, setLinking] = useState(false);
  const [, setRound] = useState(0);
  useLayoutEffect(() => {
    const update = () => setRound((round) => round + 1);
    editor.addEventListener("pathChange", update).addEventListener("select", update);
    for (const key of ["Ctrl-k", "Meta-k"]) {
      editor.setKeyHandler(key, (_, event) => {
        event.preventDefault();
        setLinking(true);
      });
    }
  }, [editor]);
  const stopLinking = () => {
    editor.focus();
    setLinking(false);
  };
  if (isLinking) return <LinkField editor={editor} close={stopLinking} />;
  const tool = (icon: MailIconName, label: TextKey, run: Command, isOn?: boolean) => (
    <ToolButton key={icon} icon={icon} label={t(label)} aria-pressed={isOn} onClick={() => run(editor.focus())} />
  );
  const formats = FORMATS.map(([icon, label, tag, add, remove]) => {
    const isOn = editor.hasFormat(tag);
    return tool(icon, label, isOn ? remove : add, isOn);
  });
  const isLink = editor.hasFormat("A");
  const addImages = () =>
    chooseFiles("image/png,image/jpeg,image/gif,image/webp", (files) => insertImages(editor, images, files));
  return (
    <div
      class="toolbar write-tools"
      role="group"
      aria-label={t("write.formatting")}
      onMouseDown={(event) => event.preventDefault()}
    >
      {formats.slice(0, 3)}
      <SizePicker editor={editor} />
      <ColourPicker editor={editor} kind="colour" />
      <ColourPicker editor={editor} kind="highlight" />
      <AlignmentPicker editor={editor} />
      {formats.slice(3)}
      {tool("link", "write.link", () => (isLink ? editor.removeLink() : setLinking(true)), isLink)}
      {tool("image", "write.image", addImages)}
      {tool("unformat", "write.unformat", () => editor.removeAllFormatting())}
    </div>
  );
}

/** An office program puts a picture of the copied text beside that text. */
export function pastedFiles({ clipboardData }: ClipboardEvent): File[] {
  const isText = ["text/html", "text/plain"].every((type) => clipboardData?.types.includes(type));
  return isText ? [] : [...(clipboardData?.files ?? [])];
}

interface RichTextProps {
  label: string;
  /** Read only once. */
  initial: string;
  images: ImageStore;
  onReady: (editor: Squire) => void;
  onInput?: (html: string) => void;
}

export function RichText(props: RichTextProps) {
  const root = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const [editor, setEditor] = useState<Squire>();
  useLayoutEffect(() => {
    if (!root.current) return;
    const { images, initial, onReady } = latest.current;
    const created = createEditor(root.current, images).setHTML(initial);
    onReady(created);
    created.addEventListener("input", () => latest.current.onInput?.(created.getHTML()));
    setEditor(created);
    const mounted = new AbortController();
    keepCaret(created, mounted.signal);
    const resizes = new ResizeObserver((entries) => entries.forEach(({ target }) => fitQuote(target as HTMLElement)));
    resizes.observe(root.current.parentElement ?? root.current, { box: "border-box" });
    return () => {
      mounted.abort();
      resizes.disconnect();
      created.destroy();
    };
  }, []);
  const onPasteCapture = (event: ClipboardEvent) => {
    const files = pastedFiles(event);
    if (!editor || files.length === 0 || event.defaultPrevented) return;
    event.preventDefault();
    event.stopPropagation();
    void insertImages(editor, props.images, files);
  };
  // Squire itself does not know Safari's last key of a composition.
  const onKeyDownCapture = (event: KeyboardEvent) => isComposing(event) && event.stopPropagation();
  return (
    <>
      <div class="write-paper" onPasteCapture={onPasteCapture} onKeyDownCapture={onKeyDownCapture}>
        <div
          ref={root}
          class="write-editor"
          role="textbox"
          aria-multiline
          aria-label={props.label}
          tabIndex={0}
          dir="auto"
        />
      </div>
      {editor && <Tools editor={editor} images={props.images} />}
    </>
  );
}
