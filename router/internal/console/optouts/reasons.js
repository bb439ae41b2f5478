// The nodes' phrases for entries that may protect nobody.
import {t} from "../lib/reasons.js";

export const phrases = [
  t("The account has chats with people who hide their number, and can't tell whether they are on this list."),
  t("To protect such a chat, add its number alone while the account is READY, or add its LID"),
  t("is not a valid number, so this entry may protect nobody; check its country code and area code"),
  t("The first digits were read as a country code; pass default_country if they are an area code"),
];
