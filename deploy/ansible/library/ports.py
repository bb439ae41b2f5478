"""An Ansible module that checks the network before anything is installed.

In the step "listen", an empty machine opens its future ports in a background process, and returns its "pid". That process responds with
the time on the gossip port. In the step "connect", a machine tries the ports of the others, and compares their clocks with its own. Both
steps return "problems".
"""

import contextlib
import os
import signal
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from typing import TypedDict

from ansible.module_utils.basic import AnsibleModule

GOSSIP = 7946
POSTGRES = 5432
PUBLIC = (80, 443)  # these must be free, but other machines don't use them
LIFETIME = 120  # ends the listener of an interrupted run
MAX_SKEW = 1.0  # etcd warns about more


class Machine(TypedDict):
    address: str
    ports: list[int]
    empty: bool


def listen(machine: Machine) -> tuple[int, list[str]]:
    problems = []
    listeners = []
    for port in machine["ports"]:
        try:
            # An unused Postgres may be installed already. It listens only on loopback.
            listeners.append(socket.create_server((machine["address"] if port == POSTGRES else "", port)))
        except OSError:
            problems.append(f"Port {port} is in use. Stop the program that 'ss -ltnp' shows for it.")

    clock = socket.socket(type=socket.SOCK_DGRAM)
    try:
        clock.bind((machine["address"], GOSSIP))
    except OSError:
        problems.append(f"UDP port {GOSSIP} is in use.")

    pid = os.fork()
    if pid != 0:
        return pid, problems

    os.setsid()
    os.closerange(0, 3)
    signal.alarm(LIFETIME)
    while True:
        _, sender = clock.recvfrom(1)
        with contextlib.suppress(OSError):  # a firewall forbids the response, which the sender reports
            clock.sendto(str(time.time()).encode(), sender)


def check_port(name: str, machine: Machine, port: int) -> str:
    try:
        socket.create_connection((machine["address"], port), timeout=3).close()
    except OSError as error:
        # On a machine that is in use, a service may be down, and certbot listens only during a renewal.
        if machine["empty"] or not isinstance(error, ConnectionRefusedError):
            return f"Can't reach {name} at {machine['address']}:{port} ({error}). Open that port between the machines."
    return ""


def check_clock(name: str, address: str) -> str:
    for _ in range(3):
        with socket.socket(type=socket.SOCK_DGRAM) as connection:
            connection.settimeout(1)
            sent = time.time()
            try:
                connection.sendto(b"?", (address, GOSSIP))
                theirs = float(connection.recv(64))
            except (OSError, ValueError):
                continue

        skew = max(sent - theirs, theirs - time.time())
        return f"The clock of {name} differs from this machine's by {skew:.0f} s. Turn on NTP." if skew > MAX_SKEW else ""

    return f"Can't reach {name} at {address}:{GOSSIP} over UDP. Open that port between the machines."


def connect(others: dict[str, Machine]) -> list[str]:
    checks = []
    with ThreadPoolExecutor(32) as pool:
        for name, machine in others.items():
            checks += [pool.submit(check_port, name, machine, port) for port in machine["ports"] if port not in PUBLIC]
            if machine["empty"]:
                checks.append(pool.submit(check_clock, name, machine["address"]))
    return [check.result() for check in checks if check.result()]


def main() -> None:
    arguments = {
        "step": {"choices": ["listen", "connect"], "required": True},
        "name": {"required": True},
        "network": {"type": "dict", "required": True},
    }
    module = AnsibleModule(arguments, supports_check_mode=True)
    others = dict(module.params["network"])
    me = others.pop(module.params["name"])

    if module.params["step"] == "connect":
        module.exit_json(problems=connect(others))

    pid, problems = listen(me) if me["empty"] else (0, [])
    module.exit_json(pid=pid, problems=problems)


if __name__ == "__main__":
    main()
