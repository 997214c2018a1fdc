// Between plain text and HTML. No DOM is needed, since the HTML is always what a browser has serialised.

export const escapeHtml = (text: string) =>
  text.replace(/&/g, "&amp;").replace(/</g, "&lt;").replace(/>/g, "&gt;").replace(/"/g, "&quot;");

const ENTITIES: Record<string, string> = { amp: "&", lt: "<", gt: ">", quot: '"', nbsp: "\u00a0" };
const unescapeHtml = (html: string) => html.replace(/&(\w+);/g, (all, name: string) => ENTITIES[name] ?? all);

export const QUOTE_STYLE = "margin:0 0 0 4px;border-left:2px solid #b8c0cc;padding-left:12px";
const QUOTE_DEPTH_MAX = 20;
const LINK = /(https?:\/\/(?:[^\s<>"()]|\([^\s<>"()]*\))+(?<![.,;:!?']))/;

function lineToHtml(line: string): string {
  const spaced = line.replace(/\t/g, "    ").replace(/^ | $| (?= )/g, "\u00a0");
  const parts = spaced.split(LINK).map(escapeHtml);
  const html = parts.map((part, at) => (at % 2 === 1 ? `<a href="${part}">${part}</a>` : part)).join("");
  return `<div>${html.replace(/\u00a0/g, "&nbsp;") || "<br>"}</div>`;
}

/** Keeps empty lines and indentation. Lines with ">" become block quotes. */
export function textToHtml(text: string): string {
  let html = "";
  let open = 0;
  for (const line of text.split(/\r\n?|\n/)) {
    const marks = new RegExp(`^(> ?){0,${QUOTE_DEPTH_MAX}}`).exec(line)?.[0] ?? "";
    const depth = marks.replace(/ /g, "").length;
    for (; open > depth; open--) html += "</blockquote>";
    for (; open < depth; open++) html += `<blockquote type="cite" style="${QUOTE_STYLE}">`;
    html += lineToHtml(line.slice(marks.length));
  }
  return html + "</blockquote>".repeat(open);
}

const WRAPPED_COLUMNS = 72;
/** Lines that their author has wrapped already would become ragged. */
const UNWRAPPED_COLUMNS_MAX = 90;

function wrapped(line: string): string[] {
  if (line.length <= UNWRAPPED_COLUMNS_MAX || line.startsWith(">")) return [line];
  const pieces = line.match(new RegExp(`.{1,${WRAPPED_COLUMNS}}(?: +|$)|[^ ]+ *`, "gs")) ?? [];
  return pieces.map((piece) => piece.trimEnd());
}

const quoteLines = (lines: string[]) =>
  lines.flatMap(wrapped).map((line) => (line === "" || line.startsWith(">") ? `>${line}` : `> ${line}`));

export const quoteText = (text: string) => quoteLines(text.trimEnd().split(/\r\n?|\n/)).join("\n");

interface Tag {
  name: string;
  attributes: string;
  children: (Tag | string)[];
}

export const VOID = /^(br|col|hr|img|wbr)$/;
const PARAGRAPH = /^(p|h[1-6])$/;
const BLOCK =
  /^(address|article|aside|caption|center|d[dlt]|details|div|figcaption|figure|footer|header|li|section|summary|table|tr)$/;
const HIDDEN = /\shidden=|\sstyle="[^"]*display: ?none/;

export const TOKEN = /<(\/?)(\w+)((?:"[^"]*"|[^">])*)>|[^<]+/g;

function parse(html: string): Tag {
  const root: Tag = { name: "", attributes: "", children: [] };
  const open = [root];
  for (const [token, slash, name, attributes = ""] of html.matchAll(TOKEN)) {
    const tag = name === undefined ? unescapeHtml(token) : { name, attributes, children: [] };
    if (slash) open.pop();
    else (open.at(-1) ?? root).children.push(tag);
    if (!slash && typeof tag !== "string" && !VOID.test(tag.name)) open.push(tag);
  }
  return root;
}

const attributeOf = ({ attributes }: Tag, name: string) =>
  unescapeHtml(new RegExp(`\\s${name}="([^"]*)"`).exec(attributes)?.[1] ?? "");

