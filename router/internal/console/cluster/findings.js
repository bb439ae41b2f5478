// The health checks that nodes fail.
import {t} from "../lib/i18n.js";

/** titleOf returns a finding's translated title. Its message is always in English. @param {import("#api").ClusterFinding} finding */
export function titleOf({check, node}) {
  switch (check) {
    case "store": return t("{node} can't write to the database", {node});
    case "whatsapp": return t("{node} can't reach WhatsApp", {node});
    case "peers": return t("{node} has a broken connection with other nodes", {node});
    case "disk": return t("{node} can't write to its disk", {node});
    case "memory": return t("{node} is short of memory", {node});
    case "gomemlimit": return t("{node} is close to GOMEMLIMIT", {node});
    case "crashes": return t("{node} has crashed repeatedly", {node});
    case "files": return t("{node} has no space for more files", {node});
    case "failing": return t("Much of the work on {node} is failing", {node});
    case "overload": return t("{node} is overloaded", {node});
    case "clock": return t("{node} has a different time than the database", {node});
    case "flags": return t("{node} has different flags than other nodes", {node});
    case "retention": return t("A shorter retention isn't in force yet");
    default: return t("{node} fails the health check “{check}”", {node, check});
  }
}
