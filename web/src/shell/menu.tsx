// The links of the navigation, in groups that can be folded. The browser remembers which ones are.
import { useEffect, useRef } from "preact/hooks";
import { formatNumber } from "../core/format";
import { useLoading } from "../core/loading";
import { hasRole, session } from "../core/session";
import { t, word } from "../core/texts";
import { Icon } from "../ui/icon";
import { USER_PAGES } from "../user/pages";
import { type AdminPage, GROUPS, permittedPages } from "./pages";

type Link = Pick<AdminPage, "name" | "icon" | "count">;

/** So that the menu fits a laptop's screen. */
const FOLDED_AT_FIRST = ["security", "server", "mine"];

function MenuLink({ link: { name, icon, count }, current }: { link: Link; current: string }) {
  const { data = 0 } = useLoading(count && name, async () => count?.());
  const isCurrent = name === current;
  const element = useRef<HTMLLIElement>(null);
  useEffect(() => {
    const item = element.current;
    if (!isCurrent || !item) return;
    // The menu of a narrow window is hidden, and loses its scroll position.
    const observer = new ResizeObserver(() => item.scrollIntoView({ block: "nearest" }));
    observer.observe(item);
    return () => observer.disconnect();
  }, [isCurrent]);
  return (
    <li ref={element}>
      <a href={`#/${name}`} aria-current={isCurrent ? "page" : undefined}>
        <Icon name={icon} />
        {word("page", name)}
      </a>
      {data > 0 && <span class="count">{formatNumber(data)}</span>}
    </li>
  );
}

function Group({ name, links, current }: { name: string; links: Link[]; current: string }) {
  if (links.length === 0) return null;
  const list = (
    <ul>
      {links.map((link) => (
        <MenuLink key={link.name} link={link} current={current} />
      ))}
    </ul>
  );
  if (name === "start" || !hasRole("helpdesk")) return list;
  const key = `folded.${name}`;
  const isFolded = (localStorage.getItem(key) ?? String(FOLDED_AT_FIRST.includes(name))) === "true";
  const remember = (summary: HTMLElement) => localStorage.setItem(key, String(summary.closest("details")?.open));
  return (
    <details open={!isFolded || links.some((link) => link.name === current)}>
      <summary class="small" onClick={(event) => remember(event.currentTarget)}>
        {word("group", name)}
      </summary>
      {list}
    </details>
  );
}

export function MenuLinks({ current }: { current: string }) {
  return (
    <>
      {session.value.webmail && (
        <ul>
          <li>
            <a href="/mail/">
              <Icon name="mail" />
              {t("shell.webmail")}
            </a>
          </li>
        </ul>
      )}
      {GROUPS.map((name) => (
        <Group
          key={name}
          name={name}
          links={permittedPages().filter(({ group }) => group === name)}
          current={current}
        />
      ))}
      <Group name="mine" links={USER_PAGES} current={current} />
    </>
  );
}
