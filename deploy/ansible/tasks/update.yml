# Applies the plan to one machine. The run continues with the next only if this one ends up healthy.
- name: Install the changes
  ansible.builtin.include_tasks: install.yml
  when: not me.new

- name: Restart etcd
  ansible.builtin.systemd_service:
    name: etcd
    state: restarted
  when: "'etcd' in me.services and not me.new"

- name: Start the backups
  ansible.builtin.command: /etc/pgbackrest/setup.sh start
  when: "'backups' in me.services"
  changed_when: true

- name: Wait for etcd and Postgres
  health:
    wait_for: "{{ me.runs | intersect(['etcd', 'patroni']) }}"
  when: me.services | intersect(['etcd', 'backups']) != [] and not ansible_check_mode

- name: Start the node
  block:
    - name: Start or restart the node
      ansible.builtin.systemd_service:
        name: session-manager
        state: "{{ 'restarted' if 'session-manager' in me.services else 'started' }}"
        enabled: true
        daemon_reload: true
  rescue:
    - name: Read the node's log
      ansible.builtin.command: journalctl --unit session-manager --lines 10 --output cat
      changed_when: false
      register: journal

    - name: Stop at this machine
      ansible.builtin.fail:
        msg: |-
          The node on {{ inventory_hostname }} doesn't start, so the remaining machines stay as they are. Fix the cause, and run again.
          {{ journal.stdout }}

- name: Start or reload HAProxy
  ansible.builtin.systemd_service:
    name: haproxy
    state: "{{ 'reloaded' if 'haproxy' in me.services else 'started' }}"
    enabled: true
  when: me.core

- name: Start the heartbeat
  ansible.builtin.systemd_service:
    name: cluster-heartbeat.timer
    state: started
    enabled: true
    daemon_reload: true
  when: "'heartbeat' in me.services and not ansible_check_mode"

- name: Wait until the machine is healthy
  health:
    wait_for: "{{ me.runs }}"
    key: "{{ lookup('ansible.builtin.file', plan.secrets_dir + '/admin_key') }}"
    peers: "{{ me.peers }}"
    homeless_before: "{{ found.homeless }}"
    steady: "{{ 10 if 'session-manager' in me.services else 0 }}"
  when: not ansible_check_mode

- name: Record that the work is done
  ansible.builtin.copy:
    content: "{{ me.record_after | to_nice_json }}"
    dest: /var/lib/session-manager-setup.json
    mode: "0600"
  when: not ansible_check_mode
  diff: false
