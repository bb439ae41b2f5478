# Installs the packages and files that the machine lacks. It restarts nothing.
- name: Record the work that begins
  ansible.builtin.copy:
    content: "{{ me.record_before | to_nice_json }}"
    dest: /var/lib/session-manager-setup.json
    mode: "0600"
  diff: false

- name: Install packages
  ansible.builtin.apt:
    name: "{{ me.packages }}"
    install_recommends: false
    update_cache: true
    lock_timeout: 600 # a new cloud machine installs its updates first
  when: me.packages != [] and not ansible_check_mode

- name: Create directories
  ansible.builtin.file:
    path: "{{ item.path }}"
    state: directory
    group: "{{ item.group }}"
    mode: "{{ item.mode }}"
  loop: "{{ me.directories }}"
  loop_control:
    label: "{{ item.path }}"

- name: Copy files
  ansible.builtin.copy:
    src: "{{ item.source }}"
    dest: "{{ item.path }}"
    group: "{{ item.group }}"
    mode: "{{ item.mode }}"
    validate: "{{ item.validate or omit }}"
  diff: "{{ ansible_diff_mode and item.show_diff }}"
  loop: "{{ me.files }}"
  loop_control:
    label: "{{ item.path }}"

- name: Install pgBackRest, and check the bucket
  ansible.builtin.command: /etc/pgbackrest/setup.sh install
  when: "'backups' in me.services"
  changed_when: true
