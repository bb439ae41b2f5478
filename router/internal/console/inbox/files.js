// The rules for files in messages. Their content, type, name and size all come from the sender, so none of them is trusted.

/** @import {MessageMedia as Media, ChatMessage as Message} from "#api" */

// A blob has the console's origin. It therefore gets only a type that browsers never run, which excludes SVG, HTML, XML and PDF.
const passiveType = /^(image\/(jpeg|png|webp|gif)|video\/(mp4|webm|3gpp|quicktime)|audio\/(ogg|mpeg|mp4|aac|amr|wav|webm))(?=$|;)/;

export const maxAutomaticSize = 500_000;

// WhatsApp deletes a file after about 30 days, and a download then makes the account's phone upload it again.
const maxAutomaticAge = 14 * 86_400_000;

/** safeType returns the type under which a file can be shown, or null if it can only be saved. @param {Media} media */
export const safeType = media => passiveType.exec(media.mimetype.toLowerCase())?.[1] ?? null;

/** presentation returns how a message's file is shown. @param {Message} m @param {Media} media */
export function presentation(m, media) {
  const family = safeType(media)?.split("/")[0];
  return (media.type ?? m.type) === "document" || !media.url ? "document" : family ?? "document";
}

/** loadsAutomatically reports whether an image is downloaded without a click. @param {Message} m @param {Media} media */
export const loadsAutomatically = (m, media) =>
  media.size > 0 && media.size <= maxAutomaticSize && Date.now() - Date.parse(m.timestamp) < maxAutomaticAge;

/** fileName returns a name without control characters, which can disguise its extension. @param {Message} m @param {Media} media */
export function fileName(m, media) {
  const extension = safeType(media)?.split("/")[1];
  return media.filename?.replace(/\p{C}/gu, "") || `${m.type}-${m.id.slice(-8)}${extension ? `.${extension}` : ""}`;
}

/**
 * readFile returns a response's body as a blob that is safe to open, or null if the body is larger than maxSize.
 * @param {Response} response @param {string | null} type from safeType
 */
export async function readFile(response, type, maxSize = Infinity) {
  if (Number(response.headers.get("Content-Length")) > maxSize) {
    await response.body?.cancel();
    return null;
  }
  return new Blob([await response.blob()], {type: type ?? "application/octet-stream"});
}
