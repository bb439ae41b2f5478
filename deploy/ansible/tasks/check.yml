# Examines the machines, and sets the facts "plan" and "me", which is this machine's part of the plan.
- name: Reject a run for some of the machines
  ansible.builtin.fail:
    msg: Each run checks the whole cluster, so it can't use --limit.
  when: ansible_limit is defined

- name: Use the private address for SSH
  ansible.builtin.set_fact:
    ansible_host: "{{ address }}"
  when: "'ansible_host' not in hostvars[inventory_hostname]"

- name: Check the services
  health:
    key: "{{ lookup('ansible.builtin.file', hostvars.localhost.planned.stdout) if hostvars.localhost.planned.stdout is file else '' }}"
  register: health

- name: Survey the machines
  survey:
    address: "{{ address }}"
  no_log: true
  register: survey

- name: Combine the results
  ansible.builtin.set_fact:
    found: "{{ survey.machine | combine(health.machine) }}"
  no_log: true

- name: Plan
  ansible.builtin.import_tasks: plan.yml
  vars:
    surveys: "{{ dict(groups.all | zip(groups.all | map('extract', hostvars, 'found'))) }}"

- name: Read the plan
  ansible.builtin.set_fact:
    plan: "{{ planned.stdout | from_json }}"
    me: "{{ (planned.stdout | from_json).machines[inventory_hostname] }}"

- name: Check the ports and clocks
  when: plan.network.values() | selectattr('empty') | length > 0
  block:
    - name: Listen on the ports of empty machines
      ports:
        step: listen
        name: "{{ inventory_hostname }}"
        network: "{{ plan.network }}"
      register: listening

    - name: Connect to the other machines
      ports:
        step: connect
        name: "{{ inventory_hostname }}"
        network: "{{ plan.network }}"
      register: connected

    - name: Stop listening
      ansible.builtin.command: sh -c "kill {{ listening.pid }}"
      when: listening.pid != 0
      check_mode: false
      changed_when: false
      failed_when: false

    - name: Stop without changing anything
      ansible.builtin.fail:
        msg: "{{ listening.problems + connected.problems }}"
      when: listening.problems + connected.problems != []

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ plan.summary }}"
  run_once: true

- name: Confirm what an outdated copy could have caused
  when: plan.question != '' and not ansible_check_mode and lookup('ansible.builtin.env', 'CLUSTER_INTERACTIVE') == 'true'
  block:
    - name: Ask
      ansible.builtin.pause:
        prompt: "{{ plan.question }}"
      register: answer

    - name: Stop without changing anything
      ansible.builtin.fail:
        msg: Nothing was changed.
      run_once: true
      when: answer.user_input | trim | lower not in ['y', 'yes']
