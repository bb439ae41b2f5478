#!/bin/sh
# Installs the pinned Patroni in /opt/patroni, and links its commands into /usr/local/bin. Needs root and python3-venv.
set -eu
umask 022
cd "$(dirname "$0")"
venv=/opt/patroni

install_packages() {
    /usr/bin/python3 -m venv --clear $venv
    for file in build-requirements.txt requirements.txt; do
        $venv/bin/pip install -q --disable-pip-version-check --require-hashes --use-pep517 --no-build-isolation -r $file
    done

    ln -sf $venv/bin/patroni $venv/bin/patronictl /usr/local/bin/
    install -m 644 requirements.txt $venv/
}

# Patroni caches its peers' addresses for ten minutes, and has no setting for that. Until then, it couldn't reach a machine that was
# replaced at a new address, which a switchover and a failover both need.
shorten_address_cache() {
    resolver=$(echo $venv/lib/python3*/site-packages/patroni/dcs/etcd.py)
    sed -i 's/= DnsCachingResolver()$/= DnsCachingResolver(cache_time=5)/' "$resolver"

    if ! grep -qF 'DnsCachingResolver(cache_time=5)' "$resolver"; then
        echo "install.sh: can't shorten the address cache of this version of Patroni" >&2
        exit 1
    fi
}

# The import fails after an upgrade to another version of Python.
if ! cmp -s requirements.txt $venv/requirements.txt || ! $venv/bin/python -I -c 'import patroni'; then install_packages; fi
shorten_address_cache
