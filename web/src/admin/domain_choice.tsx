import { useGet } from "../core/loading";
import { t } from "../core/texts";
import { Select } from "../ui/form";

/** The domains of the role. Of more than a thousand, the others are reached from the list of domains. */
export function useDomainNames() {
  const { data, error } = useGet("/domains", { limit: 1000 });
  return { data: data?.domains.map(({ domain }) => domain), error };
}

export function DomainChoice({
  names,
  chosen,
  onChoice,
}: {
  names: string[];
  chosen: string;
  onChoice: (name: string) => void;
}) {
  const options = [...new Set([...names, chosen])].map((name) => [name, name] as const);
  return <Select name="domain" label={t("common.domain")} options={options} initial={chosen} onChoice={onChoice} />;
}
