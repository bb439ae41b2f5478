# Runs the planner on the operator's machine, and registers its output as "planned". Without surveys, it checks only the inventory.
- name: Run the planner
  ansible.builtin.command:
    argv: ["{{ ansible_playbook_python }}", -B, -m, planner]
    chdir: "{{ playbook_dir }}"
    stdin: "{{ given | to_json }}"
  vars:
    given:
      machines: "{{ hostvars.localhost.machines }}"
      request: "{{ request }}"
      surveys: "{{ surveys }}"
      dry_run: "{{ ansible_check_mode }}"
      work_dir: "{{ lookup('ansible.builtin.env', 'CLUSTER_WORK_DIR') }}" # see run.sh
  delegate_to: localhost
  run_once: true
  become: false
  check_mode: false
  changed_when: false
  failed_when: false
  no_log: true
  register: planned

- name: Stop without changing anything
  ansible.builtin.fail:
    msg: "{{ planned.stderr }}"
  run_once: true
  when: planned.rc != 0
