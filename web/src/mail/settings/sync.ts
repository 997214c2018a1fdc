// Keeps the browser's choices and the account's alike, and knows the out-of-office reply.
import { announceChoices, choiceChanges, exchangeChoices, hasUnsentChoices } from "../../core/choices";
import { Store } from "../../core/store";
import { t } from "../../core/texts";
import { Batch, patiently } from "../jmap/client";
import { isLeaving, owner } from "../lifecycle";
import { takeOverSenders } from "../read/consent";
import { onReconnection, onStateChange, ownAccount } from "../store/accounts";
import { notifyFailure } from "../ui/toasts";

interface Vacation {
  isEnabled: boolean;
  fromDate: string | null;
  toDate: string | null;
}

declare module "../jmap/types" {
  interface Methods {
    "Choices/update": [{ changes: Record<string, string | null> }, { values: Record<string, string> }];
    "VacationResponse/get": [GetArguments, GetResult<Vacation>];
    "VacationResponse/set": [SetArguments, SetResult<Vacation>];
  }
}

export const vacation = new Store<Vacation | undefined>(undefined);

/** At the start the calls share the request for the folders, so the first list is drawn as the user has chosen. */
async function ask<T>(add: (batch: Batch) => T): Promise<T> {
  const along = ownAccount().isLoaded ? undefined : await ownAccount().askAlong(add);
  if (along) return along;
  const batch = new Batch();
  const calls = add(batch);
  await batch.send();
  return calls;
}

const exchange = () =>
  exchangeChoices(owner.value, async (changes, known) => {
    const properties = ["isEnabled", "fromDate", "toDate"];
    const { batch, update, get } = await ask((batch) => ({
      batch,
      update: batch.add("Choices/update", { changes }),
      get: batch.add("VacationResponse/get", { accountId: ownAccount().id, properties }),
    }));
    vacation.set(get.resultIfAny?.list[0] ?? vacation.value);
    batch.checkAvailable();
    if (isLeaving) return undefined;
    if (update.error?.type !== "requestTooLarge") return update.resultIfAny?.values;
    notifyFailure(t("settings.too_large"));
    return known;
  });

let isRunning = false;
let isDue = false;

/** One request at a time, so that an older choice cannot overtake a newer one. */
export async function syncSettings(): Promise<void> {
  isDue = true;
  if (isRunning) return;
  isRunning = true;
  while (isDue && !isLeaving) {
    isDue = false;
    // After another failure, as at a node of an older release, the choices hold in this browser and are sent later.
    await patiently(exchange).catch(() => undefined);
  }
  isRunning = false;
}

export function startSettings(): void {
  const sync = () => void syncSettings();
  takeOverSenders();
  choiceChanges.listen(() => hasUnsentChoices() && sync());
  onStateChange("VacationResponse", sync);
  onReconnection(sync);
  addEventListener("storage", announceChoices);
  document.addEventListener("visibilitychange", () => document.hidden || sync());
  sync();
}
