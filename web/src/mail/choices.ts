// The settings of the webmail.
import { Choice, ChoiceMap, ChoiceSet } from "../core/choices";

/** Those whose remote images are shown without a question. The server knows the name, and ends them after a theft. */
export const imageSenders = new ChoiceSet("images");
export const shortcuts = new Choice("shortcuts", ["on", "off"]);
export const conversations = new Choice("conversations", ["on", "off"]);
export const density = new Choice("density", ["comfortable", "compact"]);
export const readingPane = new Choice("pane", ["right", "off"]);
/** In pixels, as the user has dragged them. */
export const sideWidth = new Choice("side_width");
export const listWidth = new Choice("list_width");
/** For folder_choices.ts. */
export const folderColours = new ChoiceMap("folder_colours");
export const folderOrders = new ChoiceMap("folder_orders");
/** It is empty until the user has first opened the calendar. */
export const calendarView = new Choice("calendar_view");
/** By their names in the user's home. */
export const hiddenCalendars = new ChoiceSet("hidden_calendars");
/** Of a new event, in minutes before its start. */
export const usualReminder = new Choice("reminder", ["10", "off", "5", "15", "30", "60", "1440"]);
export const format = new Choice("format", ["rich", "plain"]);
export const undoSeconds = new Choice("undo_seconds", ["10", "0", "5", "20", "30"]);
