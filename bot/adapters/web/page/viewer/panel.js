// The document beside the chat: its title, its files, and the one that is open.

import { IconButton, icon } from "../icons.js";
import { _ } from "../texts.js";
import { html, useState } from "../ui.js";
import { PartView } from "./content.js";
import { Choices } from "./controls.js";
import { GradedWork } from "./graded_work.js";
import { Status, useResponse } from "./loading.js";
import { directionOf } from "./parts.js";
import { loadStyles } from "./styles.js";

/** @import { MessageDocument, MessageFile, Subject } from "../protocol.js" */
/** @import { ItemPart, Part } from "./view.js" */

/**
 * @typedef {object} Props
 * @property {Subject} subject
 * @property {() => void} [onClose] missing within a place, which has the title
 * @property {(data: string) => void} onPress presses a button of the chat
 */

await loadStyles(new URL("panel.css", import.meta.url));

/** @param {Props} props */
export function Panel(props) {
  // The same item can have a new version, so each new subject is read again.
  return html`<section class="panel" tabindex="-1"><${Opened} key=${props.subject} ...${props} /></section>`;
}

/** @param {Props} props */
function Opened({ subject, onClose, onPress }) {
  const shown = "file" in subject ? null : subject.document;
  const isWork = /^(S|draft-)/.test(shown?.item ?? "");
  const response = useResponse("api/view/item", shown && { item: shown.item, comments: isWork });
  const [choice, choose] = useState(/** @type {number | null} */ (null));
  const parts =
    "file" in subject
      ? [sentPart(subject.file)]
      : itemParts(subject.document, isWork ? [] : response.data?.parts);
  const title = "file" in subject ? subject.file.name : (response.data?.title ?? _("Document"));
  const first = shown?.at_report ? parts.findIndex(({ source }) => source.report) : 0;
  const chosen = choice ?? Math.max(0, first);
  const part = parts[chosen];
  const only = parts.length === 1 && part.name !== title && part.name;
  const subtitle = [subject.document?.student_view && _("Student view"), only].filter(Boolean).join(" · ");
  const download = _("Download {name}", { name: part?.name });
  return html`
    <div class="panel-header">
      <div class="panel-titles">
        ${onClose && html`<h2 key=${title} title=${title} dir=${directionOf(title)}>${title}</h2>`}
        ${subtitle && html`<p>${subtitle}</p>`}
      </div>
      ${
        part?.download &&
        html`<a class="icon-button" href=${part.download} download=${part.name} title=${download}
          aria-label=${download}>${icon("download")}</a>`
      }
      ${onClose && html`<${IconButton} name="close" label=${_("Close the document")} onClick=${onClose} />`}
    </div>
    ${parts.length > 1 && html`<${Choices} label=${_("Files")} names=${parts.map(({ name }) => name)} chosen=${chosen} onChoose=${choose} />`}
    ${shown && !response.data && html`<${Status} response=${response} />`}
    ${shown && response.data && isWork && html`<${GradedWork} comments=${response.data.comments} item=${shown.item} parts=${response.data.parts} atReport=${shown.at_report} atMark=${shown.mark} />`}
    ${response.data && !isWork && !part && html`<p class="panel-status">${_("There is nothing to show here.")}</p>`}
    ${part && html`<${PartView} key=${chosen} part=${part} onPress=${onPress} />`}`;
}

/**
 * @param {MessageFile} file
 * @returns {Part}
 */
function sentPart({ name, url, stored }) {
  const [message, file] = url.split("/").map(Number).filter(Number.isInteger);
  return { name, source: stored ?? { message, file }, download: url };
}

/**
 * @param {MessageDocument} shown
 * @param {ItemPart[]} parts
 * @returns {Part[]}
 */
function itemParts({ item, student_view, quotes, position, page, sections }, parts = []) {
  return parts.map(({ name, sha256, report }, at) => {
    const query = new URLSearchParams({ item, sha256, ...(student_view && { student: "yes" }) });
    // The tutor quotes an assignment's instructions, not its files.
    const source = { item, sha256, sections, report, ...(at === 0 && { quotes, position, page }) };
    return { name, source, download: sha256 && `api/view/download?${query}` };
  });
}
