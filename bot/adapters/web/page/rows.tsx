import { Avatar } from "./components/labels";
import { type IconName, icon } from "./icons";
import type { Button, Column, Row } from "./protocol";
import { type Controls, ReplyButton } from "./reply_button";
import { Spans, tappable } from "./spans";

export type Group = { rows: Row[]; heading: string; note?: string; columns?: Column[] };

/** What a row has in a list and in a table. */
export function rowParts(
  { title, body, button, actions, actionLabel, menu = [], picture }: Row,
  controls: Controls,
) {
  const target = button && controls.offers(button) && { label: title, data: button.data };
  const offered = actions.filter(controls.offers);
  const name = picture as IconName;
  function actionButton(action: Button) {
    const text = (action === actions[0] && actionLabel) || "";
    const label = action.label.includes(text) ? action.label : `${text}: ${title}`;
    return <ReplyButton button={{ ...action, label }} controls={controls} text={text} />;
  }
  return {
    name: title,
    opens: Boolean(target),
    picture: picture === "avatar" ? <Avatar name={title} /> : picture && icon(name),
    title: target ? (
      <ReplyButton class="row-target" button={target} controls={controls} />
    ) : (
      tappable(title, controls.onCommand)
    ),
    body: body && <Spans spans={body} />,
    actions: offered.length > 0 && offered.map(actionButton),
    menu: menu.length > 0 && menu.map((each) => <ReplyButton button={each} controls={controls} />),
  };
}
