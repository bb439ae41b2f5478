"""Builds the configurations of the node, HAProxy and pgBackRest from the inventory and the files in deploy."""

import re
from typing import Any
from urllib.parse import parse_qs, urlsplit

from . import CORE, DEPLOY, Refusal
from .inventory import Cluster

# systemd's copies of the files in /etc/session-manager.
CREDENTIALS = "/run/credentials/session-manager.service/secrets_"
OWN_POSTGRES = "postgres://session_manager@node1,node2,node3/session_manager?target_session_attrs=read-write"


def store_url(cluster: Cluster) -> str:
    url = cluster.postgres.url if cluster.postgres else OWN_POSTGRES
    for key, value in (("sslmode", "verify-full"), ("sslrootcert", CREDENTIALS + "postgres_ca")):
        if key not in parse_qs(urlsplit(url).query):
            url += f"{'&' if '?' in url else '?'}{key}={value}"
    return url


def node(cluster: Cluster, name: str) -> dict[str, Any]:
    address = cluster.addresses[name]
    settings: dict[str, Any] = {
        "listen": "0.0.0.0:3001",
        "peer-listen": "0.0.0.0:7001",
        "gossip-listen": "0.0.0.0:7946",
        # A node would pick the first of its private addresses, which the others may be unable to reach.
        "peer-advertise": f"{address}:7001",
        "gossip-advertise": f"{address}:7946",
        "public-url": f"https://{cluster.domain}",
        "trusted-proxy": [f"{cluster.addresses[proxy]}/32" for proxy in CORE],
        "etcd": [f"https://{member}:2379" for member in CORE],
        "store": store_url(cluster),
        "api-keys-file": "api_keys",
        "cluster-secret-file": "cluster",
        "store-password-file": "postgres_password",
        "tls-cert-file": "node_cert",
        "tls-key-file": "node_key",
        "etcd-ca-file": "etcd_ca",
        "etcd-cert-file": "etcd_client_cert",
        "etcd-key-file": "etcd_client_key",
        "peer-tls-ca-file": "peer_ca",
        "peer-tls-cert-file": "peer_cert",
        "peer-tls-key-file": "peer_key",
    }
    if (cluster.secrets_dir / "store_key").exists():
        settings["store-key-file"] = "store_key"
    settings = {flag: value for flag, value in (settings | cluster.settings[name]).items() if value is not None}

    for flag, value in settings.items():
        if flag.endswith("-file") and "/" not in str(value):
            settings[flag] = f"{CREDENTIALS}{value}"
    if settings.get("ffmpeg") is False:  # Ansible reads off as a boolean
        settings["ffmpeg"] = "off"
    return settings


def haproxy(cluster: Cluster) -> str:
    if cluster.haproxy:
        return cluster.haproxy

    servers = "\n".join(f"    server {name} {address}:3001" for name, address in cluster.addresses.items())
    changes = {
        r"^global$": r"\g<0>\n    user haproxy\n    group haproxy",
        r"^defaults$": r"\g<0>\n    option forwardfor",
        r"^(#.*\n)*resolvers .*\n( .*\n)*\n": "",
        # TLS 1.3 would triple the cost of health checks.
        r"resolvers docker .*": "ssl verify required ca-file /etc/haproxy/node_ca ssl-max-ver TLSv1.2",
        r"bind :3001": "bind :443 ssl crt /etc/haproxy/site.pem alpn h2,http/1.1",
        r"^ *server-template .*": servers,
    }

    text = (DEPLOY / "haproxy.cfg").read_text()
    for pattern, replacement in changes.items():
        text, count = re.subn(pattern, replacement, text, flags=re.MULTILINE)
        if count == 0:
            raise Refusal(f"deploy/haproxy.cfg has no line that matches {pattern}. For a configuration of your own, set haproxy_file.")

    if cluster.acme_server:
        text += (DEPLOY / "ansible/files/acme.cfg").read_text()
        text += "".join(f"    server {name} {cluster.addresses[name]}:8402\n" for name in CORE)
    return text


def pgbackrest(cluster: Cluster) -> tuple[str, str]:
    """Returns pgbackrest.conf and bucket.conf. pgBackRest rejects an option that is in both."""
    backup = cluster.backup
    options = {
        "repo1-s3-endpoint": backup["endpoint"],
        "repo1-s3-region": backup["region"],
        "repo1-s3-uri-style": "path",
        "repo1-s3-bucket": backup["bucket"],
        "repo1-s3-key": backup["key"],
        "repo1-s3-key-secret": backup["secret"],
        **(backup.get("options") or {}),
        "repo1-cipher-pass": (cluster.secrets_dir / "backup_password").read_text().strip(),
    }

    lines = []
    for line in (DEPLOY / "pgbackrest/pgbackrest.conf").read_text().splitlines():
        key = line.partition("=")[0]
        lines.append(f"{key}={options.pop(key)}\n" if key in options else line + "\n")
    return "".join(lines), "[global]\n" + "".join(f"{key}={value}\n" for key, value in options.items())
