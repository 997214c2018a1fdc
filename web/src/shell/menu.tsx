// The links of the navigation, in groups that can be folded. The browser remembers which ones are.
import { formatNumber } from "../core/format";
import { useLoading } from "../core/loading";
import { word } from "../core/texts";
import { Icon } from "../ui/icon";
import { USER_PAGES } from "../user/pages";
import { type AdminPage, GROUPS, permittedPages } from "./pages";

type Link = Pick<AdminPage, "name" | "icon" | "count">;

function MenuLink({ link: { name, icon, count }, current }: { link: Link; current: string }) {
  const { data = 0 } = useLoading(count && name, async () => count?.());
  return (
    <li>
      <a href={`#/${name}`} aria-current={name === current ? "page" : undefined}>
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
  if (name === "start") return list;
  const key = `folded.${name}`;
  return (
    <details
      open={localStorage.getItem(key) !== "true" || links.some((link) => link.name === current)}
      onToggle={(event) => localStorage.setItem(key, String(!event.currentTarget.open))}
    >
      <summary class="small">{word("group", name)}</summary>
      {list}
    </details>
  );
}

export function MenuLinks({ current }: { current: string }) {
  return (
    <>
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
