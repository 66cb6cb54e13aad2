// The editor's fields, which look like those of a form.

import { FormField } from "../form_fields";
import { zones } from "../times";

export function Field({
  id,
  label,
  kind = "line",
  hint,
  required = false,
  ...others
}: {
  id: string;
  label: string;
  value: string;
  onChange: (value: string) => void;
  kind?: string;
  hint?: string;
  error?: string;
  required?: boolean;
}) {
  const field = {
    name: id,
    label,
    kind,
    hint,
    required,
    choices: [],
    time: id === "opens" ? "08:00" : "23:59",
  };
  return <FormField id={`edit-${id}`} field={field} block={{ zone: zones.state.own }} {...others} />;
}

export function Tick({
  label,
  value,
  onChange,
}: {
  label: string;
  value: boolean;
  onChange: (value: boolean) => void;
}) {
  return (
    <label class="tick">
      <input type="checkbox" checked={value} onChange={(event) => onChange(event.currentTarget.checked)} />
      {label}
    </label>
  );
}

export function Menu({
  id,
  label,
  value,
  options,
  error,
  onChange,
}: {
  id: string;
  label: string;
  value: string;
  options: string[][];
  error?: string;
  onChange: (value: string) => void;
}) {
  return (
    <div class="field">
      <label class="field-label" for={`edit-${id}`}>
        {label}
      </label>
      <select
        id={`edit-${id}`}
        class="input"
        value={value}
        aria-invalid={error ? "true" : undefined}
        aria-describedby={error ? `edit-${id}-error` : undefined}
        onChange={(event) => onChange(event.currentTarget.value)}
      >
        {options.map(([key, words]) => (
          <option key={key} value={key}>
            {words}
          </option>
        ))}
      </select>
      {error && (
        <p id={`edit-${id}-error`} class="field-error">
          {error}
        </p>
      )}
    </div>
  );
}

/** Focuses the element once the changes so far are drawn. */
export function focusOn(id: string) {
  queueMicrotask(() => document.getElementById(`edit-${id}`)?.focus());
}
