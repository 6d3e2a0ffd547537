/** The fields of dialogs. The browser lets a field follow its default value until the user has edited it. */

type Field = HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement;
type Value = string | boolean;

const fieldsOf = (parent: Element) => [...parent.querySelectorAll<Field>(":is(input, textarea, select)[name]")];

const isBox = (field: Field): field is HTMLInputElement => ["checkbox", "radio"].includes(field.type);

const idOf = (field: Field) => (field.type === "radio" ? `${field.name} ${field.value}` : field.name);

const contentOf = (field: Field): Value => (isBox(field) ? field.checked : field.value);

/** Returns undefined for a select, which has no such property. */
const defaultOf = (field: Field): Value | undefined =>
  isBox(field) ? field.defaultChecked : "defaultValue" in field ? field.defaultValue : undefined;

const defaultsOf = (parent: Element) => new Map(fieldsOf(parent).map((field) => [idOf(field), defaultOf(field)]));

type Defaults = ReturnType<typeof defaultsOf>;

/** The stored values from which the user of each form has started. */
const firstDefaults = new WeakMap<Element, Defaults>();

/** Returns the labels and stored values of the texts that both the user and somebody else have changed. */
export function overtaken(form: Element) {
  const first = firstDefaults.get(form) ?? defaultsOf(form);
  firstDefaults.set(form, first);
  return fieldsOf(form).flatMap((field): [string, string][] => {
    const now = defaultOf(field);
    const changed = first.has(idOf(field)) && now !== first.get(idOf(field));
    return typeof now === "string" && changed && now !== field.value
      ? [[field.labels?.[0]?.textContent ?? "", now]]
      : [];
  });
}

/** What was typed into the dialog that the end of a session has closed. It stays in this tab's memory. */
let draft: { place: string; defaults: Defaults; values: [id: string, value: Value][] } | undefined;

const placeOf = (user: string | null, dialog: Element | null) =>
  JSON.stringify([user, location.hash, dialog?.getAttribute("aria-label")]);

export const hasDraft = () => draft !== undefined;

export function keepDraft(user: string | null) {
  const dialog = document.querySelector("dialog[open]");
  if (!dialog) return;
  const edited = fieldsOf(dialog).filter((field) => contentOf(field) !== defaultOf(field) && field.name !== "confirm");
  if (edited.length === 0) return;
  draft = {
    place: placeOf(user, dialog),
    defaults: defaultsOf(dialog),
    values: edited.map((field) => [idOf(field), contentOf(field)]),
  };
}

/** Types the draft into a form again, if it is the same user's and of the same dialog. */
export async function restoreDraft(user: string | null, form: Element) {
  if (draft?.place !== placeOf(user, form.closest("dialog"))) return;
  const { values, defaults } = draft;
  firstDefaults.set(form, defaults);
  draft = undefined;
  const isChoice = ([, value]: [string, Value]) => typeof value === "boolean";
  for (const [id, value] of [...values.filter(isChoice), ...values.filter((each) => !isChoice(each))]) {
    // A choice may add fields.
    await new Promise((resolve) => setTimeout(resolve));
    const field = fieldsOf(form).find((each) => idOf(each) === id);
    if (!field) continue;
    Object.assign(field, isBox(field) ? { checked: value } : { value });
    for (const type of ["input", "change"]) field.dispatchEvent(new Event(type, { bubbles: true }));
  }
}
