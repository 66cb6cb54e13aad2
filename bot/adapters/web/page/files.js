// Files in messages, and files on their way to the server.

import { IconButton, icon } from "./icons.js";
import { useStore } from "./store.js";
import { _, fileSize } from "./texts.js";
import { html, useState } from "./ui.js";

/** @import { MessageFile, Subject } from "./protocol.js" */
/** @import { Upload } from "./uploads.js" */

/** @param {{file: MessageFile, onOpen: (subject: Subject) => void}} props */
export function SentFile({ file, onOpen }) {
  const { name, url } = file;
  const [isBroken, setBroken] = useState(false);
  const open = () => onOpen({ file });
  return html`
    ${
      url &&
      file.picture &&
      !isBroken &&
      html`<img class="picture" src=${url} alt=${name} loading="lazy" onClick=${open}
        onError=${() => setBroken(true)} />`
    }
    <div class="file">
      <span class="file-icon">${icon("file")}</span>
      <span class="file-name"><b>${name}</b><small>${fileSize(file.size)}</small></span>
      ${
        url &&
        html`<span class="file-actions">
          <button type="button" class="button" aria-label=${_("Open {name}", { name })} onClick=${open}>
            ${_("Open")}
          </button>
          <a class="icon-button" href=${url} download=${name} title=${_("Download")}
            aria-label=${_("Download {name}", { name })}>${icon("download")}</a>
        </span>`
      }
    </div>`;
}

/** @param {{upload: Upload, onRemove?: () => void}} props */
export function UploadingFile({ upload, onRemove }) {
  const { id, sent, waiting, error } = useStore(upload);
  const { name, size } = upload;
  const progress = waiting
    ? _("Waiting for the connection")
    : _("{sent} of {size}", { sent: fileSize(sent), size: fileSize(size) });
  return html`
    <div class="file">
      <span class="file-icon">${icon("file")}</span>
      <span class="file-name">
        <b>${name}</b>
        ${error ? html`<small class="error" role="alert">${error}</small>` : html`<small>${id ? fileSize(size) : progress}</small>`}
        ${!id && !error && html`<progress max=${size || 1} value=${sent} aria-label=${name} />`}
      </span>
      ${
        onRemove &&
        html`<span class="file-actions">
          ${
            error &&
            upload.file &&
            html`<button type="button" class="button" onClick=${() => upload.start()}>${_("Try again")}</button>`
          }
          <${IconButton} name="close" label=${_("Remove {name}", { name })} onClick=${onRemove} />
        </span>`
      }
    </div>`;
}

/** @param {import("./action_types.js").PlaceFile} file */
export function storedFile({ item, sha256, name, size }) {
  const stored = { item, sha256 };
  return { name, size, stored, url: `api/view/download?${new URLSearchParams(stored)}` };
}
