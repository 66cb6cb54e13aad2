// The place "This device": the app on the home screen, notifications, and what is kept for offline use.

import { PageHeader } from "../components/header.js";
import { isTouch, isWriting } from "../focus.js";
import { IconButton } from "../icons.js";
import { navigation } from "../navigation.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { keptWords } from "./keep_button.js";
import { keeping, remove } from "./keeping.js";
import { Notifications } from "./notifications.js";
import { canKeep, claimDevice, clearDevice, device, isInstalled, storeChoice } from "./own.js";

await loadStyles(new URL("device.css", import.meta.url));

/** @param {{address: string, isShown: boolean}} props */
export function Place({ isShown }) {
  const heading = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    navigation.set({ title: _("This device") });
    if (!isWriting()) heading.current?.focus();
  }, []);
  const unable = _(
    "The app and offline reading need an https address, and a browser window that is not private or inside another app.",
  );
  return html`
    <section id="device" class="pane device" tabindex="0" inert=${!isShown} aria-label=${_("This device")}>
      <div ref=${heading} tabindex="-1"><${PageHeader} title=${_("This device")} /></div>
      ${canKeep() ? html`<${HomeScreen} />` : html`<section><p>${unable}</p></section>`}
      <${Notifications} />
      ${canKeep() && html`<${Offline} />`}
    </section>`;
}

function HomeScreen() {
  const { offer } = useStore(device);
  /** @type {(label: string, onClick: () => void) => unknown} */
  const button = (label, onClick) => html`
    <div class="buttons"><button type="button" class="button" onClick=${onClick}>${label}</button></div>`;

  function install() {
    void offer?.prompt?.();
    device.set({ offer: null });
  }

  function content() {
    // An app has no toolbar.
    if (isInstalled())
      return html`<p>${_("You are using the app.")}</p>${button(_("Reload"), () => location.reload())}`;
    if (offer) return button(_("Install the app"), install);
    // Only WebKit has this property.
    if ("standalone" in navigator && isTouch())
      return html`<p>${_("Tap Share, then “Add to Home Screen”. Continue in the app, since it does not share Safari's storage.")}</p>`;
    return html`<p>${_("Open the browser's menu, and choose “Install” or “Add to Home screen”.")}</p>`;
  }

  return html`<section><h3>${_("App on the home screen")}</h3>${content()}</section>`;
}

function Offline() {
  const { isOwn } = useStore(device);
  const { summary, materials, problems } = useStore(keeping);
  const [failure, setFailure] = useState("");
  const [isBusy, setBusy] = useState(false);

  async function toggle() {
    if (isBusy) return;
    setBusy(true);
    setFailure("");
    if (isOwn) await clearDevice().then(() => storeChoice(false));
    else await claimDevice().catch((error) => setFailure(error.message));
    setBusy(false);
  }

  const stored = summary
    ? _("Your deadlines are kept, as of {time}.", { time: summary.seen })
    : _("Loading…");
  const rows = materials.map(
    (material) => html`
      <li class="row" key=${material.id}>
        <div class="row-text">
          <div class="row-title"><a href="#materials/${material.id}">${material.title}</a></div>
          <div class="row-details">${keptWords(material)}</div>
        </div>
        <${IconButton} name="close" label=${_("Remove {name}", { name: material.title })} onClick=${() => remove(material.id)} />
      </li>`,
  );
  return html`
    <section>
      <h3>${_("Offline reading")}</h3>
      <p role="status">${isOwn || isBusy ? stored : _("This device keeps no deadlines or materials. Leave it so on a shared computer.")}</p>
      ${rows.length > 0 && html`<div class="listing"><ul>${rows}</ul></div>`}
      <p class="quiet-text">${_("To keep a material, open it and choose “Keep offline”. Signing out removes everything.")}</p>
      ${[failure, ...Object.values(problems)].map((text) => text && html`<p class="problem" role="alert">${text}</p>`)}
      <div class="buttons">
        ${summary && html`<a class="button" href="?offline">${_("Read offline")}</a>`}
        <button key="toggle" type="button" class="button ${isOwn ? "dangerous" : ""}" aria-disabled=${isBusy} onClick=${toggle}>
          ${isOwn ? _("Remove all and stop notifications") : _("Keep my deadlines here")}
        </button>
      </div>
    </section>`;
}
