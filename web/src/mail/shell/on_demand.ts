// Dialogs whose code is fetched when they are first opened.
import type * as FileDialogs from "../files/dialogs";
import { withModule } from "../ui/lazy";
import type * as FolderDialogs from "./folder_dialogs";

export const showShortcuts = () => withModule(import("./help"), (module) => module.showShortcuts());

export const withFolderDialogs = (use: (module: typeof FolderDialogs) => void) =>
  withModule(import("./folder_dialogs"), use);

export const withFileDialogs = (use: (module: typeof FileDialogs) => void) =>
  withModule(import("../files/dialogs"), use);
