// Line icons. Each is one path on a grid of 24 by 24 units.
import {html} from "./preact.js";

const ring = "M12 3a9 9 0 1 0 0 18a9 9 0 0 0 0-18";

/** @type {Record<string, string>} */
const paths = {
  "alert": "M12 4 2.5 20h19zM12 10v4.5M12 17.2v.1",
  "arrow-down": "M12 5v14M6 13l6 6 6-6",
  "arrow-left": "M19 12H5M11 6l-6 6 6 6",
  "arrow-right": "M5 12h14M13 6l6 6-6 6",
  "arrow-up": "M12 19V5M6 11l6-6 6 6",
  "attach": "M19 11.5 12 18.5a4.6 4.6 0 0 1-6.5-6.5L13 4.5a3.1 3.1 0 0 1 4.4 4.4L10 16.3a1.5 1.5 0 0 1-2.2-2.2l6.7-6.6",
  "ban": `${ring}M5.7 5.7l12.6 12.6`,
  "bell": "M4 17h16l-2-3V9a6 6 0 0 0-12 0v5zM10 21h4",
  "book": "M12 6c-2-1.5-5-2-9-1.5v14c4-.5 7 0 9 1.5 2-1.5 5-2 9-1.5v-14c-4-.5-7 0-9 1.5v14",
  "chart": "M4 4v16h16M9 16v-4M13.5 16V7M18 16v-6",
  "chat": "M6 4h12a3 3 0 0 1 3 3v7a3 3 0 0 1-3 3h-7l-5 4v-4a3 3 0 0 1-3-3V7a3 3 0 0 1 3-3",
  "check": "M5 12.5 10 17.5 19 7",
  "check-circle": `${ring}M8 12.5l3 3 5-6`,
  "checks": "M2 13l4.5 4.5L16 7M11.5 16.5l1 1L22 7",
  "chevron-down": "M6 9l6 6 6-6",
  "chevron-left": "M15 6l-6 6 6 6",
  "chevron-right": "M9 6l6 6-6 6",
  "clock": `${ring}M12 7v5l3 2`,
  "close": "M6 6l12 12M18 6 6 18",
  "copy": "M9 9h11v11H9zM5 15H4V4h11v1",
  "download": "M12 4v11M7 10l5 5 5-5M4 20h16",
  "edit": "M4 20l1-5L16 4l4 4L9 19zM13.5 6.5l4 4",
  "external": "M14 4h6v6M20 4l-9 9M18 14v6H4V6h6",
  "file": "M6 3h8l5 5v13H6zM14 3v5h5",
  "image": "M4 4h16v16H4zM4 17l5-5 4 4 2-2 5 5M15.5 8.5v.1",
  "inbox": "M3 13l3-8h12l3 8v6H3zM3 13h5l1.5 3h5l1.5-3h5",
  "info": `${ring}M12 11v5M12 8v.1`,
  "key": "M8 11a4.5 4.5 0 1 0 0 9a4.5 4.5 0 0 0 0-9M11.3 12.2 20 3.5M16.5 7l3 3",
  "link": "M10 14l4-4M11 6.5l1.5-1.5a4.6 4.6 0 0 1 6.5 6.5L17.5 13M13 17.5 11.5 19A4.6 4.6 0 0 1 5 12.5L6.5 11",
  "list": "M9 6h11M9 12h11M9 18h11M4 6h1M4 12h1M4 18h1",
  "location": "M12 21c-4.5-4-7-7.5-7-11a7 7 0 0 1 14 0c0 3.5-2.5 7-7 11M12 8a2 2 0 1 0 0 4a2 2 0 0 0 0-4",
  "menu": "M4 7h16M4 12h16M4 17h16",
  "mic": "M9 6a3 3 0 0 1 6 0v5a3 3 0 0 1-6 0zM5.5 11a6.5 6.5 0 0 0 13 0M12 17.5V21",
  "more": "M5 11a1 1 0 1 0 0 2a1 1 0 0 0 0-2M12 11a1 1 0 1 0 0 2a1 1 0 0 0 0-2M19 11a1 1 0 1 0 0 2a1 1 0 0 0 0-2",
  "pause": "M8 5v14M16 5v14",
  "phone": "M8 3h8a2 2 0 0 1 2 2v14a2 2 0 0 1-2 2H8a2 2 0 0 1-2-2V5a2 2 0 0 1 2-2M11 17.5h2",
  "play": "M7 4.5v15L19 12z",
  "plus": "M12 5v14M5 12h14",
  "refresh": "M20 12a8 8 0 1 1-2.5-5.8L20 8.5M20 3.5v5h-5",
  "reply": "M9 5 4 10l5 5M4 10h10a6 6 0 0 1 6 6v3",
  "search": "M11 4a7 7 0 1 0 0 14a7 7 0 0 0 0-14M16 16l4.5 4.5",
  "send": "M21 3 3 10l7.5 3.5L14 21zM21 3 10.5 13.5",
  "server": "M4 4h16v6.5H4zM4 13.5h16V20H4zM7.5 7.2v.1M7.5 16.7v.1",
  "settings": "M4 7h9M17 7h3M4 17h3M11 17h9M15 5a2 2 0 1 0 0 4a2 2 0 0 0 0-4M9 15a2 2 0 1 0 0 4a2 2 0 0 0 0-4",
  "sign-out": "M10 4H4v16h6M9 12h12M17 8l4 4-4 4",
  "stop": "M6 6h12v12H6z",
  "trash": "M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13M10 11v5M14 11v5",
  "unlink": "M11 6.5l1.5-1.5a4.6 4.6 0 0 1 6.5 6.5L17.5 13M13 17.5 11.5 19A4.6 4.6 0 0 1 5 12.5L6.5 11M4 4l16 16",
  "user": "M12 4a4 4 0 1 0 0 8a4 4 0 0 0 0-8M4.5 20.5c1-6.5 14-6.5 15 0",
  "users": "M9 5a3.5 3.5 0 1 0 0 7a3.5 3.5 0 0 0 0-7M2.5 20c1-6 12-6 13 0M16 5.2a3.5 3.5 0 0 1 0 6.6M18 15.5c2 .7 3.2 2.2 3.5 4.5",
  "video": "M3 6h12v12H3zM15 10.5 21 7v10l-6-3.5",
  "webhook": "M13 3 5 13.5h6L10 21l9-11h-6z",
};

/**
 * Icon draws a named icon, or the path d. Screen readers skip it unless it has a label.
 * @param {{name?: string, d?: string, label?: string, class?: string}} props
 */
export function Icon({name = "", d = paths[name], label, class: extra = ""}) {
  return html`<svg class="icon ${extra}" viewBox="0 0 24 24" role=${label && "img"} aria-label=${label} aria-hidden=${!label}>
    <path d=${d} />
  </svg>`;
}