/** The name of its file describes no image. */
function descriptionOf(image: Tag): string {
  const alt = attributeOf(image, "alt").trim();
  return alt && !/\.(png|jpe?g|gif|webp|avif|bmp)$/i.test(alt) ? `[${alt}]` : "";
}

const textOf = (node: Tag | string): string => (typeof node === "string" ? node : node.children.map(textOf).join(""));

/** Collects the lines that a browser would show. */
class Lines {
  private readonly lines: string[] = [];
  private line = "";
  private needsGap = false;

  static of(tag: Tag, keepsSpace: boolean): string[] {
    const lines = new Lines();
    lines.addChildren(tag, keepsSpace);
    lines.endBlock();
    return lines.lines;
  }

  private addChildren({ children }: Tag, keepsSpace: boolean): void {
    for (const child of children) {
      if (typeof child === "string") this.addText(child, keepsSpace);
      else if (!HIDDEN.test(child.attributes))
        this.addTag(child, keepsSpace || child.name === "pre" || /white-space[\w-]*: ?pre/.test(child.attributes));
    }
  }

  private addText(text: string, keepsSpace: boolean): void {
    if (!keepsSpace) {
      const collapsed = text.replace(/[ \t\r\n]+/g, " ");
      this.line += this.line === "" || this.line.endsWith(" ") ? collapsed.replace(/^ /, "") : collapsed;
      return;
    }
    text.split("\n").forEach((line, at) => {
      if (at > 0) this.endLine();
      this.line += line;
    });
  }

  private addTag(tag: Tag, keepsSpace: boolean): void {
    const { name } = tag;
    if (name === "br") return this.endLine();
    if (name === "hr") return this.addBlock(["-".repeat(30)]);
    if (name === "img") return this.addText(descriptionOf(tag), false);
    if (name === "blockquote") return this.addBlock(quoteLines(Lines.of(tag, keepsSpace)));
    if (name === "ul" || name === "ol") return this.addList(tag, keepsSpace);
    const isParagraph = PARAGRAPH.test(name) && !/margin: ?0(px|cm|in)?[;"]|margin-bottom: ?0/.test(tag.attributes);
    const isBlock = BLOCK.test(name) || PARAGRAPH.test(name) || name === "pre";
    if (isBlock) this.endBlock(isParagraph);
    if ((name === "td" || name === "th") && this.line !== "") this.line = `${this.line.trimEnd()}\t`;
    this.addChildren(tag, keepsSpace);
    if (name === "a") this.addTarget(tag);
    if (isBlock) this.endBlock(isParagraph);
  }

  private addTarget(link: Tag): void {
    const plain = (text: string) => text.trim().replace(/^(https?:\/\/|mailto:|tel:)|\/$/g, "");
    const [target, text] = [attributeOf(link, "href"), textOf(link)];
    if (target && text.trim() && plain(target) !== plain(text)) this.addText(` <${target}>`, false);
  }

  private addList(list: Tag, keepsSpace: boolean): void {
    let number = Number(attributeOf(list, "start") || 1);
    for (const item of list.children) {
      const isItem = typeof item !== "string" && item.name === "li";
      const mark = !isItem ? "  " : list.name === "ol" ? `${number++}. ` : "- ";
      const lines = Lines.of({ name: "", attributes: "", children: [item] }, keepsSpace);
      this.addBlock(lines.map((line, at) => (at === 0 ? mark : " ".repeat(mark.length)) + line));
    }
  }

  private addBlock(lines: string[]): void {
    this.endBlock();
    for (const line of lines) this.push(line);
  }

  private endBlock(needsGap = false): void {
    if (this.line !== "") this.endLine();
    this.needsGap ||= needsGap;
  }

  private endLine(): void {
    const line = this.line.replace(/(?<![ \t])[ \t]+$/, "").replace(/\u00a0/g, " ");
    this.push(line.trim() && line);
    this.line = "";
  }

  private push(line: string): void {
    if (this.needsGap && line !== "" && this.lines.at(-1)) this.lines.push("");
    this.needsGap = false;
    this.lines.push(line);
  }
}

/** Keeps lines, paragraphs, quotes, lists, the rows of tables, and the targets of links. */
export const htmlToText = (html: string) => Lines.of(parse(html), false).join("\n");
