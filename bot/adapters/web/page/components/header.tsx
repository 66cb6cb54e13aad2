// The top of each page: the way back, the title, its state and facts, and the actions.

import type { ComponentChildren } from "preact";
import { icon } from "../icons";
import { _ } from "../texts";
import { StateLabel } from "./labels";
import { Menu } from "./menu";

type HeaderProps = {
  title: string;
  parent?: { label: string; onClick: () => void } | null;
  state?: { words: string; tone?: string } | null;
  /** Empty ones are left out. */
  facts?: ComponentChildren[];
  /** One button. */
  primary?: ComponentChildren;
  /** The few frequent buttons. */
  secondary?: ComponentChildren;
  /** All other buttons. */
  menu?: ComponentChildren[];
  /** They stand below, as tabs do. */
  children?: ComponentChildren;
};

export function PageHeader({
  title,
  parent,
  state,
  facts = [],
  primary,
  secondary,
  menu = [],
  children,
}: HeaderProps) {
  const [shownFacts, items] = [facts.filter(Boolean), menu.filter(Boolean)];
  return (
    <div class="page-header">
      {parent && (
        <button type="button" class="page-parent" onClick={parent.onClick}>
          {icon("previous")}
          <span>{parent.label}</span>
        </button>
      )}
      <div class="page-title">
        <h2 key={title}>{title}</h2> {state && <StateLabel {...state} />}
      </div>
      {shownFacts.length > 0 && (
        <p class="page-facts">
          {shownFacts.map((each, at) => (
            <bdi key={typeof each === "string" ? each : at}>{each}</bdi>
          ))}
        </p>
      )}
      <div class="page-actions">
        {primary}
        <div class="page-others">
          {secondary}
          {items.length > 0 && (
            <Menu label={_("More actions")} class="button">
              {items}
            </Menu>
          )}
        </div>
      </div>
      {children}
    </div>
  );
}
