// Preact and its hooks, and html, which turns a tagged template into elements. Values are always inserted as text, never as HTML.
import {h} from "../thirdparty/preact.js";
import htm from "../thirdparty/htm.js";

export {Fragment, cloneElement, render} from "../thirdparty/preact.js";
export {
  useCallback, useEffect, useErrorBoundary, useId, useLayoutEffect, useMemo, useReducer, useRef, useState,
} from "../thirdparty/hooks.js";

export const html = htm.bind(h);
