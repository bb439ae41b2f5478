# A cluster's inventory, for deploy/docs/cluster.md. Copy it to ~/cluster/cluster.yml, and run:
#   make cluster INVENTORY=~/cluster/cluster.yml
# Paths are on your own machine, and relative to this file.
all:
  hosts:
    # The names are node1, node2, node3, node4 and so on, and become the host names. Each address is on the private network. If SSH needs
    # another address, add it as ansible_host. A host's own settings are merged with those under vars.
    node1: {address: 10.0.0.1}
    node2: {address: 10.0.0.2}
    node3: {address: 10.0.0.3}

  vars:
    ansible_user: root # or a user with passwordless sudo
    domain: whatsapp.example

    # The site's certificate comes from Let's Encrypt, whose terms you accept with this line.
    acme_email: you@whatsapp.example
    # acme_server: https://acme.example/directory

    # To use your own certificate instead, list the PEM files with the certificate, its intermediates and its key.
    # certificate_files: [fullchain.pem, privkey.pem]

    # Any flags of "session-manager serve". A flag that ends in -file takes the name of a file in secrets_dir.
    # settings:
    #   send-pace: 2s
    #   transcribe-key-file: openai_key

    # Requested every minute while the whole cluster works. Have your monitor alert you when the requests stop.
    # heartbeat_url: https://monitor.example/cluster

    # A bucket for backups: deploy/docs/cluster-backups.md.
    # backup:
    #   endpoint: s3.us-east-1.amazonaws.com
    #   region: us-east-1
    #   bucket: whatsapp-backups
    #   key: WRITER_ID
    #   secret: WRITER_SECRET
    #   heartbeat_url: https://monitor.example/backups # optional; it reports only the backups
    #   options: {repo1-s3-uri-style: host} # any further options of pgBackRest

    # A managed Postgres, in place of Patroni: deploy/docs/postgres.md#managed-postgres.
    # postgres:
    #   url: postgres://app@db.example:5432/whatsapp
    #   password_file: ~/cluster/database_password
    #   ca_file: ~/cluster/database_ca.pem

    # Where the cluster's keys and certificates are kept. Each cluster needs its own directory.
    # secrets_dir: ~/cluster

    # A complete configuration for HAProxy, in place of the generated one. You then list new nodes in it yourself.
    # haproxy_file: haproxy.cfg
