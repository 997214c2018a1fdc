// The dialogs and menus of a list, which are fetched together after the start (on_demand.ts).
export { askForFolder, askForLabels } from "./folder_choice";
export { rowMenu } from "./row_menu";
export { suggest } from "./search_suggestions";
export { askForSnoozeTime } from "./snooze";
