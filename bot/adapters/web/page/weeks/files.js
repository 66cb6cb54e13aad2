// Adds dropped or chosen files to a week.
// The files go through the outbox as /week, so they get its uploads and the checks for hidden text.

import { withinLimits } from "../draft.js";
import { sendCommand } from "../outbox.js";
import { html, useRef, useState } from "../ui.js";
import { Upload } from "../uploads.js";

export function useFiles() {
  const [covered, setCovered] = useState(/** @type {number | null} */ (null));
  const [last, setLast] = useState({ week: 0, problem: "" });
  const picker = useRef(/** @type {HTMLInputElement | null} */ (null));
  const pickingFor = useRef(0);
  /** @type {(week: number, files: File[]) => void} */
  function add(week, files) {
    const { fitting, problem } = withinLimits(files, 0);
    const uploads = fitting.map((file) => new Upload(file));
    setLast({ week, problem });
    if (uploads.length > 0) sendCommand(`/week W${week}`, uploads);
  }
  /** @param {{target: HTMLInputElement}} event */
  function onChange({ target }) {
    add(pickingFor.current, [...(target.files ?? [])]);
    target.value = "";
  }
  return {
    input: html`<input key="files" ref=${picker} type="file" multiple hidden onChange=${onChange} />`,
    /** @param {number} week */
    choose(week) {
      pickingFor.current = week;
      picker.current?.click();
    },
    /** @type {(week: number, name: string) => object} the attributes of an element that takes the week's files */
    target(week, name) {
      /** @param {DragEvent} event */
      function onDrag(event) {
        if (!event.dataTransfer?.types.includes("Files")) return;
        event.preventDefault();
        setCovered(event.type === "dragover" ? week : null);
        if (event.type === "drop") add(week, [...event.dataTransfer.files]);
      }
      const listeners = { onDragOver: onDrag, onDragLeave: onDrag, onDrop: onDrag };
      return { class: `${name} ${covered === week ? "is-over" : ""}`, ...listeners };
    },
    /** @param {number} week */
    problemOf: (week) =>
      last.week === week && last.problem && html`<p class="problem" role="alert">${last.problem}</p>`,
  };
}
