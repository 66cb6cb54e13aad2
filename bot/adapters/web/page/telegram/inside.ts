// What the page does only inside Telegram.

import { request } from "../api";
import { chat } from "../chat";
import { choose, navigation } from "../navigation";
import { endSaving, saveFilesBy } from "../saving";
import { _ } from "../texts";
import { HAND_IN_KEY, listenToTelegram, openLinksOutside, tellTelegram } from "./bridge";

const firstAddress = navigation.state.address;

function openSheet() {
  if (!chat.state.user) return;
  try {
    const assignment = sessionStorage.getItem(HAND_IN_KEY);
    sessionStorage.removeItem(HAND_IN_KEY);
    if (assignment) choose(`submit:${assignment}`);
  } catch {
    // The assignment has a button for it.
  }
}

/** Without Telegram's Back button, that of Android closes the window. */
function offerBack() {
  const { address, task, isCovered } = navigation.state;
  tellTelegram("web_app_setup_back_button", {
    is_visible: Boolean(address !== firstAddress || task || isCovered),
  });
}

// Telegram's window has no downloads of its own. An old app ignores the request, and any app can refuse it.
saveFilesBy(async ({ address, name, signal, show }) => {
  const { url } = await request("api/download-link", { body: { address }, signal });
  tellTelegram("web_app_request_file_download", { url, file_name: name });
  show({
    text: _("If Telegram does not save the file, your browser can."),
    label: _("Open in the browser"),
    onPress() {
      tellTelegram("web_app_open_link", { url });
      endSaving();
    },
  });
});

listenToTelegram((eventType, eventData) => {
  if (eventType === "file_download_requested" && eventData?.status === "downloading") endSaving();
  if (eventType === "back_button_pressed") history.back();
});
// A swipe scrolls a document or moves a photo, and must not fold the window away.
tellTelegram("web_app_setup_swipe_behavior", { allow_vertical_swipe: false });
tellTelegram("web_app_ready");
openLinksOutside();
navigation.subscribe(offerBack);
chat.subscribe(openSheet);
openSheet();
