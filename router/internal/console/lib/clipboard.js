/** copyText puts a text on the clipboard, and reports whether that worked. @param {string} text @param {HTMLElement} button */
export async function copyText(text, button) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text).then(() => true, () => false);

  // Pages served over plain HTTP have no clipboard API. The field goes next to the button, because a dialog makes the rest inert.
  const field = Object.assign(document.createElement("textarea"), {value: text, className: "visually-hidden"});
  button.after(field);
  field.select();
  const isCopied = document.execCommand("copy");
  field.remove();
  button.focus();
  return isCopied;
}
