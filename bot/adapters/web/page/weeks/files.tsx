// Adds dropped or chosen files to a week.
// The files go through the outbox as /week, so they get its uploads and the checks for hidden text.

import type { TargetedEvent } from "preact";
import { useRef, useState } from "preact/hooks";
import { withinLimits } from "../draft";
import { sendCommand } from "../outbox";
import { Upload } from "../uploads";

export function useFiles() {
  const [covered, setCovered] = useState<number | null>(null);
  const [last, setLast] = useState({ week: 0, problem: "" });
  const picker = useRef<HTMLInputElement>(null);
  const pickingFor = useRef(0);
  function add(week: number, files: File[]) {
    const { fitting, problem } = withinLimits(files, 0);
    const uploads = fitting.map((file) => new Upload(file));
    setLast({ week, problem });
    if (uploads.length > 0) sendCommand(`/week W${week}`, uploads);
  }
  function onChange({ currentTarget }: TargetedEvent<HTMLInputElement>) {
    add(pickingFor.current, [...(currentTarget.files ?? [])]);
    currentTarget.value = "";
  }
  return {
    input: <input key="files" ref={picker} type="file" multiple hidden onChange={onChange} />,
    choose(week: number) {
      pickingFor.current = week;
      picker.current?.click();
    },
    /** The attributes of an element that takes the week's files. */
    target(week: number, name: string): object {
      function onDrag(event: DragEvent) {
        if (!event.dataTransfer?.types.includes("Files")) return;
        event.preventDefault();
        setCovered(event.type === "dragover" ? week : null);
        if (event.type === "drop") add(week, [...event.dataTransfer.files]);
      }
      const listeners = { onDragOver: onDrag, onDragLeave: onDrag, onDrop: onDrag };
      return { class: `${name} ${covered === week ? "is-over" : ""}`, ...listeners };
    },
    problemOf: (week: number) =>
      last.week === week &&
      last.problem && (
        <p class="problem" role="alert">
          {last.problem}
        </p>
      ),
  };
}
