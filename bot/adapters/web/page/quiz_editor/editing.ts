// One visit of the editor: the edits, the preview and the save.

import type { QuizEdits, QuizPreview, QuizToEdit } from "../action_types";
import { act, query } from "../actions";
import { chat } from "../chat";
import { Store } from "../store";
import { _ } from "../texts";
import { Upload } from "../uploads";
import { contentOf, isSame, merged, quizOf } from "./content";
import { type Content, draftOf, dropDraft, keepDraft, type Question } from "./drafts";
import { focusOn } from "./fields";

const BEGINNING = {
  /** The key of the question whose fields are shown. */
  open: "first",
  /** By the name of a setting, or by "question-" or "group-" and a key. */
  problems: {} as Record<string, string>,
  failure: "",
  isBusy: false,
  /** It keeps its request, so that the save is for what the user saw. */
  preview: null as (QuizPreview & { request: QuizEdits }) | null,
  uploads: [] as { key: string; upload: Upload }[],
};

export class Editing extends Store<typeof BEGINNING> {
  id;
  week;
  stored;

  /**
   * @param id empty for a new quiz
   * @param week the id of the week to which a new quiz is added, if any
   */
  constructor(id: string, stored: QuizToEdit, week: string) {
    super(BEGINNING);
    this.id = id;
    this.week = week;
    this.stored = stored;
  }

  get content() {
    return draftOf(this.id)?.content ?? contentOf(this.stored.quiz);
  }

  /** The draft, if the quiz was changed since it was begun. */
  get outdated() {
    const draft = draftOf(this.id);
    return draft && this.id && !isSame(draft.base, this.stored.quiz) ? draft : undefined;
  }

  edit(changes: Partial<Content>, base = draftOf(this.id)?.base ?? this.stored.quiz) {
    const content = { ...this.content, ...changes };
    if (isSame(content, contentOf(base))) dropDraft(this.id);
    else keepDraft({ id: this.id, base, content, editedMs: Date.now() });
  }

  editQuestion(key: string, changes: Partial<Question>) {
    this.edit({
      questions: this.content.questions.map((each) => (each.key === key ? { ...each, ...changes } : each)),
    });
    this.solve(`question-${key}`);
  }

  solve(field: string) {
    if (this.state.problems[field])
      this.set({ problems: { ...this.state.problems, [field]: "" }, failure: "" });
  }

  merge() {
    if (this.outdated) this.edit(merged(this.outdated, this.stored.quiz).content, this.stored.quiz);
    focusOn("heading");
  }

  discard() {
    for (const { upload } of this.state.uploads) upload.cancel();
    dropDraft(this.id);
    this.set(BEGINNING);
    focusOn("heading");
  }

  /** @param key of the question */
  addPictures(key: string, files: File[]) {
    const { owner } = chat.state;
    for (const upload of files.map((file) => new Upload(file))) {
      this.set({ uploads: [...this.state.uploads, { key, upload }] });
      const stop = upload.subscribe(() => {
        if (!upload.state.id) return;
        stop();
        this.endUpload(upload);
        const question = this.content.questions.find((each) => each.key === key);
        const picture = { sha256: "", upload: upload.state.id, description: "" };
        if (question && owner === chat.state.owner)
          this.editQuestion(key, { pictures: [...question.pictures, picture] });
      });
    }
  }

  endUpload(upload: Upload) {
    upload.cancel();
    this.set({ uploads: this.state.uploads.filter((each) => each.upload !== upload) });
  }

  showProblems(problems: Record<string, string>) {
    const question = this.content.questions.find(({ key }) => problems[`question-${key}`]);
    const failure = problems.questions ?? _("Please correct the marked fields.");
    this.set({ problems, failure, isBusy: false, open: question?.key ?? this.state.open });
    const names = Object.keys(problems);
    focusOn(names.find((name) => !name.includes("-")) ?? names[0]);
  }

  async preview(rescoring?: QuizEdits["rescoring"]) {
    if (this.state.isBusy) return;
    this.set({ isBusy: true, failure: "", problems: {} });
    try {
      await Promise.all(this.state.uploads.map(({ upload }) => upload.settled));
      const failed = this.state.uploads.find(({ key }) =>
        this.content.questions.some((each) => each.key === key),
      );
      if (failed) this.showProblems({ [`question-${failed.key}`]: failed.upload.state.error });
      else await this.#readPreview(rescoring);
    } catch (error) {
      this.set({ failure: (error as Error).message });
    }
    this.set({ isBusy: false });
    if (this.state.preview || this.outdated) focusOn("heading");
  }

  async #readPreview(rescoring?: QuizEdits["rescoring"]) {
    const assignment = this.id || null;
    if (assignment) this.stored = await query("quiz_to_edit", { assignment });
    if (this.outdated) return;
    if (assignment && !draftOf(assignment)) return this.set({ failure: _("You have changed nothing.") });
    const { content, stored } = this;
    const setsSettings = !isSame({ ...content.settings, title: "" }, { ...stored.quiz.settings, title: "" });
    const request = {
      assignment,
      version: stored.version,
      quiz: quizOf(content),
      setsSettings,
      rescoring,
      week: this.week || null,
      group: "",
    };
    const preview = await query("preview_quiz", request);
    request.rescoring = preview.rescoring;
    request.group = preview.group;
    if (preview.problems.length === 0) return this.set({ preview: { ...preview, request } });
    const named = preview.problems.map(({ field, text }) => {
      const [name, at] = field.split("-");
      return [
        at ? `${name}-${content[name === "group" ? "groups" : "questions"][Number(at)].key}` : name,
        text,
      ];
    });
    this.showProblems(Object.fromEntries(named));
  }

  /** @param unpublished for a new quiz */
  async save(unpublished: boolean = false) {
    const { preview, isBusy } = this.state;
    if (!preview || isBusy) return;
    this.set({ isBusy: true, failure: "" });
    const request = { ...preview.request, unpublished };
    const { question, refusal } = await act("save_quiz", request, { effects: preview.effects });
    this.set({ isBusy: false, preview: null });
    if (!question && !refusal) return;
    await this.preview(preview.request.rescoring);
    if (this.state.preview)
      this.set({
        failure:
          refusal ?? _("Nothing was saved, because the effects have changed. Please check them again."),
      });
  }
}
