// The file of a message. Only thumbnails and small images load without a click, and only once they are in view.
import {formatBytes} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useEffect, useMemo, useRef, useState} from "../lib/preact.js";
import {Button, Dialog, Icon} from "../lib/ui.js";
import {fileName, loadsAutomatically, maxAutomaticSize, presentation, readFile, safeType} from "./files.js";
import {kindOf} from "./labels.js";
import {useInView} from "./scroll.js";
import {Transcript} from "./transcript.js";

/** @import {MessageMedia as Media, ChatMessage as Message} from "#api" */
/** @typedef {{client: import("./client.js").Client, message: Message, media: Media}} Props */

/** @param {Props} props */
export function Attachment(props) {
  const isVoice = presentation(props.message, props.media) === "audio" && safeType(props.media) === "audio/ogg";
  return html`<${Content} ...${props} />${isVoice && props.client.hasTranscriber && html`<${Transcript} ...${props} />`}`;
}

/** @param {Props} props */
function Content(props) {
  const [isBroken, setBroken] = useState(false);
  const form = presentation(props.message, props.media), onBroken = () => setBroken(true);
  if (isBroken || form === "document") return html`<${Document} ...${props} isBroken=${isBroken} />`;
  return html`<${form === "audio" ? Sound : Picture} ...${props} isVideo=${form === "video"} onBroken=${onBroken} />`;
}

/** useFile returns the URL of a message's file or thumbnail once load has fetched it. @param {Props} props */
function useFile({client, message, media}, thumbnail = false) {
  const [url, setURL] = useState("");
  const controller = useMemo(() => new AbortController(), []);
  useEffect(() => () => controller.abort(), []);
  useEffect(() => () => URL.revokeObjectURL(url), [url]);

  /** @param {number} [maxSize] */
  async function load(maxSize) {
    if (url) return;
    const {signal} = controller, type = thumbnail ? "image/jpeg" : safeType(media);
    try {
      const blob = await readFile(await client.file(message, {thumbnail, signal}), type, maxSize);
      if (blob && !signal.aborted) setURL(URL.createObjectURL(blob));
    } catch (e) {
      if (!signal.aborted) throw e;
    }
  }
  return {url, load};
}

/** save downloads a message's file to the user's device. @param {Props} props */
async function save({client, message, media}) {
  const blob = await readFile(await client.file(message, {}), safeType(media));
  if (!blob) return;
  const url = URL.createObjectURL(blob);
  Object.assign(document.createElement("a"), {href: url, download: fileName(message, media)}).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

/** details returns a file's duration and size, as far as they are known. @param {Media} media */
function details({seconds, size}) {
  const duration = seconds && `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
  return [duration, size && formatBytes(size)].filter(Boolean).join(" · ");
}

/** @param {Props & {isBroken: boolean}} props */
function Document(props) {
  const {message, media, isBroken} = props, name = fileName(message, media);
  const extension = /\.(\w{1,5})$/.exec(name)?.[1].toUpperCase();
  const note = !media.url ? t("Only available on the phone") : isBroken && t("This browser can't show the file");
  return html`<div class="inbox-panel inbox-file">
    <span class="inbox-file-icon"><${Icon} name="file" /></span>
    <div class="grow">
      <strong dir="auto">${name}</strong><small>${[extension, details(media), note].filter(Boolean).join(" · ")}</small>
    </div>
    ${media.url && html`<${Button} kind="ghost" icon="download" label=${t("Download {name}", {name})} onClick=${() => save(props)} />`}
  </div>`;
}

/** @param {Props & {onBroken: () => void}} props */
function Sound(props) {
  const {url, load} = useFile(props), label = kindOf(props.message)?.label ?? t("Audio");
  if (url) return html`<audio class="inbox-audio" src=${url} controls autoplay aria-label=${label} onError=${props.onBroken}></audio>`;
  return html`<div class="inbox-panel inbox-file inbox-audio">
    <${Button} kind="primary" icon="play" class="inbox-round" label=${t("Play")} onClick=${() => load()} />
    <div class="grow"><strong>${label}</strong><small>${details(props.media)}</small></div>
  </div>`;
}

/**
 * Picture shows an image, a sticker or a video, in a frame whose size doesn't change when it loads.
 * @param {Props & {isVideo: boolean, onBroken: () => void}} props
 */
function Picture(props) {
  const {message, media, isVideo, onBroken} = props;
  const thumbnail = useFile(props, true), file = useFile(props);
  const [isEnlarged, setEnlarged] = useState(false);
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const isSeen = useInView(frame, {once: true});
  useEffect(() => {
    if (!isSeen) return;
    // If these fail, the frame keeps its button, and a click reports the error.
    if (media.thumbnail) thumbnail.load(maxAutomaticSize).catch(() => {});
    if (!isVideo && loadsAutomatically(message, media)) file.load(maxAutomaticSize).catch(() => {});
  }, [isSeen]);

  const label = kindOf(message)?.label ?? t("Photo");
  const ratio = media.width && media.height ? Math.min(Math.max(media.width / media.height, .8), 2.2) : 1.4;
  const shape = message.type === "sticker" ? "sticker" : media.video_note ? "round" : "";
  function content() {
    if (!file.url) {
      return html`${thumbnail.url && html`<img src=${thumbnail.url} alt="" />`}
        <${Button} icon=${isVideo ? "play" : "download"} label=${`${isVideo ? t("Play") : t("Show")}: ${label} ${details(media)}`}
          onClick=${() => file.load()}>${details(media) || label}<//>`;
    }
    if (isVideo) {
      return html`<video src=${file.url} controls autoplay playsinline loop=${media.animated} aria-label=${label}
        onError=${onBroken}></video>`;
    }
    return html`<button type="button" class="inbox-enlarge" title=${t("Enlarge")} onClick=${() => setEnlarged(true)}>
      <img src=${file.url} alt=${label} onError=${onBroken} />
    </button>`;
  }
  return html`<div class="inbox-picture ${shape}" ref=${frame} style=${{aspectRatio: String(shape ? 1 : ratio)}}>${content()}</div>
    ${isEnlarged && html`<${Dialog} wide title=${label} onClose=${() => setEnlarged(false)}>
      <img class="inbox-enlarged" src=${file.url} alt=${label} />
      <div class="form-actions"><${Button} icon="download" onClick=${() => save(props)}>${t("Download")}<//></div>
    <//>`}`;
}
