#!/bin/sh
# run.sh VENV OPTION... runs the playbook for "make cluster", with the Ansible in VENV.
set -eu
venv=$1
here=$(dirname "$0")
shift

# The plan's files include secrets, so they are in a private directory that ends with the run.
CLUSTER_WORK_DIR=$(mktemp -d)
trap 'rm -rf "$CLUSTER_WORK_DIR"' EXIT
trap 'exit 1' HUP INT QUIT PIPE TERM

CLUSTER_INTERACTIVE=false
if [ -t 0 ] && [ -t 1 ]; then CLUSTER_INTERACTIVE=true; fi

export CLUSTER_WORK_DIR CLUSTER_INTERACTIVE ANSIBLE_LOCAL_TEMP="$CLUSTER_WORK_DIR" ANSIBLE_CONFIG="$here/ansible.cfg"
"$venv/bin/ansible-playbook" "$@" "$here/playbook.yml"
