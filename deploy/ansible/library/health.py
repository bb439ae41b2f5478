"""An Ansible module that checks a machine's services.

It returns "machine", with fields that planner/survey.py documents. With wait_for, it waits until those services are healthy, and fails
with their logs if they aren't in time.
"""

import http.client
import json
import re
import ssl
import time
from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

# A node that has crashed repeatedly rests for a minute, and a former primary takes about as long to rejoin.
PATIENCE = 120


class Unhealthy(Exception):
    """The reason why a service isn't healthy."""


def get(port: int, path: str, identity: str = "", key: str = "") -> tuple[int, str]:
    """Requests a path from this machine. identity is the common prefix of a client certificate's two files."""
    # The certificates don't name the loopback address.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=10, context=context)

    try:
        if identity:
            context.load_cert_chain(identity + "_cert", identity + "_key")
        connection.request("GET", path, headers={"X-API-Key": key})
        response = connection.getresponse()
        return response.status, response.read().decode()
    except (OSError, http.client.HTTPException) as error:
        raise Unhealthy(f"port {port} doesn't respond: {error}") from error
    finally:
        connection.close()


class Machine:
    def __init__(self, key: str, peers: list[str], homeless_before: int) -> None:
        self.key = key
        self.peers = peers  # the other nodes that must be in the cluster
        self.homeless_before = homeless_before  # -1 if unknown
        self.homeless = -1
        self.primary = False
        self.stranded = False
        self.owned = 0
        self.incarnation = ""
        self.checks: dict[str, Callable[[], None]] = {
            "etcd": self.check_etcd,
            "patroni": self.check_patroni,
            "session-manager": self.check_node,
            "haproxy": self.check_haproxy,
        }

    def problems(self, services: list[str]) -> dict[str, str]:
        found = {}
        for service in services:
            try:
                self.checks[service]()
            except Unhealthy as reason:
                found[service] = str(reason)
        return found

    def check_etcd(self) -> None:
        status, body = get(2379, "/health", "/etc/etcd/etcd")
        if status != 200:
            raise Unhealthy(f"it has no quorum, or an alarm: {body.strip()}")

    def check_patroni(self) -> None:
        self.primary = get(8008, "/primary", "/etc/patroni/patroni")[0] == 200
        if not self.primary and get(8008, "/quorum", "/etc/patroni/patroni")[0] != 200:
            state = json.loads(get(8008, "/patroni", "/etc/patroni/patroni")[1])
            self.stranded = state.get("role") != "primary" and state.get("replication_state") != "streaming" and not state.get("pause")
            raise Unhealthy("Postgres is neither the primary nor a synchronous standby")

    def check_haproxy(self) -> None:
        if get(443, "/livez")[0] >= 500:
            raise Unhealthy("it reaches no node")

    def check_node(self) -> None:
        status, body = get(3001, "/cluster", key=self.key)
        if status in (401, 403):
            raise Unhealthy("it doesn't accept admin_key as an operator's key")
        if status != 200:
            raise Unhealthy(body)

        cluster = json.loads(body)
        me = cluster["self"]
        nodes = {node["name"]: node for node in cluster["nodes"] if node["alive"]}
        state = nodes.get(me["name"], {}).get("state", "not in the cluster")

        # A node that the operator has drained isn't ready, but nothing is wrong with it.
        if state != "drained" and not (me["ready"] and state in ("ready", "full")):
            raise Unhealthy(me["reason"] or f"it is {state}")
        if me["whatsapp"]:
            raise Unhealthy(me["whatsapp"])
        for finding in cluster.get("findings", []):
            if finding["node"] == me["name"] and finding["effect"] == "leave":
                raise Unhealthy(finding["message"])
        for peer in self.peers:
            if peer not in nodes:
                raise Unhealthy(f"it doesn't see {peer}")

        self.owned = nodes[me["name"]]["owned"]
        self.incarnation = nodes[me["name"]]["incarnation"]

        has_room = any(node["state"] == "ready" for node in nodes.values())
        self.homeless = 0 if has_room else self.count_unowned()
        if self.homeless > self.homeless_before >= 0:
            raise Unhealthy(f"since its restart, no node has room for {self.homeless} accounts. Add memory or nodes, or raise max-sessions")

    def count_unowned(self) -> int:
        metric = re.search(r"^session_manager_clientes_unowned (\S+)", get(3001, "/metrics", key=self.key)[1], re.MULTILINE)
        return int(float(metric[1])) if metric else 0

    def wait(self, services: list[str], steady: int) -> dict[str, str]:
        """Waits until the services have been healthy, and the node has gained no account, for steady seconds. Returns their problems."""
        deadline = time.monotonic() + PATIENCE
        since = time.monotonic()
        most = 0

        while True:
            incarnation = self.incarnation
            problems = self.problems(services)
            if incarnation and incarnation != self.incarnation:
                problems["session-manager"] = "it keeps restarting"

            now = time.monotonic()
            if problems or self.owned > most:
                since = now
                most = max(most, self.owned)
            if now > deadline if problems else now - since >= steady:
                return problems
            time.sleep(1)


def main() -> None:
    arguments = {
        "wait_for": {"type": "list", "elements": "str"},
        "key": {"default": "", "no_log": True},
        "peers": {"type": "list", "elements": "str", "default": []},
        "homeless_before": {"type": "int", "default": -1},
        "steady": {"type": "int", "default": 0},
    }
    module = AnsibleModule(arguments, supports_check_mode=True)
    machine = Machine(module.params["key"], module.params["peers"], module.params["homeless_before"])

    if module.params["wait_for"] is None:
        problems = machine.problems(list(machine.checks))
        found = {"problems": problems, "primary": machine.primary, "stranded": machine.stranded, "homeless": machine.homeless}
        module.exit_json(machine=found)

    for service, problem in machine.wait(module.params["wait_for"], module.params["steady"]).items():
        _, log, _ = module.run_command(["journalctl", "--unit", service, "--lines", "10", "--output", "cat"])
        module.fail_json(f"{service} isn't healthy: {problem}\nThe remaining machines stay as they are. Fix it, and run again.", log=log)
    module.exit_json()


if __name__ == "__main__":
    main()
