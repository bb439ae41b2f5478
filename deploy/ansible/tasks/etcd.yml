# Starts etcd on a new machine.
- name: Replace the lost machine's etcd member
  ansible.builtin.script:
    cmd: files/etcd-member.sh {{ plan.survivor }}
    creates: /var/lib/etcd/member/wal
  when: me.stage == 'joining'

- name: Start etcd
  ansible.builtin.systemd_service:
    name: etcd
    state: started
    enabled: true
    daemon_reload: true

- name: Wait for etcd
  health:
    wait_for: [etcd]

- name: Remove the setting for the first start
  ansible.builtin.file:
    path: /etc/systemd/system/etcd.service.d/join.conf
    state: absent
  when: me.stage == 'joining'
