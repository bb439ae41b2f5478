# Puts the Postgres of new machines under Patroni, rebuilds a stranded standby, and admits the nodes that have no Postgres of their own.
- name: Find Postgres's configuration
  ansible.builtin.find:
    paths: /etc/postgresql
    patterns: pg_hba.conf
    recurse: true
  register: hba
  failed_when: hba.matched != 1

- name: Prepare a new Postgres
  when: me.new and not found.patroni
  block:
    - name: Turn on TLS
      ansible.builtin.copy:
        src: files/tls.conf
        dest: "{{ hba.files[0].path | dirname }}/conf.d/tls.conf"
        mode: "0644"

    - name: Install Patroni
      ansible.builtin.command: /etc/patroni/install.sh
      changed_when: true

    - name: Create the database
      ansible.builtin.script: "{{ (playbook_dir + '/../postgres.sh') | quote }} primary"
      when: me.first_primary and me.stage == 'creating' and 'session_manager' not in found.databases

    - name: Restore the database
      ansible.builtin.command:
        argv: "{{ ['/etc/pgbackrest/setup.sh', 'restore'] + ([] if request.restore == 'latest' else until_then) }}"
        creates: /etc/pgbackrest/restored
      vars:
        until_then: [--type=time, "--target={{ request.restore }}", --target-action=promote]
      when: me.first_primary and me.stage == 'restoring'
      register: restored

    - name: Show what was restored
      ansible.builtin.debug:
        msg: "{{ restored.stdout_lines | last }}"
      when: me.first_primary and me.stage == 'restoring'

    - name: Put the restored accounts on hold
      ansible.builtin.command: >-
        /usr/local/bin/session-manager accept-backup --hold --yes --store postgres://session_manager@localhost/session_manager
        --store-password-file /etc/session-manager/postgres_password
        {{ '--store-key-file /etc/session-manager/store_key' if plan.has_store_key else '' }}
      when: me.first_primary and me.stage == 'restoring'
      changed_when: true

- name: Start the primary
  ansible.builtin.command: timeout 10m /etc/patroni/setup.sh adopt
  when: me.new and me.first_primary
  changed_when: true

# Patroni goes on copying after the timeout, and the next run waits for it again.
- name: Copy the database to the standbys
  ansible.builtin.command: timeout 1h /etc/patroni/setup.sh clone
  when: me.new and not me.first_primary
  changed_when: true

- name: Rebuild a standby that can't catch up
  ansible.builtin.script: files/rebuild-standby.sh
  when: me.rebuild

- name: Admit the other nodes
  ansible.builtin.blockinfile:
    path: "{{ hba.files[0].path }}"
    block: |
      {% for name in groups.all | difference(['node1', 'node2', 'node3']) | sort %}
      hostssl session_manager session_manager {{ name }} scram-sha-256
      {% endfor %}

- name: Reload Postgres's configuration
  ansible.builtin.command: runuser -u postgres -- psql -c "SELECT pg_reload_conf()"
  when: me.has_work
  changed_when: true
