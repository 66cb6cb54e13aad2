// The first step: the copier's files, and how far they are read.

import { useState } from "preact/hooks";
import type { Stack } from "../action_types";
import { act } from "../actions";
import { icon } from "../icons";
import { useStore } from "../store";
import { _ } from "../texts";
import { Upload } from "../uploads";
import type { Exam } from "./exam";
import { button } from "./parts";

const PDF = ".pdf,application/pdf";

/** The browser's own input lies unseen on the field, and takes the press and the focus. */
function PdfField({
  label,
  files,
  onFiles,
  multiple,
  required,
}: {
  label: string;
  files: File[];
  onFiles: (files: File[]) => void;
  multiple?: boolean;
  required?: boolean;
}) {
  const names = files.map(({ name }) => name).join(", ");
  return (
    <label class="field">
      <span class="field-label">{label}</span>
      <span class="button pdf-field">
        {icon(names ? "page" : "attach")}
        <span aria-hidden="true">{names || (multiple ? _("Add files") : _("Choose a file"))}</span>
        <input
          type="file"
          accept={PDF}
          multiple={multiple}
          required={required}
          onChange={(event) => onFiles([...(event.currentTarget.files ?? [])])}
        />
      </span>
    </label>
  );
}

export function Stacks({ exam, onSent }: { exam: Exam; onSent: () => void }) {
  const { stacks } = exam.state.scans;
  const [pages, setPages] = useState(String(stacks.at(-1)?.examPages ?? ""));
  const [files, setFiles] = useState<File[]>([]);
  const [blanks, setBlanks] = useState<File[]>([]);
  const blank = blanks.at(0);

  function onSubmit(event: Event) {
    event.preventDefault();
    void send(exam, [...files], Number(pages), blank);
    onSent();
  }

  async function remove({ id, name }: Stack) {
    if (
      await exam.ask(_("Delete the papers of {name} that have neither a student nor any grading?", { name }))
    )
      await exam.write("remove_stack", { stack: id });
  }

  return (
    <>
      <form class="fields" onSubmit={onSubmit}>
        <PdfField label={_("The copier's PDF files")} files={files} onFiles={setFiles} multiple required />
        <label class="field">
          <span class="field-label">{_("Pages of one paper")}</span>
          <input
            class="input"
            type="number"
            min="1"
            max="40"
            required
            disabled={Boolean(blank)}
            value={pages}
            onInput={(event) => setPages(event.currentTarget.value)}
          />
        </label>
        <PdfField label={_("Or the blank exam")} files={blanks} onFiles={setBlanks} />
        <div class="buttons">
          <button class="button primary">{_("Upload and split")}</button>
        </div>
      </form>
      {stacks.map((each) => (
        <div class="scans-card scans-row" key={each.id}>
          <p>{pagesRead(each)}</p>
          {button(_("Remove"), () => remove(each), "dangerous")}
        </div>
      ))}
    </>
  );
}

/** A file that fails does not stop the others. */
async function send(exam: Exam, files: File[], examPages: number, blankFile?: File) {
  const blank = blankFile && new Upload(blankFile);
  files.sort((a, b) => a.name.localeCompare(b.name, undefined, { numeric: true }));
  const uploads = files.map((each) => new Upload(each));
  exam.set({ uploads: [...exam.state.uploads.filter(({ state }) => !state.error), ...uploads] });
  for (const upload of uploads) {
    await upload.settled;
    const data = { assignment: exam.assignment, upload: upload.state.id, examPages, blank: blank?.state.id };
    const error = blank?.state.error || upload.state.error || (await act("add_stack", data)).refusal;
    if (error) upload.set({ error });
    await exam.read();
    exam.set({ uploads: exam.state.uploads.filter((each) => error || each !== upload) });
  }
}

function pagesRead({ name, pagesRead: read, pageCount: count }: Stack) {
  return _("{name}: {read} of {count} pages read", { name, read, count });
}

/** Every step shows it, because names can be given meanwhile. */
export function Progress({ exam }: { exam: Exam }) {
  const { readings, stacks } = exam.state.scans;
  const unfinished = stacks.filter((each) => each.pagesRead < each.pageCount);
  const stopped = unfinished.filter(({ name }) => !readings.some((each) => each.name === name));
  const problems = [
    ...readings.map(({ failure }) => failure),
    ...stopped.map(({ name }) => _("{name} was not read to its end. Upload it again to continue.", { name })),
    ...stacks.map(
      ({ name, repeatedPapers: count }) =>
        count && _("Papers in {name} that were uploaded before, and are left out: {count}", { name, count }),
    ),
  ];
  const reading = readings.find(({ failure }) => !failure);
  const stack = unfinished.find(({ name }) => name === reading?.name);
  const sending = exam.state.uploads.find(({ state }) => !state.error);
  const uploads = exam.state.uploads.filter((each) => each.state.error || each === sending);
  return (
    <>
      {uploads.map((each) => (
        <Sending key={each.key} upload={each} />
      ))}
      {reading && (
        <label class="scans-row">
          {stack ? pagesRead(stack) : _("Reading {name}…", { name: reading.name })}
          <progress max={stack?.pageCount} value={stack?.pagesRead ?? 0} />
        </label>
      )}
      {problems.filter(Boolean).map((each) => (
        <p class="scans-warning" role="alert" key={each}>
          {each}
        </p>
      ))}
    </>
  );
}

function Sending({ upload }: { upload: Upload }) {
  const { sent, error } = useStore(upload);
  if (error)
    return (
      <p class="scans-warning" role="alert">
        {upload.name}: {error}
      </p>
    );
  return (
    <label class="scans-row">
      {_("Uploading {name}. Keep this tab open.", { name: upload.name })}
      <progress max={upload.size} value={sent} />
    </label>
  );
}
