#!/bin/sh
# install.sh DIR installs the pinned ansible-core in DIR, unless it is there already.
set -eu
venv=$1
requirements=$(dirname "$0")/requirements.txt

# The import fails after an upgrade to another version of Python.
if cmp -s "$requirements" "$venv/requirements.txt" && "$venv/bin/python" -I -c 'import ansible'; then exit; fi

if ! python3 -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then
    echo "Ansible needs Python 3.11 or newer. On Debian and Ubuntu, install python3-venv." >&2
    exit 1
fi

echo "Installing Ansible in $venv."
python3 -m venv --clear "$venv"
"$venv/bin/pip" install -q --disable-pip-version-check --only-binary :all: --require-hashes -r "$requirements"
cp "$requirements" "$venv/"
