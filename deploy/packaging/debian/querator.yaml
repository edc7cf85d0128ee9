# Settings of the service querator. After a change: systemctl restart querator
# All settings are explained in /usr/lib/querator/querator.example.yaml.

# ":2319" serves other machines, too.
listen: localhost:2319

# The only folder that the service may write to.
data: /var/lib/querator

access:
  # The first start puts a key that may do everything into /var/lib/querator/admin-key.
  mode: keys

log:
  format: json

# Your own database, in place of the embedded one:
#storages:
#  - url: postgres://user:password@db.example.com/app
