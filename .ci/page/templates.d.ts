// The calls that check_types.mjs makes of html`…`.

/** An element of HTML takes any attribute. */
type PropertiesOf<Tag> = [Tag] extends [(properties: infer Properties) => unknown]
  ? Properties & { key?: unknown }
  : Record<string, unknown>;

declare function checkedElement<Tag extends string | ((properties: never) => unknown)>(
  tag: Tag,
  properties: PropertiesOf<Tag>,
): import("preact").VNode;

declare function checkedTemplate(...roots: unknown[]): import("preact").VNode | import("preact").VNode[];
