// The nodes' phrases for settings that probably won't do what the user expects.
import {t} from "../lib/reasons.js";

export const phrases = [
  t("The keyword {word} is one phrase, and matches only as a whole. List separate keywords separately."),
  t("imported messages are deleted {time} after the import, and the phone sends them only once."),
  t("To keep them, start the nodes with"),
  t("The account's plan limits the retention"),
  t("this node has no transcription provider. To get transcripts, start the nodes with"),
];
