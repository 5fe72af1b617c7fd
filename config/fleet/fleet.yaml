# An example of /etc/durabilityd/fleet.yaml, for a robot. 'durability-fleet
# join' writes that file from a bundle. See durability-fleet(8).

# The subject of the certificate is CN=r17. The site has 'name: site'.
name: r17
# One server, or all of a cluster. The port is 4222 unless it is given.
servers: [a.example]
# PEM files, relative to this one. The user durability-fleet must read them.
tls: { ca: fleet-ca.pem, certificate: fleet.pem, key: fleet.key }

# Each of these topics needs 'sudo durabilityctl keep TOPIC'.
# This member's own topics, which are backed up and restored.
send: [/map]
# The site's topics. The site lists them under 'send', and receives nothing.
receive: [/site_map]

# A topic goes up no more often than this.
every: 10s
# Bytes a second in each direction, or unlimited.
max_rate: 256KiB
