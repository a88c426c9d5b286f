# Installs Regent on Debian servers and makes them a cluster. See docs/install/ansible.md.
- name: Install Regent and create the bundles
  hosts: regent_data:regent_arbiters
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Look for the installed package
      ansible.builtin.stat:
        path: /usr/bin/regent
      register: regent_program

    # An update restarts the node, so this playbook never updates the package. See docs/upgrades/regent.md.
    - name: Install the package
      when: not regent_program.stat.exists
      block:
        - name: Copy the package
          ansible.builtin.copy:
            src: "{{ regent_package | default('regent.deb') }}"
            dest: /root/regent.deb
            mode: "0644"
        - name: Install PostgreSQL and nftables
          when: "'regent_data' in group_names"
          ansible.builtin.apt:
            name: ["{{ regent_postgresql | default('postgresql') }}", nftables]
            cache_valid_time: 86400
        - name: Install Regent
          ansible.builtin.apt:
            deb: /root/regent.deb
            install_recommends: false

    - name: Create the bundles
      when: inventory_hostname == groups.regent_data[0]
      ansible.builtin.command: >-
        regent setup {{ regent_setup_options | default('') }}
        {% for name in ansible_play_hosts_all %}
        {{ '--data' if name in groups.regent_data else '--arbiter' }}
        {{ name }}={{ hostvars[name].regent_address | default(hostvars[name].ansible_host) }}
        {% endfor %}
      args:
        creates: /etc/regent/application.conf
      register: regent_created
      changed_when: "'--join' in regent_created.stdout"

# The cluster starts when the first data member joins, so that member comes last.
- name: Join the members
  hosts: regent_data:regent_arbiters
  order: reverse_inventory
  serial: 1
  become: true
  gather_facts: false
  tasks:
    - name: Look for the configuration
      ansible.builtin.stat:
        path: /etc/regent/application.conf
      register: regent_configuration

    # After an interrupted join, regent setup fails and says how to recover.
    - name: Look for an interrupted join
      ansible.builtin.stat:
        path: /etc/regent/joining
      register: regent_joining

    - name: Join with the bundle
      when: regent_joining.stat.exists or not regent_configuration.stat.exists
      block:
        - name: Read the bundle
          delegate_to: "{{ groups.regent_data[0] }}"
          ansible.builtin.slurp:
            src: /root/regent/{{ inventory_hostname }}.bundle
          register: regent_bundle
          no_log: true
        - name: Copy the bundle
          ansible.builtin.shell:
            cmd: umask 077 && base64 --decode >/root/member.bundle
            stdin: "{{ regent_bundle.content }}"
          changed_when: true
          no_log: true
        - name: Join
          ansible.builtin.command: regent setup --join /root/member.bundle {{ regent_join_options | default('') }}
          changed_when: true
      always:
        - name: Delete the copy of the bundle
          ansible.builtin.file:
            path: /root/member.bundle
            state: absent
