// Where the keyboard's focus goes.

export const isTouch = () => matchMedia("(pointer: coarse)").matches;

/** The message box, or the password field. */
export function input() {
  return document.getElementById("input") as HTMLTextAreaElement | HTMLInputElement | null;
}

/** What had the focus when the address last changed. */
let focusedBeforeMove: Element | null = null;

export function noteMove() {
  focusedBeforeMove = document.activeElement;
}

/**
 * Whether a place that appears must leave the focus alone. Its code can arrive seconds after the move, when the
 * user is in the message box or in a task. On a phone, the keyboard of the message that has led here closes.
 */
export function isWriting() {
  const { activeElement } = document;
  if (activeElement === focusedBeforeMove) return activeElement?.id === "input" && !isTouch();
  return Boolean(activeElement?.closest("#input, #task"));
}

/** On a phone, focus in the input would open the keyboard over the reply. */
export function focusChat() {
  const shown = document.querySelector(".behind > .pane, #history") as HTMLElement | null;
  // The gradebook covers the chat, and a score must not become a message.
  const cell = document.querySelector(".behind .score-grid [aria-selected]") as HTMLElement | null;
  (cell ?? (isTouch() ? shown : input()))?.focus({ preventScroll: true });
}

/** The button that has replaced one that is gone. */
export function successorOf(element: Element, area: Element | null) {
  const buttons = area?.isConnected ? [...area.querySelectorAll("button")] : [];
  const samePress = buttons.find((button) => button.dataset.press === element.getAttribute("data-press"));
  return samePress ?? buttons.find((button) => button.textContent === element.textContent);
}

/** Moves the focus on when its element disappears: to the button that replaces it, or else to the chat. */
export function keepFocus() {
  let last: { element: Element; area: Element | null } | null = null;
  addEventListener("focusin", ({ target }) => {
    if (target instanceof Element)
      last = { element: target, area: target.closest("#task") ?? target.closest(".message, .side, .pane") };
  });
  new MutationObserver(() => {
    if (!last || last.element.isConnected || document.activeElement !== document.body) return;
    const { element, area } = last;
    last = null;
    if (document.querySelector(".desk")) return; // its keys must not end in the message box
    // In a task, a button with the same label can confirm the next step.
    const successor = area?.id === "task" ? null : successorOf(element, area);
    if (element.id === "input" && area?.id !== "task") input()?.focus();
    else if (successor) successor.focus({ preventScroll: true });
    else if (area?.isConnected && area.matches(".side, #place, #task")) (area as HTMLElement).focus();
    else focusChat();
  }).observe(document.body, { childList: true, subtree: true });
}

/**
 * Typing or pasting anywhere in the chat, except in a field, goes into the input. In a task it goes into that
 * task's field.
 */
export function typeIntoInput({ key, ctrlKey, metaKey, altKey, target }: KeyboardEvent) {
  if (target instanceof Element && target.matches("input, select, textarea")) return;
  const isShortcut = altKey || ((ctrlKey || metaKey) && key !== "v");
  const isInTask = target instanceof Element && target.closest("#task");
  const field = isInTask ? document.getElementById("task-answer") : input();
  if (key?.length === 1 && key !== " " && !isShortcut) field?.focus();
}
