// Polls that know when their data is too old to be trusted.
import {useLoad, useNow} from "../lib/hooks.js";

/**
 * @typedef {object} ClusterNode
 * @property {string} name
 * @property {string} state
 * @property {string} address
 * @property {boolean} alive
 * @property {number} owned
 * @property {string} vouched_by
 * @property {string} [version]
 * @property {boolean} [keep_rollback]
 * @property {number} [pid]
 */

/**
 * @typedef {object} Cluster The response of GET /cluster.
 * @property {ClusterNode[]} nodes
 * @property {import("#api").ClusterRing} ring
 * @property {string[]} [drained]
 * @property {string[]} troubles
 * @property {import("#api").ClusterFinding[]} [findings]
 * @property {import("#api").Redundancy} [redundancy]
 * @property {import("#api").Rollback} [rollback]
 * @property {import("#api").Backup} [backup]
 * @property {import("#api").ClusterActivity[]} [activity]
 * @property {{name: string, ready: boolean, reason: string | null, whatsapp: string | null}} self
 */

// A request to a frozen node never fails, so the age of the data is the only sign of trouble.
const staleAfter = 12000;

/**
 * usePoll calls load repeatedly. isStale reports that the latest attempt failed or is overdue.
 * @template T
 * @param {(signal: AbortSignal, previous: T | undefined) => Promise<T>} load @param {number} every
 */
export function usePoll(load, every) {
  const {data, ...rest} = useLoad(async (signal, /** @type {{body: T, at: number} | undefined} */ previous) =>
    ({body: await load(signal, previous?.body), at: Date.now()}), [], {every});
  const now = useNow(1000);
  return {...rest, data: data?.body, isStale: rest.error !== null || data !== undefined && now - data.at > staleAfter};
}
