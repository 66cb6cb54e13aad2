// On an iPhone's home screen, a download covers the app with a preview, and leaves no way back.
// So the page fetches the file, and hands it to the share sheet.

import { noConnection, readResponse } from "../api";
import { endSaving, saveFilesBy } from "../saving";
import { _ } from "../texts";

/** The file is in memory, and iOS ends an app that takes much of that. */
const BYTES_MAX = 200 * 1024 ** 2;

const lost = () => Promise.reject(noConnection());
const needsSafari = () =>
  new Error(_("The app cannot save this file. Open the course in Safari, and download it there."));

saveFilesBy(async ({ address, name, signal, show }) => {
  const response = await fetch(address, { signal }).catch(lost);
  if (!response.ok) readResponse(response.status, await response.text(), null);
  if (Number(response.headers.get("Content-Length")) > BYTES_MAX) {
    void response.body?.cancel();
    throw needsSafari();
  }
  const content = await response.blob().catch(lost);
  const files = [new File([content], name, { type: content.type })];
  if (!navigator.canShare?.({ files })) throw needsSafari();
  // After a slow download, Safari no longer counts the first tap, and needs another.
  const share = () =>
    navigator.share({ files }).then(endSaving, (error) => {
      if (error.name === "AbortError") endSaving();
      else show({ text: _("The file is ready."), label: _("Save or share"), onPress: share });
    });
  await share();
});
