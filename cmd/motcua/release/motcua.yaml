# The settings of the motcua service. Each key is a flag that "motcua serve --help" describes.
# Put passwords and secret keys in /etc/motcua/environment, which only root can read.

db: /var/lib/motcua/motcua.db
listen: 127.0.0.1:8080
manage-listen: 127.0.0.1:8081

# To serve other machines through a reverse proxy, set the address that they use:
# public-url: https://motcua.ward.example
