# Creates a cluster, or brings it in line with its inventory: deploy/docs/cluster.md. Run it with "make cluster".
#
# The first two plays change no machine. They end with a plan, or with the reasons to stop; planner/__init__.py explains how it is made.
# The other plays apply the plan. Each step can be repeated, so the next run continues an interrupted one.
- name: Read the inventory
  hosts: localhost
  tags: always
  tasks:
    - name: Collect the variables
      ansible.builtin.set_fact:
        machines: "{{ dict(groups.all | zip(groups.all | map('extract', hostvars))) }}"
      no_log: true

    - name: Check the variables
      ansible.builtin.import_tasks: tasks/plan.yml
      vars:
        surveys: null

- name: Check the machines
  hosts: all
  become: true
  tags: always
  tasks:
    - name: Check and plan
      ansible.builtin.import_tasks: tasks/check.yml

# A dry run can't try these steps, because each depends on the one before.
- name: Set up new machines
  hosts: all
  become: true
  tags: database
  tasks:
    - name: Install the programs and secrets
      ansible.builtin.include_tasks: tasks/install.yml
      when: me.new and not ansible_check_mode

    - name: Name the machines
      ansible.builtin.script: files/hosts.sh {{ inventory_hostname }} {{ plan.hosts | quote }}
      when: me.rename

    - name: Start etcd
      ansible.builtin.include_tasks: tasks/etcd.yml
      when: me.new and me.core and not ansible_check_mode

    - name: Set up Postgres
      ansible.builtin.include_tasks: tasks/postgres.yml
      when: me.postgres and not (me.new and ansible_check_mode)

- name: Update one machine at a time
  hosts: "{{ hostvars.node1.plan.order | default('all') }}"
  become: true
  serial: 1
  tasks:
    - name: Update the machine
      ansible.builtin.include_tasks: tasks/update.yml
      when: me.has_work and not (me.new and ansible_check_mode)

- name: Finish
  hosts: node1,node2,node3
  become: true
  tasks:
    - name: Finish the cluster
      ansible.builtin.include_tasks: tasks/finish.yml
      when: not ansible_check_mode
