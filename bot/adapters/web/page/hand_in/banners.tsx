// Says what has become of the work on a sheet that the student has left.

import { sheetAt } from "../addresses";
import { go, navigation } from "../navigation";
import { useStore } from "../store";
import { _ } from "../texts";
import { works } from "./begun";
import { hasFailedUpload, isBegun } from "./works";

export function WorkBanners() {
  const { items, receipts } = useStore(works);
  const shown = sheetAt(useStore(navigation).address);
  const banner = (assignment: string, text: string, isDone?: boolean) =>
    assignment !== shown && (
      <p class={`banner ${isDone ? "done" : ""}`} key={text}>
        {text}
        <button type="button" onClick={() => go(`submit/${assignment}`)}>
          {_("Open")}
        </button>
      </p>
    );
  return [
    ...receipts.map(({ assignment, title, isHeld, isIncomplete }) => {
      if (isIncomplete) return banner(assignment, _("Graders cannot see a part of {title}.", { title }));
      const text = isHeld
        ? _("{title} is stored, but counts only if an instructor accepts it.", { title })
        : _("{title} is handed in.", { title });
      return banner(assignment, text, !isHeld);
    }),
    ...items.filter(isBegun).map((work) => {
      const { assignment, sheet, press } = work;
      const title = sheet?.title ?? assignment;
      const text =
        press && !hasFailedUpload(work)
          ? _("Handing in {title}. Keep this page open.", { title })
          : _("{title} is not handed in yet.", { title });
      return banner(assignment, text);
    }),
  ];
}
