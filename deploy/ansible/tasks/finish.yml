# The steps that need all machines to be up to date.
- name: Keep the files that a recovery needs
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ plan.secrets_dir }}/"
    mode: "0600"
  loop: "{{ plan.keep }}"
  loop_control:
    label: "{{ item | basename }}"
  vars:
    ansible_remote_tmp: "{{ lookup('ansible.builtin.env', 'CLUSTER_WORK_DIR') }}"
  delegate_to: localhost
  run_once: true
  become: false
  diff: false

- name: Encrypt the stored credentials
  ansible.builtin.command: /usr/local/bin/session-manager encrypt --config /etc/session-manager.yaml --yes
  run_once: true
  when: request.encrypt == '1'
  changed_when: true

# Each machine has its own certificate, so that renewal depends on no other. Debian's certbot.timer repeats this request when it is due.
- name: Get the site's certificate
  ansible.builtin.command: >-
    certbot certonly --non-interactive --agree-tos --no-eff-email --email {{ acme_email | quote }} --server {{ plan.acme_server | quote }}
    --cert-name session-manager --domain {{ domain }} --standalone --http-01-port 8402 --deploy-hook /etc/haproxy/renewed.sh
    {{ '--keep-until-expiring' if hostvars[item].found.acme_server == plan.acme_server else '--force-renewal' }}
  delegate_to: "{{ item }}"
  loop: "{{ ansible_play_hosts if plan.acme_server else [] }}"
  loop_control:
    break_when: certbot.rc != 0 # Let's Encrypt allows only a few failures per hour
  run_once: true
  register: certbot
  changed_when: "'Successfully received certificate' in certbot.stdout"
  failed_when: false

- name: Say what to do next
  ansible.builtin.debug:
    msg: "{{ plan.advice }}"
  run_once: true

- name: Report a missing certificate
  ansible.builtin.fail:
    msg: |-
      The cluster runs, but {{ attempt.item }} got no certificate. Point {{ domain }} at the machines, open port 80, and run again.
      {{ attempt.stdout | regex_replace('Hint: .*', '') | trim }}
      {{ attempt.stderr }}
  vars:
    attempt: "{{ certbot.results | last }}"
  run_once: true
  when: plan.acme_server != '' and attempt.rc != 0
