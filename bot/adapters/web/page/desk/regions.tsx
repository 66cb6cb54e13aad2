// Marks on one paper where all papers have the name and each question.

import { useEffect, useState } from "preact/hooks";
import type { Desk, DeskWork, MarkedRegions, Region, SetRegion } from "../action_types";
import { act, query } from "../actions";
import { RequestError } from "../api";
import { IconButton } from "../icons";
import { press } from "../outbox";
import { _ } from "../texts";
import { pictureSource } from "../viewer/elements";
import { RANKS, useKept } from "../viewer/kept";
import { contentOf, nameCover } from "../viewer/leaves";
import { Status } from "../viewer/loading";
import { RegionPicker } from "../viewer/region_picker";
import type { Box } from "../viewer/view";
import { leaveDesk } from "./entrance";

const rowsOf = ({ nameField, questions }: MarkedRegions) => [
  { criterion: "", region: nameField },
  ...questions,
];

const labelOf = (criterion: string) => criterion || _("Name field");

function leaveAndPress(data: string) {
  leaveDesk();
  press(data);
}

export function Regions({
  desk: { assignment, hidesNames },
  work,
  onDone,
}: {
  desk: Desk;
  work: DeskWork;
  onDone: () => void;
}) {
  const [rows, setRows] = useState<ReturnType<typeof rowsOf>>([]);
  const [addQuestions, setAddQuestions] = useState<MarkedRegions["addQuestions"]>(null);
  const [chosen, setChosen] = useState("");
  const [onEveryPage, setOnEveryPage] = useState(false);
  const [wantedPage, setPage] = useState(1);
  const [problem, setProblem] = useState("");
  const source = { item: work.submission, sha256: work.paper };
  const pages = useKept(contentOf(source), RANKS.file).data?.view.root.pages ?? 1;
  const page = Math.min(wantedPage, pages);
  const response = useKept(contentOf(source, page), RANKS.file);

  function choose({ criterion, region }: (typeof rows)[number]) {
    setChosen(criterion);
    if (region) setPage(region.page);
  }

  async function read() {
    try {
      const marked = await query("regions", { assignment });
      const stored = rowsOf(marked);
      setAddQuestions(marked.addQuestions);
      setOnEveryPage(marked.nameOnEveryPage);
      setRows(stored);
      choose(stored.find(({ region }) => !region) ?? stored[0]);
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      setProblem(error.message);
    }
  }
  useEffect(() => void read(), []);

  async function save(region: Region | null) {
    const at = rows.findIndex(({ criterion }) => criterion === chosen);
    setRows(rows.map((row, index) => (index === at ? { ...row, region } : row)));
    const next = region && rows.slice(at + 1).find((row) => !row.region);
    if (next) choose(next);
    await send({ criterion: chosen, region, onEveryPage: !chosen && onEveryPage });
  }

  async function toggleEveryPage() {
    setOnEveryPage(!onEveryPage);
    await send({ ...rows[0], onEveryPage: !onEveryPage });
  }

  async function send(change: Omit<SetRegion, "assignment">) {
    const { refusal } = await act("set_region", { assignment, ...change });
    setProblem(refusal ?? "");
    if (refusal) await read();
  }

  const onPage = rows.flatMap(({ criterion, region }) => {
    const isHere = region?.page === page || (!criterion && onEveryPage);
    return region && isHere ? [{ criterion, label: labelOf(criterion), box: region }] : [];
  });
  const picture = pictureSource(response.data?.view.root.data);
  const nameField = onPage.find(({ criterion }) => !criterion);
  return (
    <div class="desk-regions">
      <div>
        <p class="desk-hint">{_("Outline each once, with some room to spare. It counts for all papers.")}</p>
        <div class="desk-parts">
          {rows.map((row) => (
            <button type="button" aria-pressed={row.criterion === chosen} onClick={() => choose(row)}>
              <bdi>{labelOf(row.criterion)}</bdi>{" "}
              <small>
                {row.region ? _("page {number}", { number: row.region.page }) : _("not outlined")}
              </small>
            </button>
          ))}
        </div>
        {rows[0]?.region && (
          <label class="desk-check">
            <input type="checkbox" checked={onEveryPage} onChange={toggleEveryPage} />
            {_("The name field is on every page")}
          </label>
        )}
        {rows.length === 1 && (
          <p class="desk-hint">{_("To outline questions, add them to the assignment's rubric.")}</p>
        )}
        <p class="visually-hidden" role="status">
          {labelOf(chosen)}
        </p>
        <div role="alert">{problem && <p class="desk-problem">{problem}</p>}</div>
        <div class="buttons">
          <button type="button" class="button primary" onClick={onDone}>
            {_("Done")}
          </button>
          {addQuestions && (
            <button type="button" class="button" onClick={() => leaveAndPress(addQuestions.data)}>
              {addQuestions.label}
            </button>
          )}
          {rows.some((row) => row.criterion === chosen && row.region) && (
            <button type="button" class="button" onClick={() => save(null)}>
              {_("Remove")}
            </button>
          )}
        </div>
      </div>
      <div>
        <div class="desk-pager">
          <IconButton
            name="previous"
            repeats
            label={_("Previous page")}
            onClick={() => setPage(Math.max(1, page - 1))}
          />
          <span role="status">{_("Page {page} of {pages}", { page, pages })}</span>
          <IconButton name="next" repeats label={_("Next page")} onClick={() => setPage(page + 1)} />
        </div>
        {picture && rows.length > 0 ? (
          <RegionPicker
            key={page}
            src={picture}
            label={labelOf(chosen)}
            box={onPage.find(({ criterion }) => criterion === chosen)?.box ?? null}
            others={onPage.filter(({ criterion }) => criterion !== chosen)}
            onBox={(box: Box) => save({ ...box, page })}
          >
            {hidesNames && nameField && nameCover(nameField.box)}
          </RegionPicker>
        ) : (
          <Status response={response} />
        )}
      </div>
    </div>
  );
}
