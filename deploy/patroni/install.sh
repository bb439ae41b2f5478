#!/bin/sh
# Installs the pinned Patroni in /opt/patroni, and links its commands into /usr/local/bin. Needs root and python3-venv.
set -eu
umask 022
cd "$(dirname "$0")"
venv=/opt/patroni

# The import fails after an upgrade to another version of Python.
if cmp -s requirements.txt $venv/requirements.txt && $venv/bin/python -I -c 'import patroni'; then exit; fi

/usr/bin/python3 -m venv --clear $venv
for file in build-requirements.txt requirements.txt; do
    $venv/bin/pip install -q --disable-pip-version-check --require-hashes --use-pep517 --no-build-isolation -r $file
done
ln -sf $venv/bin/patroni $venv/bin/patronictl /usr/local/bin/
install -m 644 requirements.txt $venv/
