import { type Store, useStore } from "../core/store";
import { t } from "../core/texts";

export type Progress = Store<{ done: number; total: number }>;

/** For work of many requests. It appears when the work has begun. */
export function ProgressBar({ progress }: { progress: Progress }) {
  const { done, total } = useStore(progress);
  if (total === 0) return null;
  return (
    <label class="field">
      {t("common.progress", { done, total })}
      <progress value={done} max={total} />
    </label>
  );
}
