// What a page says when it has nothing to list, and after a change.

import type { ComponentChildren } from "preact";
import { IconButton, type IconName, icon } from "../icons";
import { _ } from "../texts";

/** The children are the button for the next step. */
export function EmptyState({
  title,
  text,
  picture = "inbox",
  children,
}: {
  title: string;
  text?: string;
  picture?: IconName;
  children?: ComponentChildren;
}) {
  return (
    <div class="empty-state">
      {icon(picture)}
      <p class="empty-title">{title}</p>
      {text && <p>{text}</p>}
      {children}
    </div>
  );
}

/** One line, with buttons such as Undo as children. Its parent places it, and has the role "status". */
export function Toast({
  text,
  onClose,
  children,
}: {
  text: ComponentChildren;
  onClose?: () => void;
  children?: ComponentChildren;
}) {
  return (
    <div class="toast">
      <span class="toast-text">{text}</span>
      {children}
      {onClose && <IconButton name="close" label={_("Hide this message")} onClick={onClose} />}
    </div>
  );
}
