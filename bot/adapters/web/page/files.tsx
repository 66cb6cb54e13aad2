// Files in messages, and files on their way to the server.

import { useState } from "preact/hooks";
import type { PlaceFile } from "./action_types";
import { IconButton, icon } from "./icons";
import type { MessageFile, Subject } from "./protocol";
import { useStore } from "./store";
import { _, fileSize } from "./texts";
import type { Upload } from "./uploads";

export function SentFile({ file, onOpen }: { file: MessageFile; onOpen: (subject: Subject) => void }) {
  const { name, url } = file;
  const [isBroken, setBroken] = useState(false);
  const open = () => onOpen({ file });
  return (
    <>
      {url && file.picture && !isBroken && (
        <img
          class="picture"
          src={url}
          alt={name}
          loading="lazy"
          onClick={open}
          onError={() => setBroken(true)}
        />
      )}
      <div class="file">
        <span class="file-icon">{icon("file")}</span>
        <span class="file-name">
          <b>{name}</b>
          <small>{fileSize(file.size)}</small>
        </span>
        {url && (
          <span class="file-actions">
            <button type="button" class="button" aria-label={_("Open {name}", { name })} onClick={open}>
              {_("Open")}
            </button>
            <a
              class="icon-button"
              href={url}
              download={name}
              title={_("Download")}
              aria-label={_("Download {name}", { name })}
            >
              {icon("download")}
            </a>
          </span>
        )}
      </div>
    </>
  );
}

export function UploadingFile({ upload, onRemove }: { upload: Upload; onRemove?: () => void }) {
  const { id, sent, waiting, error } = useStore(upload);
  const { name, size } = upload;
  const progress = waiting
    ? _("Waiting for the connection")
    : _("{sent} of {size}", { sent: fileSize(sent), size: fileSize(size) });
  return (
    <div class="file">
      <span class="file-icon">{icon("file")}</span>
      <span class="file-name">
        <b>{name}</b>
        {error ? (
          <small class="error" role="alert">
            {error}
          </small>
        ) : (
          <small>{id ? fileSize(size) : progress}</small>
        )}
        {!id && !error && <progress max={size || 1} value={sent} aria-label={name} />}
      </span>
      {onRemove && (
        <span class="file-actions">
          {error && upload.file && (
            <button type="button" class="button" onClick={() => upload.start()}>
              {_("Try again")}
            </button>
          )}
          <IconButton name="close" label={_("Remove {name}", { name })} onClick={onRemove} />
        </span>
      )}
    </div>
  );
}

export function storedFile({ item, sha256, name, size }: PlaceFile) {
  const stored = { item, sha256 };
  return { name, size, stored, url: `api/view/download?${new URLSearchParams(stored)}` };
}
