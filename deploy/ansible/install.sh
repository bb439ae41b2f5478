#!/bin/sh
# install.sh DIR installs the pinned ansible-core in DIR, unless it is there already. PYTHON names the interpreter.
set -eu
venv=$1
python=${PYTHON:-python3}
requirements=$(dirname "$0")/requirements.txt

# The import fails after an upgrade to another version of Python.
if cmp -s "$requirements" "$venv/requirements.txt" && "$venv/bin/python" -I -c 'import ansible'; then exit; fi

if ! "$python" -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then
    echo "Ansible needs Python 3.11 or newer. On Debian and Ubuntu, install python3-venv. PYTHON=PROGRAM selects another Python." >&2
    exit 1
fi

echo "Installing Ansible in $venv."
"$python" -m venv --clear "$venv"
if ! "$venv/bin/pip" install -q --disable-pip-version-check --only-binary :all: --require-hashes -r "$requirements" ||
    ! "$venv/bin/python" -I -c 'import ansible.constants'; then
    echo "Installing Ansible failed with $("$python" --version). It supports 3.11 to 3.15; PYTHON=PROGRAM selects another Python." >&2
    exit 1
fi
cp "$requirements" "$venv/"
