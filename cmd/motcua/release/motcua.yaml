# The settings of the service. Each is a flag of "motcua serve --help". Passwords and keys belong
# in /etc/motcua/environment, which only root can read.

db: /var/lib/motcua/motcua.db
listen: 127.0.0.1:8080
manage-listen: 127.0.0.1:8081

# For other machines, behind a reverse proxy:
# public-url: https://motcua.ward.example
